package io.sluice.tenantmanager.fakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Compares answers with the schemas of the OpenAPI description. A field that is not described is a mistake, too.
 *
 * <p>Knows the parts of JSON Schema that the description uses for answers, and refuses others.
 */
public final class DescribedAnswers {
    private static final Set<String> KNOWN_WORDS = Set.of(
            "description",
            "type",
            "required",
            "properties",
            "items",
            "enum",
            "x-extensible-enum",
            "title",
            "readOnly",
            "writeOnly",
            "const",
            "pattern",
            "format",
            "minItems",
            "minLength",
            "maxLength",
            "minimum",
            "maximum",
            "maxItems",
            "maxProperties");

    private static final JsonObject DESCRIPTION = readDescription();

    private final Set<String> answered = new ConcurrentSkipListSet<>();

    /** The published file. */
    public static JsonObject readDescription() {
        try (InputStream file = Objects.requireNonNull(
                DescribedAnswers.class.getResourceAsStream("/io/sluice/tenantmanager/openapi.yaml"))) {
            Object loaded = new Load(LoadSettings.builder().build()).loadFromInputStream(file);
            // By way of text, so that all keys are strings.
            return new JsonObject(new JsonObject(Map.of("all", loaded)).encode()).getJsonObject("all");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Operations that answered with success. */
    public Set<String> answered() {
        return answered;
    }

    public Set<String> operations() {
        Set<String> all = new TreeSet<>();
        for (Map.Entry<String, Object> path : DESCRIPTION.getJsonObject("paths")) {
            ((JsonObject) path.getValue())
                    .forEach(method -> all.add(((JsonObject) method.getValue()).getString("operationId")));
        }
        return all;
    }

    void check(String method, String path, int status, JsonObject answer) {
        JsonObject operation = operation(method.toLowerCase(java.util.Locale.ROOT), path.replaceAll("\\?.*", ""));
        if (operation == null) {
            return;
        }
        JsonObject responses = operation.getJsonObject("responses");
        JsonObject response = responses.getJsonObject(String.valueOf(status));
        if (response == null && status < 400) {
            throw new AssertionError(operation.getString("operationId") + " is not said to answer " + status);
        }
        JsonObject content = resolved(response == null ? responses.getJsonObject("default") : response)
                .getJsonObject("content");
        JsonObject form = (JsonObject) content.iterator().next().getValue();
        List<String> problems = new ArrayList<>();
        compare(form.getJsonObject("schema"), answer, "answer", problems);
        if (!problems.isEmpty()) {
            throw new AssertionError(method + " " + path + " " + status + " is not as described: " + problems + "\n"
                    + answer.encodePrettily());
        }
        if (status < 400) {
            answered.add(operation.getString("operationId"));
        }
    }

    void checkType(String method, String path, int status, String type) {
        JsonObject operation = Objects.requireNonNull(
                operation(method.toLowerCase(java.util.Locale.ROOT), path.replaceAll("\\?.*", "")));
        JsonObject response = resolved(operation.getJsonObject("responses").getJsonObject(String.valueOf(status)));
        assertThat(response.getJsonObject("content").fieldNames()).contains(type);
        answered.add(operation.getString("operationId"));
    }

    private @Nullable JsonObject operation(String method, String path) {
        for (Map.Entry<String, Object> described : DESCRIPTION.getJsonObject("paths")) {
            String pattern = described.getKey().replaceAll("\\{\\w+}", "[^/]+");
            if (Pattern.matches(pattern, path)) {
                return ((JsonObject) described.getValue()).getJsonObject(method);
            }
        }
        return null;
    }

    private JsonObject resolved(JsonObject schema) {
        JsonObject found = schema;
        for (String reference = found.getString("$ref"); reference != null; reference = found.getString("$ref")) {
            found = DESCRIPTION;
            for (String step : reference.substring(2).split("/")) {
                found = found.getJsonObject(step);
            }
        }
        return found;
    }

    private void compare(JsonObject reference, @Nullable Object value, String place, List<String> problems) {
        JsonObject schema = flat(resolved(reference));
        if (schema.getValue("oneOf", schema.getValue("anyOf")) instanceof JsonArray choices) {
            compareAny(choices, value, place, problems);
            return;
        }
        for (String word : schema.fieldNames()) {
            if (!KNOWN_WORDS.contains(word) && !word.equals("additionalProperties")) {
                throw new IllegalStateException("teach this class what " + word + " means");
            }
        }
        boolean fits = hasType(schema.getValue("type"), value)
                && (!(value instanceof Number number)
                        || number.doubleValue() >= schema.getDouble("minimum", -Double.MAX_VALUE)
                                && number.doubleValue() <= schema.getDouble("maximum", Double.MAX_VALUE))
                && (!(value instanceof JsonObject map)
                        || map.size() <= schema.getInteger("maxProperties", Integer.MAX_VALUE))
                && (!(value instanceof JsonArray list)
                        || list.size() >= schema.getInteger("minItems", 0)
                                && list.size() <= schema.getInteger("maxItems", Integer.MAX_VALUE))
                && (!(value instanceof String text)
                        || text.length() >= schema.getInteger("minLength", 0)
                                && text.length() <= schema.getInteger("maxLength", Integer.MAX_VALUE))
                && (!schema.containsKey("const") || schema.getValue("const").equals(value))
                && (!(schema.getValue("x-extensible-enum") instanceof JsonArray words) || words.contains(value))
                && (!(schema.getValue("enum") instanceof JsonArray constants) || constants.contains(value))
                && hasFormat(schema.getString("format", ""), value)
                && (!schema.containsKey("pattern")
                        || Pattern.matches(schema.getString("pattern"), String.valueOf(value)));
        if (!fits) {
            problems.add(place + " is " + value);
        } else if (value instanceof JsonObject object) {
            compareFields(schema, object, place, problems);
        } else if (value instanceof JsonArray array) {
            for (int i = 0; i < array.size(); i++) {
                compare(schema.getJsonObject("items"), array.getValue(i), place + "[" + i + "]", problems);
            }
        }
    }

    private void compareAny(JsonArray choices, @Nullable Object value, String place, List<String> problems) {
        List<List<String>> found = new ArrayList<>();
        for (Object choice : choices) {
            List<String> here = new ArrayList<>();
            compare((JsonObject) choice, value, place, here);
            found.add(here);
        }
        if (found.stream().noneMatch(List::isEmpty)) {
            problems.addAll(found.get(0));
        }
    }

    private void compareFields(JsonObject schema, JsonObject object, String place, List<String> problems) {
        JsonObject fields = schema.getJsonObject("properties", new JsonObject());
        for (Object name : schema.getJsonArray("required", new JsonArray())) {
            if (!object.containsKey((String) name)) {
                problems.add(place + "." + name + " is missing");
            }
        }
        for (Map.Entry<String, Object> field : object) {
            JsonObject described = fields.getJsonObject(
                    field.getKey(), schema.getValue("additionalProperties") instanceof JsonObject other ? other : null);
            if (described == null) {
                problems.add(place + "." + field.getKey() + " is not described");
            } else {
                compare(described, field.getValue(), place + "." + field.getKey(), problems);
            }
        }
    }

    /** Joins the parts of {@code allOf}, and the fields beside it. */
    private JsonObject flat(JsonObject schema) {
        if (!schema.containsKey("allOf")) {
            return schema;
        }
        JsonObject joined = new JsonObject().put("type", "object");
        JsonObject fields = new JsonObject();
        JsonArray required = new JsonArray();
        for (Object part : schema.getJsonArray("allOf")) {
            JsonObject one = flat(resolved((JsonObject) part));
            fields.mergeIn(one.getJsonObject("properties"));
            one.getJsonArray("required", new JsonArray()).forEach(required::add);
        }
        fields.mergeIn(schema.getJsonObject("properties", new JsonObject()));
        schema.getJsonArray("required", new JsonArray()).forEach(required::add);
        return joined.put("properties", fields).put("required", required);
    }

    /** As a generated client parses it. */
    private static boolean hasFormat(String format, @Nullable Object value) {
        if (format.equals("date-time") && value instanceof String text) {
            try {
                return OffsetDateTime.parse(text).getYear() >= 1970;
            } catch (DateTimeParseException e) {
                return false;
            }
        }
        return !format.equals("password") && !(format.equals("int32") && value instanceof Long);
    }

    private static boolean hasType(@Nullable Object type, @Nullable Object value) {
        if (type == null) {
            return true;
        }
        if (type instanceof JsonArray choice) {
            return choice.stream().anyMatch(each -> hasType(each, value));
        }
        return switch ((String) type) {
            case "object" -> value instanceof JsonObject;
            case "array" -> value instanceof JsonArray;
            case "number" -> value instanceof Number;
            case "string" -> value instanceof String;
            case "integer" -> value instanceof Integer || value instanceof Long;
            case "boolean" -> value instanceof Boolean;
            case "null" -> value == null;
            default -> throw new IllegalStateException("teach this class the type " + type);
        };
    }
}
