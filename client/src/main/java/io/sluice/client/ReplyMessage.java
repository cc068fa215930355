package io.sluice.client;

import io.sluice.protocol.Interchange;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A reply to {@link Publisher#request}.
 *
 * @param body the decompressed body
 * @param key the message key, or an empty string
 */
public record ReplyMessage(byte[] body, String key, Map<String, String> headers) {
    /** Returns the body, decoded as UTF-8. */
    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /**
     * Returns whether a handler of Vert.x's event bus failed the request, did not reply, or was missing. The headers
     * {@link Interchange#FAIL}, {@link Interchange#FAIL_CODE} and {@link Interchange#FAIL_TYPE} then contain the
     * reason. A service behind a durable address sends failures only for a request with {@link Interchange#OUTCOME_TO}.
     */
    public boolean isFailure() {
        return headers.containsKey(Interchange.FAIL) && headers.containsKey(Interchange.FAIL_CODE);
    }
}
