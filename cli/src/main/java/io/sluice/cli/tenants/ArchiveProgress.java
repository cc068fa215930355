package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.ProgressLine;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Shows how much of an archive has been read. */
final class ArchiveProgress extends FilterInputStream {
    private static final int MB_SHIFT = 20;

    private final ProgressLine line;
    private final String verb;
    private final long totalBytes;
    private long doneBytes;

    ArchiveProgress(InputStream source, ProgressLine line, String verb, long totalBytes) {
        super(source);
        this.line = line;
        this.verb = verb;
        this.totalBytes = totalBytes;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        doneBytes += Math.max(0, count);
        line.update(
                () -> verb + ": " + (doneBytes >> MB_SHIFT) + " of " + (Math.max(doneBytes, totalBytes) >> MB_SHIFT)
                        + " MB",
                doneBytes >> MB_SHIFT > 0);
        return count;
    }

    /** What the server said of an archive, for people. */
    static String describe(String verb, JsonNode summary) {
        StringBuilder text =
                new StringBuilder(verb + " " + summary.path("tenant").asText() + ": groups " + summary.path("groups")
                        + ", queues " + summary.path("queues") + ", messages "
                        + NumberText.count(summary.path("messages").asLong()));
        summary.path("notes").forEach(note -> text.append("; ").append(note.asText()));
        return text.toString();
    }
}
