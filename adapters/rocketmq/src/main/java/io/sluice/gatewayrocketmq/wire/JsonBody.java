package io.sluice.gatewayrocketmq.wire;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** A JSON object from a client. Its getters throw {@link Declined} for a value of the wrong type. */
public record JsonBody(JsonObject json) {
    static JsonBody parse(Buffer text) {
        try {
            return new JsonBody(new JsonObject(text));
        } catch (DecodeException e) {
            throw Declined.malformed("it has no JSON object where one is due");
        }
    }

    /** Returns an empty text for a missing value. */
    public String text(String name) {
        return value(name, String.class, "");
    }

    /** Returns 0 for a missing value. */
    public long number(String name) {
        return value(name, Number.class, 0).longValue();
    }

    /** Returns an empty object for a missing value. */
    public JsonBody object(String name) {
        return new JsonBody(value(name, JsonObject.class, new JsonObject()));
    }

    /** Returns no objects for a missing value. */
    public List<JsonBody> objects(String name) {
        List<JsonBody> all = new ArrayList<>();
        for (Object each : value(name, JsonArray.class, new JsonArray())) {
            if (!(each instanceof JsonObject object)) {
                throw Declined.malformed(name + " has an element that is not an object");
            }
            all.add(new JsonBody(object));
        }
        return all;
    }

    private <T> T value(String name, Class<T> type, T absent) {
        Object value = json.getValue(name);
        if (value != null && !type.isInstance(value)) {
            throw Declined.malformed(name + " has the wrong type");
        }
        return value == null ? absent : type.cast(value);
    }
}
