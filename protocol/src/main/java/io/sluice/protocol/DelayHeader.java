package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** The header {@code x-delay}, for which an exchange of type {@code x-delayed-message} holds a message. Stateless. */
public final class DelayHeader {
    public static final String NAME = "x-delay";

    /** No client can address a queue with a colon in its name. */
    private static final String QUEUE_PREFIX = NAME + ":";

    private static final Pattern NUMBER = Pattern.compile("\\+?\\d{1,19}(\\.\\d{1,19})?(E\\d{1,2})?");

    private DelayHeader() {}

    /** The name of the hidden queue in which the messages of that exchange wait. */
    public static String queueOf(String exchange) {
        return QUEUE_PREFIX + exchange;
    }

    /** The inverse of {@link #queueOf}. */
    public static String exchangeOf(String queue) {
        return queue.substring(QUEUE_PREFIX.length());
    }

    public static boolean isDelayQueue(String queue) {
        return queue.startsWith(QUEUE_PREFIX);
    }

    /** 0 unless the header is a positive number. */
    public static long delayMs(Map<String, String> headers) {
        String value = headers.get(NAME);
        return value == null || !NUMBER.matcher(value).matches()
                ? 0
                : Math.min(MessageValidator.MAX_DURATION_MS, (long) Double.parseDouble(value));
    }

    /** A copy of a validated message with the header negated, so that no exchange delays it again. */
    public static ByteBuffer negate(ByteBuffer message) {
        int start = message.position();
        byte[] value =
                Long.toString(-delayMs(MessageReader.headers(message, start))).getBytes(StandardCharsets.UTF_8);
        int headers = MessageFormat.headersPosition(message, start);
        int at = lastValuePosition(message, headers);
        int rest = at + Integer.BYTES + message.getInt(at);
        int moreBytes = value.length - message.getInt(at);
        int sizeBytes = MessageFormat.sizeBytes(message, start);
        return ByteBuffer.allocate(sizeBytes + moreBytes)
                .put(message.slice(start, at - start))
                .putInt(value.length)
                .put(value)
                .put(message.slice(rest, start + sizeBytes - rest))
                .putInt(0, message.getInt(start) + moreBytes)
                .putInt(headers - start, message.getInt(headers) + moreBytes)
                .flip();
    }

    /** Of a repeated header, readers see the last value. */
    private static int lastValuePosition(ByteBuffer message, int headers) {
        ByteBuffer name = StandardCharsets.UTF_8.encode(NAME);
        int found = -1;
        int at = headers + Integer.BYTES + Short.BYTES;
        for (int left = message.getChar(headers + Integer.BYTES); left > 0; left--) {
            int value = at + Short.BYTES + message.getChar(at);
            found = message.slice(at + Short.BYTES, message.getChar(at)).equals(name) ? value : found;
            at = value + Integer.BYTES + message.getInt(value);
        }
        return found;
    }
}
