package io.sluice.mixed.run;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The routes of {@code openapi.yaml}, by their {@code operationId}. */
public final class Routes {
    private final Map<String, Route> byId = new TreeMap<>();

    /** @param permission the route's {@code x-permission} */
    public record Route(String method, String path, String permission) {}

    public Routes() {
        JsonObject paths = description().getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            JsonObject methods = paths.getJsonObject(path);
            for (String method : methods.fieldNames()) {
                if (methods.getValue(method) instanceof JsonObject route) {
                    byId.put(
                            route.getString("operationId"),
                            new Route(method.toUpperCase(Locale.ROOT), path, route.getString("x-permission")));
                }
            }
        }
    }

    @SuppressWarnings("unchecked") // The document is a map with texts as keys.
    private static JsonObject description() {
        try (InputStream in = Routes.class.getResourceAsStream("/io/sluice/tenantmanager/openapi.yaml")) {
            return new JsonObject(
                    (Map<String, Object>) new Load(LoadSettings.builder().build()).loadFromInputStream(in));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Route get(String id) {
        return Objects.requireNonNull(byId.get(id), "openapi.yaml has no route " + id);
    }

    public List<String> changing() {
        return byId.keySet().stream()
                .filter(id -> !get(id).method().equals("GET"))
                .toList();
    }
}
