package io.sluice.tenantmanager.rest.validation;

import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import io.vertx.openapi.contract.Operation;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Removes the lists and maps that are null from the body of one operation, so that handlers see them as left out. They
 * may be null because a generated client sends any other list as an empty one, unasked. Safe for any thread.
 */
public final class UnsetCollections {
    private final JsonObject description;
    private final @Nullable Object bodySchema;

    public UnsetCollections(JsonObject description, Operation operation) {
        this.description = description;
        this.bodySchema = JsonPointer.create()
                .append(List.of("paths", operation.getOpenAPIPath()))
                .append(operation.getHttpMethod().name().toLowerCase(Locale.ROOT))
                .append(List.of("requestBody", "content", "application/json", "schema"))
                .queryJson(description);
    }

    /** Call it after the body has passed its schema. */
    public void removeFrom(Request request) {
        if (bodySchema instanceof JsonObject schema && !request.ctx().body().isEmpty()) {
            remove(request.body(), schema);
        }
    }

    private void remove(@Nullable Object value, JsonObject reference) {
        if (value instanceof JsonArray list && resolved(reference).getValue("items") instanceof JsonObject items) {
            list.forEach(item -> remove(item, items));
        } else if (value instanceof JsonObject object
                && resolved(reference).getValue("properties") instanceof JsonObject fields) {
            object.fieldNames()
                    .removeIf(name -> object.getValue(name) == null && isCollection(fields.getJsonObject(name)));
            object.forEach(field -> remove(field.getValue(), fields.getJsonObject(field.getKey())));
        }
    }

    private boolean isCollection(JsonObject field) {
        return resolved(field).getValue("type") instanceof JsonArray types
                && (types.contains("array") || types.contains("object"));
    }

    private JsonObject resolved(JsonObject schema) {
        return RequestSchemas.resolved(schema, description);
    }
}
