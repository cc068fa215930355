package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message or a reply that a verticle has received. The header {@code content-type} says what its body is. */
public interface VertxMessage {
    /** The key, or an empty string. */
    String key();

    Map<String, String> headers();

    /** A copy of the body, whatever its content type. */
    Buffer bodyAsBuffer();

    /** The body as UTF-8, whatever its content type. */
    default String bodyAsString() {
        return bodyAsBuffer().toString();
    }

    /** @throws io.vertx.core.json.DecodeException if the body is no JSON object */
    default JsonObject bodyAsJsonObject() {
        return new JsonObject(bodyAsBuffer());
    }

    /** @throws io.vertx.core.json.DecodeException if the body is no JSON array */
    default JsonArray bodyAsJsonArray() {
        return new JsonArray(bodyAsBuffer());
    }

    /**
     * The body by its content type: JSON as a {@code JsonObject}, a {@code JsonArray} or a simple value, {@code text/*}
     * as a {@code String}, and anything else as a {@code Buffer}.
     *
     * @throws io.vertx.core.json.DecodeException if the content type says JSON, and the body is none
     */
    default @Nullable Object body() {
        return VertxBodies.decode(bodyAsBuffer(), headers().getOrDefault(Interchange.CONTENT_TYPE, ""));
    }
}
