package io.sluice.architecture;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The routes of the REST interface, with their parameters and fields. The names of schemas do not count. */
final class RestSurface {
    private static final String CONTRACT = "/io/sluice/tenantmanager/openapi.yaml";
    private static final List<String> METHODS = List.of("get", "put", "post", "patch", "delete");

    private final JsonObject contract;
    private final Surface surface = new Surface();
    /** References that are being followed: a schema may contain itself. */
    private final Set<String> followed = new HashSet<>();

    private RestSurface(JsonObject contract) {
        this.contract = contract;
    }

    @SuppressWarnings("unchecked")
    static Surface read() throws IOException {
        try (InputStream in = RestSurface.class.getResourceAsStream(CONTRACT)) {
            Object yaml = new Load(LoadSettings.builder().build()).loadFromInputStream(in);
            return new RestSurface(new JsonObject((Map<String, Object>) yaml)).routes();
        }
    }

    private Surface routes() {
        JsonObject paths = contract.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            JsonObject item = paths.getJsonObject(path);
            for (String method : METHODS) {
                if (item.containsKey(method)) {
                    String route = method.toUpperCase(Locale.ROOT) + " " + path.replaceAll("\\{\\w+}", "{}");
                    parameters(route, item);
                    operation(route, item.getJsonObject(method));
                }
            }
        }
        return surface;
    }

    private void operation(String route, JsonObject operation) {
        parameters(route, operation);
        JsonObject request = resolve(object(operation, "requestBody"));
        if (request.getBoolean("required", false)) {
            surface.require(route, "a body");
        }
        content(route + " request", request, true);
        JsonObject responses = object(operation, "responses");
        for (String status : responses.fieldNames()) {
            boolean success = status.startsWith("2");
            if (success) {
                surface.add(route, "status " + status);
            }
            content(success ? route + " response" : "error", resolve(responses.getJsonObject(status)), false);
        }
    }

    private void parameters(String route, JsonObject holder) {
        for (JsonObject each : objects(holder, "parameters")) {
            JsonObject parameter = resolve(each);
            String name = parameter.getString("in") + " " + parameter.getString("name");
            if (!name.startsWith("path ")) {
                schema(route, name, object(parameter, "schema"), true);
                if (parameter.getBoolean("required", false)) {
                    surface.require(route, name);
                }
            }
        }
    }

    private void content(String owner, JsonObject holder, boolean sent) {
        JsonObject content = object(holder, "content");
        content.fieldNames().forEach(type -> schema(owner, "", object(content.getJsonObject(type), "schema"), sent));
    }

    /** @param field of the owner that has this schema; empty for the owner itself @param sent by the caller */
    private void schema(String owner, String field, JsonObject schema, boolean sent) {
        String reference = schema.getString("$ref");
        if (reference != null && followed.add(reference)) {
            schema(owner, field, resolve(schema), sent);
            followed.remove(reference);
        }
        String label = field.isEmpty() ? "" : field + ": ";
        Object type = schema.getValue("type", new JsonArray());
        (type instanceof JsonArray several ? several : JsonArray.of(type))
                .forEach(each -> surface.add(owner, label + each));
        if (schema.getBoolean("x-accepts-null", false)) {
            surface.add(owner, label + "null");
        }
        for (String list : List.of("enum", "x-extensible-enum")) {
            schema.getJsonArray(list, new JsonArray()).forEach(value -> surface.add(owner, label + '"' + value + '"'));
        }
        if (schema.containsKey("const")) {
            surface.add(owner, label + '"' + schema.getValue("const") + '"');
        }
        for (String combination : List.of("allOf", "oneOf", "anyOf")) {
            objects(schema, combination).forEach(part -> schema(owner, field, part, sent));
        }
        if (schema.getValue("items") instanceof JsonObject items) {
            schema(owner, field + "[]", items, sent);
        }
        String inside = field.isEmpty() ? owner : owner + " " + field;
        JsonObject properties = object(schema, "properties");
        properties.fieldNames().forEach(name -> schema(inside, name, properties.getJsonObject(name), sent));
        if (schema.getValue("additionalProperties") instanceof JsonObject values) {
            schema(inside, "*", values, sent);
        }
        if (sent) {
            schema.getJsonArray("required", new JsonArray()).forEach(name -> surface.require(inside, name.toString()));
        }
    }

    private JsonObject resolve(JsonObject node) {
        if (!node.containsKey("$ref")) {
            return node;
        }
        JsonObject target = contract;
        for (String step : node.getString("$ref").substring("#/".length()).split("/", -1)) {
            target = target.getJsonObject(step);
        }
        return target;
    }

    private static JsonObject object(JsonObject holder, String name) {
        return holder.getJsonObject(name, new JsonObject());
    }

    private static List<JsonObject> objects(JsonObject holder, String name) {
        return holder.getJsonArray(name, new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }
}
