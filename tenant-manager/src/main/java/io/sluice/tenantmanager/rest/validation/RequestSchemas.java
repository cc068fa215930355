package io.sluice.tenantmanager.rest.validation;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.util.Set;

/**
 * Turns the published OpenAPI schemas into the stricter ones that validate requests. The published ones allow unknown
 * fields and enum values, since a generated client would otherwise fail on a response of a later release. To
 * <em>close</em> a schema is to forbid those, so that a misspelled field in a request is refused.
 */
public final class RequestSchemas {
    private static final String PROPERTIES = "properties";
    private static final String CHOICE = "oneOf";
    private static final String OTHER_FIELDS = "additionalProperties";
    /**
     * These formats only choose a code generator's types. The library would refuse 5.0 as an int64, which requests may
     * send.
     */
    private static final Set<String> TYPE_HINTS = Set.of("int32", "int64", "double", "password");

    private RequestSchemas() {}

    /** Closes all schemas of the description in place, and returns it. */
    public static JsonObject close(JsonObject description) {
        JsonObject schemas = description.getJsonObject("components").getJsonObject("schemas");
        for (String name : schemas.fieldNames()) {
            JsonObject schema = schemas.getJsonObject(name);
            if (schema.containsKey("allOf")) {
                joinParts(schema, description);
            }
        }
        closeAll(description);
        return description;
    }

    /** Returns the schema after following its references. */
    static JsonObject resolved(JsonObject schema, JsonObject description) {
        String reference = schema.getString("$ref");
        return reference == null
                ? schema
                : resolved((JsonObject) JsonPointer.from(reference.substring(1)).queryJson(description), description);
    }

    /**
     * Merges the fields of a schema's {@code allOf} parts into one list, so that an error can name an unknown field and
     * suggest another. If two parts have the same field, the later one wins; it repeats the field's type, so nothing is
     * lost.
     */
    private static void joinParts(JsonObject schema, JsonObject description) {
        schema.put(PROPERTIES, fields(schema, description)).put(OTHER_FIELDS, false);
        schema.remove("allOf");
        schema.remove("unevaluatedProperties");
    }

    private static JsonObject fields(JsonObject schema, JsonObject description) {
        JsonObject fields = new JsonObject();
        for (Object part : schema.getJsonArray("allOf", new JsonArray())) {
            fields.mergeIn(fields(resolved((JsonObject) part, description), description));
        }
        return fields.mergeIn(schema.getJsonObject(PROPERTIES, new JsonObject()).copy());
    }

    private static void closeAll(Object node) {
        if (node instanceof JsonArray list) {
            list.forEach(RequestSchemas::closeAll);
        } else if (node instanceof JsonObject schema) {
            closeOne(schema);
            schema.forEach(field -> closeAll(field.getValue()));
        }
    }

    private static void closeOne(JsonObject schema) {
        if (Boolean.TRUE.equals(schema.getValue("readOnly"))) {
            // Any value will do, also one that only a later release returns.
            schema.clear();
        }
        if (schema.getValue("anyOf") instanceof JsonArray branches) {
            schema.put(CHOICE, branches).remove("anyOf");
        }
        if (schema.remove("x-accepts-null") != null) {
            acceptNull(schema);
        }
        if (schema.getValue("x-extensible-enum") instanceof JsonArray values) {
            schema.put("enum", values);
        }
        if (schema.containsKey(PROPERTIES) && Boolean.TRUE.equals(schema.getValue(OTHER_FIELDS))) {
            schema.put(OTHER_FIELDS, false);
        }
        if (schema.getValue("format") instanceof String format && TYPE_HINTS.contains(format)) {
            schema.remove("format");
        }
    }

    /**
     * Lets the schema accept null. The published schema omits null where it has an effect, such as removing a limit,
     * because a generated client would send null for every unset field.
     */
    private static void acceptNull(JsonObject schema) {
        if (!schema.containsKey(CHOICE)) {
            JsonObject only = schema.copy();
            schema.clear().put(CHOICE, new JsonArray().add(only));
        }
        schema.getJsonArray(CHOICE).add(JsonObject.of("type", "null"));
    }
}
