package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.JsonBody;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/**
 * Converts a stored message to the JSON that a peek or search returns. The field names are those of the WebSocket
 * protocol.
 */
final class MessageView {
    private MessageView() {}

    /** @param placed whether the message has a position by which a request can name it */
    static JsonObject of(InspectedMessage message, boolean placed) {
        JsonObject json = new JsonObject()
                .put("published", Views.time(message.publishedMs()))
                .put("deliveries", message.deliveries())
                .put("failures", message.failures())
                .put("bytes", message.bytes());
        if (placed) {
            json.put("position", message.place());
        }
        if (message.expiryMs() > 0) {
            json.put("expires", Views.time(message.expiryMs()));
        }
        DeadLetter letter = message.deadLetter();
        if (letter != null) {
            json.put("deadLetter", deadLetter(letter));
        }
        if (message.content().hasRemaining()) {
            content(message.content(), json);
        }
        return json;
    }

    private static JsonObject deadLetter(DeadLetter letter) {
        JsonObject json = new JsonObject().put("queue", letter.queue());
        if (!letter.subscription().isEmpty()) {
            json.put("subscription", letter.subscription());
        }
        return json.put("reason", letter.reason().label())
                .put("time", Views.time(letter.timestampMs()))
                .put("deliveries", letter.deliveryCount())
                .put("failures", letter.failureCount());
    }

    /** Adds the key, the headers and the body. The headers of the last failure become a field of their own. */
    static void content(ByteBuffer content, JsonObject json) {
        int flags = MessageFormat.flags(content, 0);
        if ((flags & MessageFormat.HAS_KEY) != 0) {
            json.put("key", MessageFormat.key(content, 0));
        }
        Map<String, String> all = MessageReader.headers(content, 0);
        JsonObject headers = new JsonObject();
        all.forEach(headers::put);
        LastFailure failure = LastFailure.of(all);
        if (failure != null) {
            failure.headers().keySet().forEach(headers::remove);
            json.put(
                    "lastFailure",
                    new JsonObject()
                            .put("reason", failure.reason())
                            .put("time", Views.time(failure.timestampMs()))
                            .put("consumer", failure.consumer()));
        }
        json.put("headers", headers);
        byte[] body = new byte[content.limit() - MessageFormat.bodyPosition(content, 0)];
        content.get(MessageFormat.bodyPosition(content, 0), body);
        boolean cut = body.length < MessageReader.bodyBytes(content, 0);
        if (cut) {
            json.put("bodyBytes", MessageReader.bodyBytes(content, 0)).put("cut", true);
        }
        if ((flags & MessageFormat.COMPRESSED_LZ4) != 0) {
            json.put("compression", "lz4").put("uncompressedBytes", MessageFormat.uncompressedBytes(content, 0));
            JsonBody.writeBytes(body, json::put);
        } else {
            JsonBody.writeReadable(cut ? withoutSplitCharacter(body) : body, json::put);
        }
    }

    /**
     * Removes an incomplete UTF-8 character from the end of a truncated text, which would otherwise be shown as binary
     * data.
     */
    private static byte[] withoutSplitCharacter(byte[] body) {
        ByteBuffer rest = ByteBuffer.wrap(body);
        boolean isText = StandardCharsets.UTF_8
                .newDecoder()
                .decode(rest, CharBuffer.allocate(body.length), false)
                .isUnderflow();
        return isText ? Arrays.copyOf(body, rest.position()) : body;
    }
}
