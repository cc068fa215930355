package io.sluice.tenantmanager.rest.validation;

import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.util.Locale;
import java.util.Set;

/**
 * Looks up the fields that a request's body may have, so that an error can suggest one for a misspelled field.
 *
 * @param description the OpenAPI document
 */
record BodyFields(JsonObject description, String method, String path) {
    /**
     * Returns the field names of the schema that contains a JSON Schema keyword, such as the
     * {@code additionalProperties} that an unknown field has violated.
     *
     * @param keyword the keyword's location, as the validator reports it
     */
    Set<String> beside(String keyword) {
        JsonPointer schema =
                JsonPointer.from(keyword.substring(keyword.indexOf('#') + 1)).parent();
        // The validator locates nested schemas by their path in the document, but the body's own schema as the root.
        Object fields = (schema.isRootPointer() ? bodySchema() : schema)
                .append("properties")
                .queryJson(description);
        return fields instanceof JsonObject known ? known.fieldNames() : Set.of();
    }

    private JsonPointer bodySchema() {
        JsonObject paths = description.getJsonObject("paths");
        JsonPointer reference = JsonPointer.from(
                "/" + method.toLowerCase(Locale.ROOT) + "/requestBody/content/application~1json/schema/$ref");
        for (String template : paths.fieldNames()) {
            if (path.matches(template.replaceAll("\\{\\w+}", "[^/]+") + "/?")
                    && reference.queryJson(paths.getJsonObject(template)) instanceof String target) {
                return JsonPointer.from(target.substring(1));
            }
        }
        return JsonPointer.create();
    }
}
