package io.sluice.jet;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A message in a pipeline.
 *
 * @param key empty if it has none
 * @param timestampMs when it was published; the sink ignores it
 * @param offset its place in a stream, or else 0; the sink ignores it
 */
public record SluiceRecord(String key, byte[] body, Map<String, String> headers, long timestampMs, long offset)
        implements Serializable {
    private static final int OBJECT_BYTES = 100;

    public SluiceRecord {
        headers = Map.copyOf(headers);
    }

    /** A record for the sink, with its body in UTF-8. */
    public static SluiceRecord of(String key, String body) {
        return new SluiceRecord(
                key, body.getBytes(StandardCharsets.UTF_8), Map.of(), /* timestampMs= */ 0, /* offset= */ 0);
    }

    /** The body as UTF-8. */
    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    Message message() {
        return Message.of(body).withKey(key).withHeaders(headers);
    }

    long heapBytes() {
        return OBJECT_BYTES * (1L + headers.size()) + MessageWriter.sizeBytes(message());
    }
}
