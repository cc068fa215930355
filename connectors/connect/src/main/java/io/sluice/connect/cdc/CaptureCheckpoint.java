package io.sluice.connect.cdc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.connect.settings.ConnectorProblem;
import java.util.List;
import java.util.Map;

/**
 * The value of a capture's checkpoint.
 *
 * @param beat the {@link SourceBeat} that the database has at least, unless it went back in time
 * @param seq that of the last message
 * @param open whether messages have followed the last {@code commit}
 */
record CaptureCheckpoint(CapturePosition position, long beat, long seq, boolean open) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Also reads the LSN and the count of messages that format 3 stored. Such a position has no tables. */
    static CaptureCheckpoint parse(String text) {
        try {
            if (!text.matches("\\d+ \\d+")) {
                return JSON.readValue(text, CaptureCheckpoint.class);
            }
            String[] words = text.split(" ", 2);
            WalMark wal = new WalMark(Long.parseLong(words[0]), 0, Long.parseLong(words[1]));
            return new CaptureCheckpoint(
                    new CapturePosition(wal, Map.of(), List.of()), /* beat= */ 0, /* seq= */ 0, /* open= */ false);
        } catch (JsonProcessingException | NumberFormatException e) {
            throw new ConnectorProblem(
                    "the connector's checkpoint is damaged, or from a newer release: run that release, or"
                            + " delete the connector's row in sluice_positions to start again");
        }
    }

    String text() {
        return JSON.valueToTree(this).toString();
    }
}
