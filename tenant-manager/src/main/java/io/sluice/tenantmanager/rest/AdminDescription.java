package io.sluice.tenantmanager.rest;

import io.sluice.tenantmanager.rest.validation.RequestSchemas;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.openapi.contract.OpenAPIContract;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * The parsed OpenAPI description of the admin API ({@code openapi.yaml}), from which {@link AdminRoutes} builds its
 * routes and validates requests. <em>Invariant:</em> no part is modified, so routers may share it.
 *
 * @param text the whole file, as it is served to clients
 * @param json the description, adapted for the Vert.x OpenAPI library
 * @param contract validates requests
 */
public record AdminDescription(Buffer text, JsonObject json, OpenAPIContract contract) {
    private static final String FILE = "/io/sluice/tenantmanager/openapi.yaml";

    /** Reads and parses the file. */
    public static Future<AdminDescription> read(Vertx vertx) {
        return vertx.executeBlocking(AdminDescription::readText).compose(text -> {
            JsonObject json = parse(text);
            return OpenAPIContract.from(vertx, json.copy()).map(contract -> new AdminDescription(text, json, contract));
        });
    }

    /**
     * Reads the file as a resource. The file system of Vert.x would copy the whole package to a temporary directory.
     */
    private static Buffer readText() throws IOException {
        try (InputStream file = AdminDescription.class.getResourceAsStream(FILE)) {
            return Buffer.buffer(Objects.requireNonNull(file, FILE).readAllBytes());
        }
    }

    /**
     * Parses the description and adapts it for the OpenAPI library. The library does not support the media type of
     * problem details, so that is replaced; this does no harm, since responses are not validated. The security section
     * is removed, because {@code Access} authenticates each request earlier.
     */
    private static JsonObject parse(Buffer text) {
        String yaml = text.toString().replace("application/problem+json", "application/json");
        Object loaded = new Load(LoadSettings.builder().build()).loadFromString(yaml);
        // The round trip through JSON text turns all keys into strings.
        JsonObject description = new JsonObject(JsonObject.of("all", loaded).toBuffer()).getJsonObject("all");
        description.remove("security");
        return RequestSchemas.close(description);
    }
}
