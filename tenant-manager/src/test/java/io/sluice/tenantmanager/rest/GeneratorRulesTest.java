package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.DescribedAnswers;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All of {@code openapi.yaml} keeps to what the clients of OpenAPI Generator can read and write. */
class GeneratorRulesTest {
    private static final JsonObject NONE = new JsonObject();

    private final JsonObject description = DescribedAnswers.readDescription();
    private final Map<String, JsonObject> requests = new TreeMap<>();
    private final Map<String, JsonObject> responses = new TreeMap<>();
    /** Places that a generator makes a class of. It only copies the fields of the parts of an {@code allOf}. */
    private final Set<String> responseModels = new HashSet<>();

    GeneratorRulesTest() {
        for (Map.Entry<String, Object> path : description.getJsonObject("paths")) {
            for (Map.Entry<String, Object> method : (JsonObject) path.getValue()) {
                JsonObject operation = (JsonObject) method.getValue();
                String id = operation.getString("operationId");
                for (JsonObject each : objects(operation, "parameters")) {
                    JsonObject parameter = resolved(each);
                    collect(id + "?" + parameter.getString("name"), parameter.getJsonObject("schema"), false, false);
                }
                bodies(operation.getJsonObject("requestBody", NONE)).forEach(body -> collect(id, body, false, false));
                for (Map.Entry<String, Object> response : operation.getJsonObject("responses")) {
                    bodies((JsonObject) response.getValue())
                            .forEach(body -> collect(id + " " + response.getKey(), body, true, false));
                }
            }
        }
    }

    @Test
    void everyNumberHasAFormatThatHoldsAllItsValues() {
        assertNone("give it `format: int64`", schema -> types(schema).contains("integer") && !fits(schema));
        assertNone(
                "give it `format: double`",
                schema -> types(schema).contains("number") && !"double".equals(schema.getString("format")));
    }

    private static boolean fits(JsonObject integer) {
        return integer.getString("format", "").equals("int64")
                || integer.getString("format", "").equals("int32")
                        && integer.getLong("maximum", Long.MAX_VALUE) <= Integer.MAX_VALUE
                        && integer.getLong("minimum", 0L) >= Integer.MIN_VALUE;
    }

    @Test
    void everyObjectOfAResponseMayGetMoreFields() {
        assertThat(responseModels)
                .hasSizeGreaterThan(500)
                .filteredOn(place -> isClosed(responses.get(place)))
                .as("give it `additionalProperties: true`, and no `properties` beside an `allOf`")
                .isEmpty();
    }

    private static boolean isClosed(JsonObject schema) {
        boolean open = Boolean.TRUE.equals(schema.getValue("additionalProperties"));
        return schema.containsKey("allOf")
                ? !open || schema.containsKey("properties")
                : schema.containsKey("properties") && !open;
    }

    @Test
    void everyEnumerationOfAResponseMayGrow() {
        assertThat(places(responses, schema -> schema.containsKey("enum") && !isUnlimited(schema)))
                .as("write `x-extensible-enum`")
                .isEmpty();
    }

    /** A constant among numbers, which never gets a second word. */
    private static boolean isUnlimited(JsonObject schema) {
        return JsonArray.of("unlimited").equals(schema.getValue("enum"));
    }

    @Test
    void everyEnumerationHasAType() {
        assertNone(
                "give it `type: string`",
                schema -> schema.containsKey("enum") && !types(schema).contains("string"));
        assertNone(
                "give it a type",
                schema ->
                        schema.containsKey("x-extensible-enum") && types(schema).isEmpty());
    }

    @Test
    void aClientSendsNothingUnasked() {
        assertNone("put the default into the description", schema -> schema.containsKey("default"));
        List<String> sentEmpty = new ArrayList<>();
        requests.forEach((place, schema) -> fields(schema).forEach((name, field) -> {
            boolean map = field.getValue("additionalProperties") instanceof JsonObject;
            if ((map || types(field).contains("array"))
                    && types(field).contains("null") == required(schema).contains(name)) {
                sentEmpty.add(place + "." + name);
            }
        }));
        assertThat(sentEmpty)
                .as("a list or map of a request has the type \"null\" too, unless it is required")
                .isEmpty();
    }

    /** Python's {@code from_dict} sends null for each unset field that may be null or has no type. */
    @Test
    void aRequestMayHaveNullOnlyWhereItHasNoEffect() {
        List<String> sentAsNull = new ArrayList<>();
        requests.forEach((place, schema) -> fields(schema).forEach((name, field) -> {
            boolean collection = types(field).contains("array") || types(field).contains("object");
            if (!collection && !field.getBoolean("readOnly", false) && mayBeNull(field) && !isIgnored(place)) {
                sentAsNull.add(place + "." + name);
            }
        }));
        assertThat(sentAsNull)
                .as("give it a type without null, and `x-accepts-null: true`")
                .isEmpty();
    }

    private boolean isIgnored(String place) {
        return requests.entrySet().stream()
                .anyMatch(outer -> outer.getValue().getBoolean("readOnly", false)
                        && (place + ".")
                                .replaceAll("[\\[/]", ".")
                                .startsWith(outer.getKey().replaceAll("[\\[/]", ".") + "."));
    }

    private boolean mayBeNull(JsonObject field) {
        return types(field).contains("null")
                || Stream.of("type", "oneOf", "anyOf", "allOf").noneMatch(field::containsKey)
                || branches(field, "oneOf").stream().anyMatch(this::mayBeNull);
    }

    /** Jackson, which the Java library {@code native} uses, also reads a number as a text. */
    @Test
    void noNumberMatchesATextOfItsChoice() {
        assertNone(
                "give the text an `enum`, or write `anyOf` with the number first",
                schema -> branches(schema, "oneOf").stream()
                        .anyMatch(branch -> types(branch).contains("string") && !branch.containsKey("enum")));
    }

    private List<JsonObject> branches(JsonObject choice, String word) {
        return objects(choice, word).stream().map(this::resolved).toList();
    }

    private boolean isNumberOrText(JsonObject choice) {
        return branches(choice, "anyOf").stream()
                .flatMap(branch -> types(branch).stream())
                .toList()
                .equals(List.of("integer", "string"));
    }

    @Test
    void everyValueMatchesOneBranchOfAChoice() {
        assertNone("write `oneOf`", schema -> schema.containsKey("anyOf") && !isNumberOrText(schema));
        assertNone(
                "write `oneOf`",
                schema -> types(schema).stream()
                                .filter(type -> !type.equals("null"))
                                .count()
                        > 1);
        assertNone("let each branch require a field that the others lack", this::isAmbiguous);
    }

    private boolean isAmbiguous(JsonObject choice) {
        List<JsonObject> branches = branches(choice, "oneOf");
        for (int i = 0; i < branches.size(); i++) {
            for (int j = 0; j < branches.size(); j++) {
                if (i != j && mayTake(branches.get(i), branches.get(j))) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean mayTake(JsonObject branch, JsonObject other) {
        return fields(branch).isEmpty() || fields(other).isEmpty()
                ? fields(branch).isEmpty()
                        && fields(other).isEmpty()
                        && types(branch).equals(types(other))
                : fields(other).keySet().containsAll(required(branch));
    }

    @Test
    void everyPutTakesAllFieldsThatItsGetMayReturn() {
        List<String> refused = new ArrayList<>();
        for (Map.Entry<String, Object> path : description.getJsonObject("paths")) {
            JsonObject methods = (JsonObject) path.getValue();
            if (methods.containsKey("get") && methods.containsKey("put")) {
                compare(
                        path.getKey(),
                        bodies(at("/get/responses/200", methods)).get(0),
                        bodies(at("/put/requestBody", methods)).get(0),
                        refused);
            }
        }
        // No GET has a generated secret. Whoever sends that field means `secret`, and must not be ignored.
        assertThat(refused).as("add it with `readOnly: true`").containsExactly("/v1/tenants/{tenant}.keys[].key");
    }

    private void compare(String place, JsonObject returned, JsonObject taken, List<String> refused) {
        if (resolved(taken).getBoolean("readOnly", false)) {
            return;
        }
        if (resolved(returned).getValue("items") instanceof JsonObject items) {
            compare(place + "[]", items, resolved(taken).getJsonObject("items"), refused);
        }
        Map<String, JsonObject> known = fields(taken);
        fields(returned).forEach((name, field) -> {
            if (known.containsKey(name)) {
                compare(place + "." + name, field, known.get(name), refused);
            } else {
                refused.add(place + "." + name);
            }
        });
    }

    private void collect(String place, JsonObject reference, boolean ofResponse, boolean isPart) {
        JsonObject schema = resolved(reference);
        (ofResponse ? responses : requests).put(place, schema);
        if (ofResponse && !isPart) {
            responseModels.add(place);
        }
        schema.getJsonObject("properties", NONE)
                .forEach(field ->
                        collect(place + "." + field.getKey(), (JsonObject) field.getValue(), ofResponse, false));
        for (String word : List.of("items", "additionalProperties")) {
            if (schema.getValue(word) instanceof JsonObject inner) {
                collect(place + "[]", inner, ofResponse, false);
            }
        }
        for (String word : List.of("allOf", "oneOf", "anyOf")) {
            List<JsonObject> parts = objects(schema, word);
            for (int i = 0; i < parts.size(); i++) {
                collect(place + "/" + word + i, parts.get(i), ofResponse, word.equals("allOf"));
            }
        }
    }

    private void assertNone(String remedy, Predicate<JsonObject> faulty) {
        assertThat(Stream.concat(places(requests, faulty).stream(), places(responses, faulty).stream()))
                .as(remedy)
                .isEmpty();
    }

    private static List<String> places(Map<String, JsonObject> schemas, Predicate<JsonObject> faulty) {
        assertThat(schemas).isNotEmpty();
        return schemas.keySet().stream()
                .filter(place -> faulty.test(schemas.get(place)))
                .toList();
    }

    /** With those of its parts. */
    private Map<String, JsonObject> fields(JsonObject reference) {
        Map<String, JsonObject> fields = new TreeMap<>();
        objects(resolved(reference), "allOf").forEach(part -> fields.putAll(fields(part)));
        resolved(reference)
                .getJsonObject("properties", NONE)
                .forEach(field -> fields.put(field.getKey(), resolved((JsonObject) field.getValue())));
        return fields;
    }

    private Set<Object> required(JsonObject reference) {
        Set<Object> names = new HashSet<>();
        resolved(reference).getJsonArray("required", new JsonArray()).forEach(names::add);
        objects(resolved(reference), "allOf").forEach(part -> names.addAll(required(part)));
        return names;
    }

    private List<JsonObject> bodies(JsonObject holder) {
        return resolved(holder).getJsonObject("content", NONE).stream()
                .map(type -> ((JsonObject) type.getValue()).getJsonObject("schema"))
                .toList();
    }

    /** With the words that stand beside a reference. */
    private JsonObject resolved(JsonObject node) {
        if (!node.containsKey("$ref")) {
            return node;
        }
        JsonObject joined = new JsonObject().mergeIn(node);
        String reference = (String) joined.remove("$ref");
        return joined.mergeIn(resolved(at(reference.substring(1), description)));
    }

    private static JsonObject at(String pointer, JsonObject root) {
        return (JsonObject) JsonPointer.from(pointer).queryJson(root);
    }

    private static List<String> types(JsonObject schema) {
        Object type = schema.getValue("type", new JsonArray());
        return (type instanceof JsonArray several ? several : JsonArray.of(type))
                .stream().map(String::valueOf).toList();
    }

    private static List<JsonObject> objects(JsonObject holder, String name) {
        return holder.getJsonArray(name, new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }
}
