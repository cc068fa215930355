package io.sluice.protocol;

import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a message that travel between protocols: its body, its TTL, and its simple values as text headers.
 *
 * <p>The sender's gateway extracts them, and keeps everything else in an {@link OriginSection}. The gateway of another
 * protocol builds its message from these parts alone. Stateless.
 */
public final class Interchange {
    public static final String CORRELATION_ID = "correlation-id";
    public static final String REPLY_TO = "reply-to";
    public static final String CONTENT_TYPE = "content-type";
    public static final String CONTENT_ENCODING = "content-encoding";
    public static final String MESSAGE_ID = "message-id";

    /** The text of a reply that is a failure of Vert.x's event bus. */
    public static final String FAIL = "fail";

    /** The number that the recipient gave that failure, or -1. */
    public static final String FAIL_CODE = "fail-code";

    /** Its type, as Vert.x names it: {@code TIMEOUT}, {@code NO_HANDLERS}, {@code ERROR}, or else the recipient's. */
    public static final String FAIL_TYPE = "fail-type";

    /**
     * Says that the sender of a request understands failures and empty replies. Its value is {@code true}, or repeats
     * {@link #REPLY_TO}. Sluice's own senders write the address, so a program that copies their headers into a request
     * of its own has not asked for them.
     */
    public static final String OUTCOME_TO = "sluice-outcome-to";

    /** Longer names stay in the origin section only. So do longer values, within {@link MessageBounds#NARROW}. */
    public static final int MAX_VALUE_BYTES = 1024;

    private Interchange() {}

    /** Whether a message with these headers is a request that has {@link #OUTCOME_TO}. */
    public static boolean wantsOutcome(Map<String, String> headers) {
        String sender = headers.get(REPLY_TO);
        String asked = headers.get(OUTCOME_TO);
        return sender != null && (sender.equals(asked) || "true".equals(asked));
    }

    /** The request with {@link #OUTCOME_TO}, or without it if the header would make it exceed a bound. */
    public static Message wantingOutcome(Message request, int maxBytes) {
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put(OUTCOME_TO, headers.getOrDefault(REPLY_TO, ""));
        Message marked = request.withHeaders(headers);
        if (MessageWriter.problem(marked) == null && MessageWriter.sizeBytes(marked) <= maxBytes) {
            return marked;
        }
        headers.remove(OUTCOME_TO);
        return request.withHeaders(headers);
    }

    /**
     * Adds a header if the value is text, a number, a boolean, a UUID or bytes in UTF-8, and is short enough. Ignores
     * any other value. {@link MessageWriter#problem} checks the bounds on all headers together.
     */
    public static void extract(Map<String, String> headers, String name, @Nullable Object value) {
        extract(headers, name, value, MessageBounds.NARROW);
    }

    /** The same within those bounds. */
    public static void extract(Map<String, String> headers, String name, @Nullable Object value, MessageBounds bounds) {
        String text = null;
        if (value instanceof byte[] bytes) {
            text = bytes.length > bounds.sharedValueBytes ? null : utf8(bytes);
        } else if (value instanceof CharSequence
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof UUID) {
            text = value.toString();
        }
        if (text != null && !name.isEmpty() && fits(name, MAX_VALUE_BYTES) && fits(text, bounds.sharedValueBytes)) {
            headers.put(name, text);
        }
    }

    private static boolean fits(String text, int bytes) {
        return text.length() <= bytes / 3 || ByteBufUtil.utf8Bytes(text) <= bytes;
    }

    /** The bytes as text, or null if they are not UTF-8. */
    public static @Nullable String utf8(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? text : null;
    }

    /** What is left of the message's own TTL: at least 1, or 0 if it has none. Times are in ms since 1970. */
    public static long remainingTtlMs(ByteBuffer buffer, int position, long publishedMs, long nowMs) {
        long ttlMs = MessageFormat.ttlMs(buffer, position);
        return ttlMs == 0 ? 0 : Math.max(1, ttlMs - Math.max(0, nowMs - publishedMs));
    }
}
