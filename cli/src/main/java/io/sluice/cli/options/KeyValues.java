package io.sluice.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.config.Booleans;
import io.sluice.config.Unit;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns {@code name=value} options into JSON: numbers, sizes, times and booleans as the configuration writes them,
 * {@code none} as null, the rest as text.
 */
public final class KeyValues {
    /** By the option's name; the class of each value is the option's type. */
    public static final Map<String, Object> QUEUE_DEFAULTS = QueueOption.ALL.stream()
            .collect(Collectors.toUnmodifiableMap(QueueOption::label, QueueOptions.DEFAULT::json));

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** Fields that hold names, which may look like a number or a boolean. */
    private static final Pattern TEXT_FIELD = Pattern.compile(".*(Header|Queue|Exchange|LetterKey|By|Subscription)");

    private KeyValues() {}

    /** Words of the form {@code name=value}. */
    public static Map<String, String> split(List<String> words) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw CliException.usage("'" + word + "' should be NAME=VALUE");
            }
            values.put(word.substring(0, equals), word.substring(equals + 1));
        }
        if (values.isEmpty()) {
            throw CliException.usage("NAME=VALUE is missing");
        }
        return values;
    }

    /** @param say prints a warning about a value */
    public static ObjectNode toJson(Map<String, String> values, Consumer<String> say) {
        ObjectNode node = JSON.objectNode();
        values.forEach((name, value) -> {
            node.set(name, scalar(name, value));
            unit(name).warning(name, value).ifPresent(warning -> say.accept("warning: " + Printer.plain(warning)));
        });
        return node;
    }

    /** Limits: a rate may be written {@code RATE:BURST}. */
    public static ObjectNode limits(Map<String, String> values) {
        ObjectNode node = JSON.objectNode();
        values.forEach((name, value) -> node.set(name, limit(name, value)));
        return node;
    }

    private static JsonNode limit(String name, String value) {
        int colon = value.indexOf(':');
        if (value.matches("\\d[^/]*/.*")) {
            throw CliException.usage(name + ": '" + value
                    + "' has a unit of time, but rates are always for one second; expected RATE or"
                    + " RATE:BURST, unlimited or none");
        }
        if (colon < 0) {
            return scalar(name, value);
        }
        OptionalLong rate = unit(name).parse(value.substring(0, colon));
        OptionalLong burst = unit(name).parse(value.substring(colon + 1));
        if (rate.isEmpty() || burst.isEmpty()) {
            throw CliException.usage(name + ": '" + value + "' is not a rate; expected RATE or RATE:BURST, each "
                    + unit(name).hint());
        }
        return JSON.objectNode().put("rate", rate.getAsLong()).put("burst", burst.getAsLong());
    }

    /** Of an option or a limit. */
    public static Unit unit(String name) {
        return name.contains("bytesPer") ? Unit.BYTES : Unit.ofName(name);
    }

    private static JsonNode scalar(String name, String value) {
        if (value.equals("none") || value.equals("null")) {
            // A queue's option has no null. Where the manual says none, its text is empty.
            return "".equals(QUEUE_DEFAULTS.get(name)) ? JSON.textNode("") : JSON.nullNode();
        }
        if (TEXT_FIELD.matcher(name).matches()) {
            return JSON.textNode(value);
        }
        Optional<Boolean> flag = Booleans.parse(value);
        if (flag.isPresent()) {
            return JSON.booleanNode(flag.get());
        }
        if (value.matches("-\\d{1,18}")) {
            return JSON.numberNode(Long.parseLong(value));
        }
        OptionalLong number = unit(name).parse(value);
        if (number.isEmpty() && unit(name) != Unit.COUNT && value.matches("\\d.*")) {
            throw CliException.usage(
                    name + ": '" + value + "' must be " + unit(name).hint());
        }
        return number.isPresent() ? JSON.numberNode(number.getAsLong()) : JSON.textNode(value);
    }
}
