package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the body types of Vert.x into messages with a content type, and back. Stateless. */
final class VertxBodies {
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String BYTES = "application/octet-stream";
    private static final Pattern CHARSET = Pattern.compile(";\\s*charset=\"?([a-z0-9][\\w.:+-]*)");

    private VertxBodies() {}

    /**
     * Converts a body into a message. It copies the body, unless that is a {@link Message} already. Null becomes JSON's
     * null, as on the event bus.
     */
    static Message encode(@Nullable Object body) {
        if (body instanceof Message message) {
            return message;
        } else if (body instanceof VertxMessage received) {
            return Message.of(received.bodyAsBuffer().getBytes())
                    .withKey(received.key())
                    .withHeaders(LastFailure.removeFrom(received.headers()));
        } else if (body instanceof Buffer buffer) {
            return typed(buffer.getBytes(), BYTES);
        } else if (body instanceof byte[] bytes) {
            return typed(bytes.clone(), BYTES);
        } else if (body instanceof CharSequence || body instanceof Character) {
            return typed(body.toString().getBytes(StandardCharsets.UTF_8), TEXT);
        } else if (body == null
                || body instanceof JsonObject
                || body instanceof JsonArray
                || body instanceof Number
                || body instanceof Boolean) {
            return typed(Json.encodeToBuffer(body).getBytes(), JSON);
        }
        throw new IllegalArgumentException("a body of " + body.getClass().getName()
                + " cannot be stored: convert it to a JsonObject, a JsonArray, a Buffer or a String");
    }

    /** Converts the body and the headers of an event bus message. The values of a header are joined by commas. */
    static Message encode(@Nullable Object body, MultiMap given) {
        Message message = encode(body);
        Map<String, String> headers = new LinkedHashMap<>(message.headers());
        for (String name : given.names()) {
            String value = String.join(",", given.getAll(name));
            if (name.equalsIgnoreCase(DurableAddress.KEY)) {
                message = message.withKey(value);
            } else if (name.equalsIgnoreCase(Interchange.CONTENT_TYPE)) {
                headers.put(Interchange.CONTENT_TYPE, value);
            } else if (!name.equalsIgnoreCase(DurableAddress.DELIVERY_COUNT)) {
                headers.put(name, value);
            }
        }
        return message.withHeaders(LastFailure.removeFrom(headers));
    }

    /**
     * Converts an event bus reply. Its handler may have echoed the headers of the request, so the headers that would
     * change the meaning of the reply are dropped.
     */
    static Message encodeReply(@Nullable Object body, MultiMap given) {
        MultiMap kept = MultiMap.caseInsensitiveMultiMap()
                .addAll(given)
                .remove(Interchange.REPLY_TO)
                .remove(Interchange.FAIL)
                .remove(Interchange.FAIL_CODE)
                .remove(Interchange.FAIL_TYPE);
        if (!(body instanceof Buffer || body instanceof byte[])) {
            kept.remove(Interchange.CONTENT_TYPE).remove(Interchange.CONTENT_ENCODING);
        }
        return encode(body, kept);
    }

    private static Message typed(byte[] body, String contentType) {
        return Message.of(body).withHeaders(Map.of(Interchange.CONTENT_TYPE, contentType));
    }

    static @Nullable Object decode(Buffer body, String contentType) {
        String lower = contentType.toLowerCase(Locale.ROOT);
        String type = lower.split(";", 2)[0].strip();
        if (type.equals(JSON) || type.endsWith("+json")) {
            return Json.decodeValue(body);
        } else if (!type.startsWith("text/")) {
            return body;
        }
        Matcher charset = CHARSET.matcher(lower);
        boolean named = charset.find() && Charset.isSupported(charset.group(1));
        return body.toString(named ? Charset.forName(charset.group(1)) : StandardCharsets.UTF_8);
    }

    /** @throws ReplyException if the reply is a failure */
    static VertxMessage of(ReplyMessage reply) {
        ReplyException failure = VertxFailures.failureOf(reply);
        if (failure != null) {
            throw failure;
        }
        return new VertxMessage() {
            @Override
            public String key() {
                return reply.key();
            }

            @Override
            public Map<String, String> headers() {
                return reply.headers();
            }

            @Override
            public Buffer bodyAsBuffer() {
                return Buffer.buffer(reply.body());
            }
        };
    }
}
