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
 * The OpenAPI description of the admin interface. <em>Invariant:</em> no part is changed, so routers may share it.
 *
 * @param text the whole file
 * @param json the description as the library takes it
 * @param contract checks requests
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

    /** Not through the file system of Vert.x, which would copy the whole package to a temporary folder. */
    private static Buffer readText() throws IOException {
        try (InputStream file = AdminDescription.class.getResourceAsStream(FILE)) {
            return Buffer.buffer(Objects.requireNonNull(file, FILE).readAllBytes());
        }
    }

    /**
     * The library knows no problem details as a response, and checks no responses here. Security is left out, because
     * {@code Access} has let the request pass already.
     */
    private static JsonObject parse(Buffer text) {
        String yaml = text.toString().replace("application/problem+json", "application/json");
        Object loaded = new Load(LoadSettings.builder().build()).loadFromString(yaml);
        // By way of text, so that all keys are strings.
        JsonObject description = new JsonObject(JsonObject.of("all", loaded).toBuffer()).getJsonObject("all");
        description.remove("security");
        return RequestSchemas.close(description);
    }
}
