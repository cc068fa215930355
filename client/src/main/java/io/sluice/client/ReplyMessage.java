package io.sluice.client;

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
}
