package io.sluice.client;

import io.sluice.protocol.Interchange;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An answer to {@link Publisher#request}.
 *
 * @param body decompressed
 * @param key an empty string if it has none
 */
public record ReplyMessage(byte[] body, String key, Map<String, String> headers) {
    /** The body as UTF-8. */
    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /**
     * Whether a handler of Vert.x's event bus has failed the request, did not reply, or was missing. The headers
     * {@link Interchange#FAIL}, {@link Interchange#FAIL_CODE} and {@link Interchange#FAIL_TYPE} then say why.
     * A service behind a durable address sends failures only for a request with {@link Interchange#OUTCOME_TO}.
     */
    public boolean isFailure() {
        return headers.containsKey(Interchange.FAIL) && headers.containsKey(Interchange.FAIL_CODE);
    }
}
