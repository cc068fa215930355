package io.sluice.tenantmanager.rest;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Prepares {@code openapi.yaml} for the library that checks requests. */
final class ApiDescription {
    private static final String SCHEMAS = "#/components/schemas/";

    private ApiDescription() {}

    /**
     * The library does not know the media type of problem details. Security is left out, because {@link Access} has let
     * the request pass already.
     */
    static JsonObject read(Buffer yaml) {
        String text = yaml.toString().replace("application/problem+json", "application/json");
        if (new Load(LoadSettings.builder().build()).loadFromString(text) instanceof Map<?, ?> map) {
            JsonObject description = new JsonObject();
            map.forEach((key, value) -> description.put(String.valueOf(key), value));
            description.remove("security");
            return new JsonObject(description.toBuffer());
        }
        throw new IllegalStateException("openapi.yaml is not a map");
    }

    /** A copy without responses. A node does not check them, and their schemas would delay its start. */
    static JsonObject requestsOf(JsonObject description) {
        JsonObject requests = description.copy();
        JsonObject paths = requests.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            for (Map.Entry<String, Object> field : paths.getJsonObject(path)) {
                if (field.getValue() instanceof JsonObject operation && operation.containsKey("responses")) {
                    operation.put("responses", JsonObject.of("default", JsonObject.of("description", "any")));
                }
            }
        }
        JsonObject components = requests.getJsonObject("components");
        JsonObject schemas = components.getJsonObject("schemas");
        components.remove("responses");
        components.remove("schemas");
        Set<String> used = new HashSet<>();
        collectUsed(requests, schemas, used);
        schemas.fieldNames().retainAll(used);
        components.put("schemas", schemas);
        return requests;
    }

    private static void collectUsed(@Nullable Object value, JsonObject schemas, Set<String> used) {
        if (value instanceof JsonObject object) {
            object.forEach(field -> collectUsed(field.getValue(), schemas, used));
        } else if (value instanceof JsonArray array) {
            array.forEach(item -> collectUsed(item, schemas, used));
        } else if (value instanceof String reference && reference.startsWith(SCHEMAS)) {
            String name = reference.substring(SCHEMAS.length()).split("/", 2)[0];
            if (used.add(name)) {
                collectUsed(schemas.getValue(name), schemas, used);
            }
        }
    }
}
