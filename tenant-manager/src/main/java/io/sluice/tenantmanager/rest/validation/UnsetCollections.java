package io.sluice.tenantmanager.rest.validation;

import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import io.vertx.openapi.contract.Operation;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Removes null lists and maps from the request body of one operation, so that handlers treat them as omitted. The
 * schemas allow null because a generated client would otherwise send an unset list as an empty one.
 *
 * <p>A request that replaces a whole document deletes the items that it omits. There, null is refused instead: it
 * probably comes from a field left blank in a file, and must not delete everything in that list.
 * {@code sluice apply --prune} relies on the refusal. Safe for any thread.
 */
public final class UnsetCollections {
    private static final Set<String> OF_WHOLE_DOCUMENTS =
            Set.of("putDefinition", "putIdentity", "putLogins", "putPlacement");

    private final JsonObject description;
    private final boolean wholeDocument;
    private final @Nullable Object bodySchema;

    public UnsetCollections(JsonObject description, Operation operation) {
        this.description = description;
        this.wholeDocument = OF_WHOLE_DOCUMENTS.contains(operation.getOperationId());
        this.bodySchema = JsonPointer.create()
                .append(List.of("paths", operation.getOpenAPIPath()))
                .append(operation.getHttpMethod().name().toLowerCase(Locale.ROOT))
                .append(List.of("requestBody", "content", "application/json", "schema"))
                .queryJson(description);
    }

    /**
     * Removes the null collections. Call it after the body has passed its schema.
     *
     * @throws Declined if the request must not have a null collection
     */
    public void removeFrom(Request request) {
        if (bodySchema instanceof JsonObject schema && !request.ctx().body().isEmpty()) {
            remove(request.body(), schema, "", wholeDocument || request.isTrue("exact"));
        }
    }

    private void remove(@Nullable Object value, JsonObject reference, String path, boolean refuse) {
        if (value instanceof JsonArray list && resolved(reference).getValue("items") instanceof JsonObject items) {
            for (int i = 0; i < list.size(); i++) {
                remove(list.getValue(i), items, path + "[" + i + "]", refuse);
            }
        } else if (value instanceof JsonObject object
                && resolved(reference).getValue("properties") instanceof JsonObject fields) {
            for (String name : List.copyOf(object.fieldNames())) {
                String field = path.isEmpty() ? name : path + "." + name;
                if (object.getValue(name) != null || !isCollection(fields.getJsonObject(name))) {
                    remove(object.getValue(name), fields.getJsonObject(name), field, refuse);
                } else if (refuse) {
                    throw Declined.invalid(field, "must not be null here: list its entries, or leave it out");
                } else {
                    object.remove(name);
                }
            }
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
