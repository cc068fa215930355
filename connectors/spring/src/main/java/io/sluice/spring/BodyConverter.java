package io.sluice.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.function.SingletonSupplier;

/** Turns objects into messages and back. Texts and bytes stay as they are; the rest is JSON. Safe for any thread. */
final class BodyConverter {
    private final Supplier<JsonMapping> json;

    BodyConverter() {
        this.json = SingletonSupplier.of(JsonMapping::byDefault);
    }

    /** Uses the application's mapper if it has one. */
    BodyConverter(BeanFactory beans) {
        this.json = SingletonSupplier.of(() -> JsonMapping.of(beans));
    }

    /** An empty body, such as a deletion in a state queue, is read as JSON's null. */
    @Nullable
    Object read(byte[] body, Type type) {
        if (type.equals(byte[].class)) {
            return body;
        } else if (type.equals(String.class)) {
            return new String(body, UTF_8);
        }
        return body.length == 0 ? null : json.get().read(body, type);
    }

    Message write(Object value) {
        if (value instanceof Message message) {
            return message;
        } else if (value instanceof org.springframework.messaging.Message<?> message) {
            return withHeaders(write(message.getPayload()), message.getHeaders());
        } else if (value instanceof String text) {
            return Message.of(text);
        } else if (value instanceof byte[] bytes) {
            return Message.of(bytes);
        }
        return Message.of(json.get().write(value)).withHeader("content-type", "application/json");
    }

    /** Spring gives each of its messages an id and a timestamp, which mean nothing outside this JVM. */
    private static Message withHeaders(Message message, MessageHeaders headers) {
        Map<String, String> texts = new LinkedHashMap<>(message.headers());
        headers.forEach((name, value) -> texts.put(name, String.valueOf(value)));
        texts.remove(MessageHeaders.ID);
        texts.remove(MessageHeaders.TIMESTAMP);
        texts.keySet().removeAll(SluiceHeaders.ALL);
        Object given = headers.get(SluiceHeaders.KEY);
        String key = given instanceof byte[] bytes ? new String(bytes, UTF_8) : Objects.toString(given, message.key());
        return message.withHeaders(LastFailure.removeFrom(texts)).withKey(key);
    }
}
