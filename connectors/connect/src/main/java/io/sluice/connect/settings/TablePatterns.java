package io.sluice.connect.settings;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings {@code tables} and {@code exclude}. An entry is {@code schema.table}, or a table of the schema
 * {@code public}. In it, {@code *} stands for any text, and case does not matter.
 */
public record TablePatterns(List<Entry> included, List<Entry> excluded) {
    public record Entry(String text, Pattern pattern) {
        private static Entry of(String text) {
            String regex = Stream.of((text.contains(".") ? text : "public." + text).split("\\*+", -1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*"));
            return new Entry(text, Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL));
        }

        public boolean matches(String fullName) {
            return pattern.matcher(fullName).matches();
        }
    }

    public static TablePatterns of(YamlSection settings) {
        List<String> tables = settings.texts("tables");
        if (tables.isEmpty() || tables.contains("")) {
            throw settings.wrong("tables", "name tables or patterns, as in [items, sales.*]");
        }
        for (String name : List.of("tables", "exclude")) {
            if (settings.texts(name).stream().anyMatch(entry -> entry.contains(",") || entry.contains("\""))) {
                throw settings.wrong(name, "write a list without SQL's quotes, as in [items, sales.Orders]");
            }
        }
        return new TablePatterns(
                tables.stream().map(Entry::of).toList(),
                settings.texts("exclude").stream().map(Entry::of).toList());
    }

    /** @param fullName {@code schema.table} */
    public boolean matches(String fullName) {
        return included.stream().anyMatch(entry -> entry.matches(fullName))
                && excluded.stream().noneMatch(entry -> entry.matches(fullName));
    }
}
