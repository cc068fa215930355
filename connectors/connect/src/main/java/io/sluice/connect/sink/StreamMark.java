package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The last message of a stream that a sink is done with.
 *
 * @param offset 0 before the first one, and in queues of other forms
 * @param checksum of its key and body, which shows whether the stream was deleted and made again
 */
record StreamMark(long offset, long checksum) {
    static StreamMark of(Delivery delivery) {
        CRC32C crc = new CRC32C();
        crc.update(delivery.key().getBytes(StandardCharsets.UTF_8));
        crc.update(delivery.bodyView());
        return new StreamMark(delivery.offset(), crc.getValue());
    }

    static StreamMark parse(String text) {
        String[] words = (text.isEmpty() ? "0 0" : text).split(" ");
        return new StreamMark(Long.parseLong(words[0]), Long.parseLong(words[1]));
    }

    @Override
    public String toString() {
        return offset + " " + checksum;
    }
}
