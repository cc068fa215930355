package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.options.KeyValues;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.config.Booleans;
import io.sluice.config.Unit;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives each value of one document the type of its field: {@code 7d} becomes a number where a time belongs, and
 * {@code 7} becomes text where a name belongs. The server checks all else.
 */
final class FieldTypes {
    private static final int MOST_VALUES = 1_000_000;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Set<String> MAPS_OF_TEXT =
            Set.of("labels", "subscriptions", "selectors", "modes", "arguments", "headers");
    private static final Set<String> TEXTS = Set.of(
            "name",
            "displayName",
            "owner",
            "contact",
            "compression",
            "plan",
            "group",
            "nodes",
            "source",
            "destination",
            "key",
            "secret",
            "secretEnv",
            "secretFile",
            "alternate",
            "to",
            "filter",
            "pattern",
            "claim",
            "value",
            "audience",
            "until");
    private static final Set<String> FLAGS = Set.of(
            "protected",
            "observe",
            "byTenant",
            "dormant",
            "durable",
            "autoDelete",
            "internal",
            "toExchange",
            "history");
    private static final Map<String, Unit> POLICY_UNITS = Map.of(
            "message-ttl",
            Unit.MS,
            "expires",
            Unit.MS,
            "consumer-timeout",
            Unit.MS,
            "max-length-bytes",
            Unit.BYTES,
            "max-length",
            Unit.COUNT,
            "delivery-limit",
            Unit.COUNT);

    private final String place;
    private final Consumer<String> warnings;
    private int valueCount;

    /** @param owner the name of the field that holds the object, or its list */
    private record Field(String owner, JsonNode object, String name) {}

    /** @param place of the document, for errors */
    FieldTypes(String place, Consumer<String> warnings) {
        this.warnings = warnings;
        this.place = place;
    }

    /** Returns a copy that shares no list or object. */
    ObjectNode typed(JsonNode document) {
        return copy("", document);
    }

    private ObjectNode copy(String owner, JsonNode object) {
        ObjectNode copy = NODES.objectNode();
        valueCount += object.size();
        object.properties()
                .forEach(each ->
                        copy.set(each.getKey(), value(new Field(owner, object, each.getKey()), each.getValue())));
        return copy;
    }

    private JsonNode value(Field field, JsonNode value) {
        if (++valueCount > MOST_VALUES) {
            throw new CliException(
                    place + " has more than " + MOST_VALUES + " values: check its aliases, or declare less");
        } else if (value.isArray()) {
            ArrayNode list = NODES.arrayNode();
            value.forEach(element -> list.add(value(field, element)));
            return list;
        } else if (value.isMissingNode() && (field.name.equals("key") || field.owner.equals("subscriptions"))) {
            throw mistake(field, "has no value, since # begins a comment: write \"#\", or \"\" for an empty one");
        } else if (value.isMissingNode() && field.owner.equals("offers") && field.name.equals("filter")) {
            throw mistake(field, "has no value, since # begins a comment: write \"#\", or leave it out");
        } else if (value.isMissingNode() || value.isNull()) {
            return NODES.nullNode();
        }
        JsonNode copy = value.isObject() ? copy(field.name, value) : value;
        if (field.owner.equals("limits") && !field.name.equals("overRate")) {
            return limit(field, KeyValues.unit(field.name), copy);
        } else if (field.owner.equals("limitRules") && field.name.equals("value")) {
            return limit(field, KeyValues.unit(field.object.path("limit").asText()), copy);
        }
        return copy.isObject() ? copy : scalar(field, copy);
    }

    private JsonNode scalar(Field field, JsonNode value) {
        Object standard = field.owner.equals("queues") ? KeyValues.QUEUE_DEFAULTS.get(field.name) : null;
        if (field.owner.equals(DeclaredSchedules.FIELD)) {
            boolean isNumber = field.name.endsWith("Ms") || field.name.equals("priority");
            return isNumber ? number(field, Unit.ofName(field.name), value) : NODES.textNode(value.asText());
        } else if (MAPS_OF_TEXT.contains(field.owner) || TEXTS.contains(field.name) || standard instanceof String) {
            return NODES.textNode(value.asText());
        } else if (FLAGS.contains(field.name) || standard instanceof Boolean) {
            return Booleans.parse(value.asText())
                    .<JsonNode>map(NODES::booleanNode)
                    .orElse(value);
        } else if (standard instanceof Number || field.name.equals("weight") || field.name.equals("priority")) {
            return number(field, Unit.ofName(field.name), value);
        }
        Unit unit = field.owner.equals("definition") ? POLICY_UNITS.get(field.name) : null;
        return unit == null ? value : number(field, unit, value);
    }

    private JsonNode limit(Field field, Unit unit, JsonNode value) {
        String[] parts = value.asText().split(":", 2);
        JsonNode amount =
                parts.length == 2 ? NODES.objectNode().put("rate", parts[0]).put("burst", parts[1]) : value;
        if (amount.isObject()) {
            amount.properties().forEach(part -> part.setValue(number(field, unit, part.getValue())));
            return amount;
        }
        return amount.asText().equals("unlimited") ? amount : number(field, unit, amount);
    }

    private JsonNode number(Field field, Unit unit, JsonNode value) {
        if (value.isTextual()) {
            unit.warning(describe(field), value.asText()).ifPresent(warnings);
        }
        try {
            return value.isIntegralNumber()
                    ? value
                    : NODES.numberNode(unit.parse(value.asText()).orElseGet(() -> yamlNumber(value.asText())));
        } catch (NumberFormatException | ArithmeticException e) {
            throw mistake(field, String.format(Locale.ROOT, "is %.40s, and must be %s", value, unit.hint()));
        }
    }

    /** Such as 0x10, 1e6 or 5.0. */
    private static long yamlNumber(String text) {
        if (text.startsWith("0x") || text.startsWith("0o")) {
            return Long.parseLong(text.substring(2), text.startsWith("0x") ? 16 : 8);
        }
        return text.length() < 40 ? new BigDecimal(text).longValueExact() : Long.parseLong(text);
    }

    private CliException mistake(Field field, String problem) {
        return new CliException(describe(field) + " " + Printer.plain(problem));
    }

    private String describe(Field field) {
        String item = field.object
                .path("name")
                .asText(field.object.path("destination").asText());
        String path = field.owner.isEmpty() ? "" : field.owner + (item.isEmpty() ? "." : "[" + item + "].");
        return Printer.plain(place + ": " + path + field.name);
    }
}
