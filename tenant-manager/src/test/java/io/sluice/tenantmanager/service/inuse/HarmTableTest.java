package io.sluice.tenantmanager.service.inuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.fakes.DescribedAnswers;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every field of a definition is classified, and the manual shows the same classes. */
class HarmTableTest {
    private static final Path PAGE = Path.of("../docs/reference/safe-changes.md");

    private final JsonObject schemas =
            DescribedAnswers.readDescription().getJsonObject("components").getJsonObject("schemas");

    /** Returns the fields that a request can set. */
    private Stream<String> fields(JsonObject schema) {
        String reference = schema.getString("$ref");
        if (reference != null) {
            return fields(schemas.getJsonObject(reference.substring(reference.lastIndexOf('/') + 1)));
        }
        return Stream.concat(
                schema.getJsonArray("allOf", new JsonArray()).stream().flatMap(part -> fields((JsonObject) part)),
                schema.getJsonObject("properties", new JsonObject()).stream()
                        .filter(field -> !((JsonObject) field.getValue()).getBoolean("readOnly", false))
                        .map(Map.Entry::getKey));
    }

    /** @param more what a file has beside the fields of the schema */
    private Stream<String> fields(String schema, String... more) {
        return Stream.concat(fields(schemas.getJsonObject(schema)), Stream.of(more));
    }

    private Stream<String> fields(Scope scope) {
        return switch (scope) {
            case TENANT -> fields("TenantPut", "protected", "logins", "placement");
            case LIMIT ->
                Stream.concat(fields("Limits"), Stream.of(LimitName.values()).map(LimitName::label));
            case LIMIT_RULE -> fields("LimitRule");
            case API_KEY -> fields("KeySpec").filter(name -> !name.equals("expires"));
            case GROUP -> fields("Group", "exchanges", "bindings", "policies");
            case QUEUE ->
                Stream.concat(fields("Queue"), QueueOption.ALL.stream().map(QueueOption::label));
            case LABEL -> throw new IllegalArgumentException("the adapters compare their labels with the manual");
            case EXCHANGE -> fields("Exchange").filter(name -> !name.equals("delayed"));
            case BINDING -> fields("Binding");
            case POLICY -> fields("Policy");
            case POLICY_KEY -> Stream.of(PolicyKey.values()).map(PolicyKey::label);
        };
    }

    @ParameterizedTest
    @EnumSource(value = Scope.class, names = "LABEL", mode = EnumSource.Mode.EXCLUDE)
    void everyFieldHasOneRule(Scope scope) {
        assertThat(HarmTable.RULES.stream()
                        .filter(rule -> rule.scope() == scope)
                        .map(HarmRule::name))
                .containsExactlyInAnyOrderElementsOf(fields(scope)
                        .filter(name -> !name.equals("assume"))
                        .distinct()
                        .toList());
    }

    @Test
    void theManualHasTheSameRules() throws IOException {
        String page = Files.readString(PAGE);
        List<String> shown = page.lines()
                .map(line -> line.split(" \\| ", -1))
                .filter(cells -> cells.length == 5 && cells[1].startsWith("`"))
                .flatMap(cells -> Stream.of(cells[1].split(", "))
                        .map(name -> String.join(" | ", cells[0], name, cells[2], cells[3], cells[4])))
                .toList();
        assertThat(shown)
                .containsExactlyInAnyOrderElementsOf(
                        HarmTable.RULES.stream().map(HarmTableTest::row).toList());
        for (HarmRule.Check check : HarmRule.Check.values()) {
            assertThat(page).contains("\n| " + check.label + " | ");
        }
    }

    @Test
    void eachLabelHasItsDefaultInTheManualAndAValueThatFitsItsDirection() throws IOException {
        String page = Files.readString(PAGE);
        LabelChange.READERS.forEach(
                (name, reader) -> assertThat(page).contains("\n| `" + name + "` | " + reader.apply("") + " |\n"));
        for (HarmRule rule : HarmTable.RULES) {
            if (rule.scope() == Scope.LABEL) {
                assertThat(LabelChange.READERS
                                .getOrDefault(rule.name(), text -> text)
                                .apply(""))
                        .as(rule.name())
                        .isInstanceOf(typeFor(rule.direction()));
            }
        }
    }

    private static Class<?> typeFor(HarmRule.Direction direction) {
        return switch (direction) {
            case LOWER, TIGHTER, HIGHER -> Long.class;
            case ON, OFF -> Boolean.class;
            case REPLACED, TO_ZSTD -> String.class;
            case NEVER, ANY -> Object.class;
        };
    }

    private static String row(HarmRule rule) {
        String part =
                rule.scope().name().toLowerCase(Locale.ROOT).replace('_', ' ').replace("api", "API");
        return "| %s | `%s` | %s | %s | %s |"
                .formatted(part, rule.name(), rule.direction().label, rule.harm().label, rule.check().label);
    }

    @Test
    void theDirectionOfEachOptionFitsItsType() {
        for (QueueOption<?> option : QueueOption.ALL) {
            Class<?> type = typeFor(HarmTable.of(Scope.QUEUE, option.label()).direction());
            assertThat(QueueOptions.DEFAULT.json(option)).as(option.label()).isInstanceOf(type);
        }
    }
}
