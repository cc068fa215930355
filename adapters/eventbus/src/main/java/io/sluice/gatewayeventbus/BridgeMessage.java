package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.EscapedText;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stored message as a client of the bridge gets it; and the way back.
 *
 * @param body JSON text
 * @param replyTo the gateway's reply address of the client that asks, or null
 * @param sentToOne whether it is a {@code send} to a topic
 */
record BridgeMessage(
        Map<String, String> headers, String body, @Nullable String replyTo, boolean sentToOne) {
    static final BridgeMessage EMPTY = new BridgeMessage(Map.of(), "null", null, true);

    /** Marks a {@code send} to a topic. A selector can name it. */
    static final String SEND_HEADER = "eventbus_send";

    static final String REPLY_PREFIX = "reply:";

    private static final String KEY_HEADER = "key";
    private static final String JSON = "application/json";

    /** The socket's own bound covers the text of smaller messages. */
    private static final int SMALL_BYTES = 4 * 1024;

    /** SockJS escapes each escape once more. */
    private static final int MAX_GROWTH = EscapedText.MAX_GROWTH + 1;

    /**
     * The wire form of a frame's message.
     *
     * @param asks whether the client waits for a reply to it
     * @throws Refusal if it exceeds a bound
     */
    static ByteBuffer store(BridgeFrame frame, int maxBytes, boolean asks) {
        Map<String, String> headers = frame.headers;
        String type = headers.getOrDefault(Interchange.CONTENT_TYPE, JSON);
        String plain = isJson(type) ? null : JsonText.unquoted(frame.body);
        headers.put(Interchange.CONTENT_TYPE, isJson(type) || plain != null ? type : JSON);
        String key = headers.remove(KEY_HEADER);
        Message message = Message.of(plain == null ? frame.body : plain)
                .withKey(key == null ? "" : key)
                .withHeaders(headers);
        String problem = MessageWriter.problem(message);
        if (problem != null) {
            throw Refusal.of(ErrorCode.BAD_FRAME, problem);
        }
        int bytes = MessageWriter.sizeBytes(message);
        if (bytes > maxBytes) {
            throw Refusal.of(
                    ErrorCode.TOO_LARGE,
                    "the message has " + bytes + " bytes, at most " + maxBytes + " are allowed: send smaller ones");
        }
        return MessageWriter.toBuffer(asks ? Interchange.wantingOutcome(message, maxBytes) : message);
    }

    private static boolean isJson(String contentType) {
        String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.equals(JSON) || type.endsWith("+json");
    }

    /** What {@link #read} and the frame need reserved. */
    static long maxBytes(Delivery<?> stored) {
        long grown = PlainBodies.decompressedBytes(stored.messages(), stored.at());
        if (grown == 0 && stored.sizeBytes() <= SMALL_BYTES) {
            return 0;
        }
        long text = EscapedText.maxBytes(stored.messages().slice(stored.at(), stored.sizeBytes()), 1);
        return text * MAX_GROWTH / EscapedText.MAX_GROWTH + grown * (1 + MAX_GROWTH);
    }

    static BridgeMessage read(Delivery<?> stored, Reservation room) {
        PlainBodies.Body plain = PlainBodies.body(stored.messages(), stored.at(), room);
        Map<String, String> headers = plain.headers(stored.messages(), stored.at());
        String key = MessageFormat.key(stored.messages(), stored.at());
        if (!key.isEmpty()) {
            headers.putIfAbsent(KEY_HEADER, key);
        }
        if (stored.run().deliveryCount() > 1) {
            headers.put("delivery-count", Integer.toString(stored.run().deliveryCount()));
        }
        headers.remove(Interchange.OUTCOME_TO);
        boolean asks = headers.getOrDefault(Interchange.REPLY_TO, "").startsWith(REPLY_PREFIX);
        String replyTo = asks ? headers.remove(Interchange.REPLY_TO) : null;
        return new BridgeMessage(headers, body(plain, headers), replyTo, headers.remove(SEND_HEADER) != null);
    }

    private static String body(PlainBodies.Body plain, Map<String, String> headers) {
        byte[] bytes = new byte[plain.bytes().remaining()];
        plain.bytes().get(bytes);
        String text = plain.isCompressed() ? null : Interchange.utf8(bytes);
        if (text == null) {
            headers.put("body-encoding", "base64");
            return '"' + Base64.getEncoder().encodeToString(bytes) + '"';
        }
        if (isJson(headers.getOrDefault(Interchange.CONTENT_TYPE, "")) && JsonText.isValue(text)) {
            headers.remove(Interchange.CONTENT_TYPE, JSON);
            return text;
        }
        return JsonText.quote(new StringBuilder(text.length() + 2), text).toString();
    }
}
