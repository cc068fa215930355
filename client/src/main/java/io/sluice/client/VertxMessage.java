package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message or a reply that a verticle has received. The header {@code content-type} gives the type of its body. */
public interface VertxMessage {
    /** Returns the message key, or an empty string. */
    String key();

    Map<String, String> headers();

    /** Returns a copy of the body, whatever its content type. */
    Buffer bodyAsBuffer();

    /** Returns the body decoded as UTF-8, whatever its content type. */
    default String bodyAsString() {
        return bodyAsBuffer().toString();
    }

    /**
     * Parses the body as a JSON object.
     *
     * @throws io.vertx.core.json.DecodeException if the body is not a JSON object
     */
    default JsonObject bodyAsJsonObject() {
        return new JsonObject(bodyAsBuffer());
    }

    /**
     * Parses the body as a JSON array.
     *
     * @throws io.vertx.core.json.DecodeException if the body is not a JSON array
     */
    default JsonArray bodyAsJsonArray() {
        return new JsonArray(bodyAsBuffer());
    }

    /**
     * Decodes the body by its content type. JSON becomes a {@code JsonObject}, a {@code JsonArray} or a simple value,
     * {@code text/*} becomes a {@code String}, and anything else becomes a {@code Buffer}.
     *
     * @throws io.vertx.core.json.DecodeException if the content type is JSON, but the body is not valid JSON
     */
    default @Nullable Object body() {
        return VertxBodies.decode(bodyAsBuffer(), headers().getOrDefault(Interchange.CONTENT_TYPE, ""));
    }
}
