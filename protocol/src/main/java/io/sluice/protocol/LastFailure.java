package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last failure of a message for which a consumer gave a reason. A node adds it to the headers of each later
 * delivery, also in a dead-letter queue.
 *
 * @param reason one line of at most {@link #MAX_REASON_BYTES}; see {@link #clean}. It is the consumer's text, so escape
 *     it wherever it could be read as markup
 * @param timestampMs when the message was nacked, by the server's clock
 * @param consumer the name of the consumer's client, or of its API key if the client has none
 */
public record LastFailure(String reason, long timestampMs, String consumer) {
    /** The limit of a reason in UTF-8. A longer reason is truncated, so that a nack never fails because of it. */
    public static final int MAX_REASON_BYTES = 1024;

    public static final String REASON_HEADER = "sluice-failure-reason";
    /** Its value is an instant of ISO 8601, in UTC. */
    public static final String TIME_HEADER = "sluice-failure-time";

    public static final String CONSUMER_HEADER = "sluice-failure-consumer";

    public static final List<String> HEADERS = List.of(REASON_HEADER, TIME_HEADER, CONSUMER_HEADER);

    private static final int MAX_CONSUMER_BYTES = 128;
    private static final byte[] REASON_NAME = REASON_HEADER.getBytes(StandardCharsets.UTF_8);

    public LastFailure {
        reason = clean(reason);
        consumer = clean(consumer, MAX_CONSUMER_BYTES);
    }

    /**
     * Returns the text as a node stores a reason: truncated to {@link #MAX_REASON_BYTES} between two characters, and
     * with a space for each series of line breaks, control characters and characters that change the text's direction.
     */
    public static String clean(String text) {
        return clean(text, MAX_REASON_BYTES);
    }

    private static String clean(String text, int maxBytes) {
        StringBuilder line = new StringBuilder();
        int bytes = 0;
        boolean inSeries = false;
        for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
            boolean replaced = !isPrintable(text.codePointAt(at));
            int point = replaced ? ' ' : text.codePointAt(at);
            if (!(replaced && inSeries)) {
                bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
                if (bytes > maxBytes) {
                    break;
                }
                line.appendCodePoint(point);
            }
            inSeries = replaced;
        }
        return line.toString().strip();
    }

    private static boolean isPrintable(int point) {
        int type = Character.getType(point);
        boolean changesDirection = (point >= 0x202A && point <= 0x202E) || (point >= 0x2066 && point <= 0x2069);
        boolean noncharacter = (point & 0xFFFE) == 0xFFFE || (point >= 0xFDD0 && point <= 0xFDEF);
        return type != Character.CONTROL
                && type != Character.SURROGATE
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR
                && !changesDirection
                && !noncharacter;
    }

    /** Returns the failure that a delivery's headers describe, or null if they describe none. */
    public static @Nullable LastFailure of(Map<String, String> headers) {
        String reason = headers.get(REASON_HEADER);
        String time = headers.get(TIME_HEADER);
        if (reason == null || time == null) {
            return null;
        }
        try {
            long timestampMs = Instant.parse(time).toEpochMilli();
            return new LastFailure(reason, timestampMs, headers.getOrDefault(CONSUMER_HEADER, ""));
        } catch (DateTimeException | ArithmeticException notFromANode) {
            return null;
        }
    }

    /** The same for a validated message in wire format. It decodes no header unless the message has a reason. */
    public static @Nullable LastFailure of(ByteBuffer buffer, int position) {
        return MessageFormat.headerPosition(buffer, position, REASON_NAME) < 0
                ? null
                : of(MessageReader.headers(buffer, position));
    }

    /** Returns a delivery's headers without those that describe its failure, for a message that is published again. */
    public static Map<String, String> removeFrom(Map<String, String> headers) {
        if (of(headers) == null) {
            return headers;
        }
        Map<String, String> others = new LinkedHashMap<>(headers);
        others.keySet().removeAll(HEADERS);
        return others;
    }

    /** Returns the three headers that describe this failure. */
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(REASON_HEADER, reason);
        headers.put(TIME_HEADER, Instant.ofEpochMilli(timestampMs).toString());
        headers.put(CONSUMER_HEADER, consumer);
        return headers;
    }
}
