package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import io.sluice.connect.settings.ConnectorProblem;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The last message of a stream that a sink is done with.
 *
 * @param offset 0 before the first one, and in queues of other forms
 * @param checksum of its key and body, which shows whether the stream was made again; -1 if a person gave the offset
 * @param count a number that the mark's owner keeps with it; 0 in the marks of format 3
 */
record StreamMark(long offset, long checksum, long count) {
    static StreamMark of(Delivery delivery, long count) {
        CRC32C crc = new CRC32C();
        crc.update(delivery.key().getBytes(StandardCharsets.UTF_8));
        crc.update(delivery.bodyView());
        return new StreamMark(delivery.offset(), crc.getValue(), count);
    }

    static StreamMark parse(String text) {
        if (!text.matches("(\\d{1,18}( -?\\d{1,18})*)?")) {
            throw new ConnectorProblem("'" + text + "' in sluice_positions is not a position: set reached to the offset"
                    + " of the last message that the table has");
        }
        return new StreamMark(word(text, 0, 0), word(text, 1, -1), word(text, 2, 0));
    }

    static long word(String text, int index, long otherwise) {
        String[] words = text.split(" ");
        return text.isEmpty() || index >= words.length ? otherwise : Long.parseLong(words[index]);
    }

    boolean names(Delivery delivery) {
        return offset > 0
                && offset == delivery.offset()
                && (checksum < 0 || checksum == of(delivery, 0).checksum());
    }

    @Override
    public String toString() {
        return offset + " " + checksum + " " + count;
    }
}
