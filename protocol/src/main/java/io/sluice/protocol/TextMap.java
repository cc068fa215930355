package io.sluice.protocol;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Texts by name, as the value of a {@link QueueOption}; immutable.
 *
 * <p>As text each is a line {@code name=text}, where {@code \n} stands for a line break in it and {@code \\} for a
 * backslash.
 */
public record TextMap(SortedMap<String, String> entries) {
    public static final TextMap EMPTY = new TextMap(new TreeMap<>());

    public TextMap {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    }

    /** @param values by name, as JSON has them */
    static TextMap of(Map<?, ?> values) {
        TreeMap<String, String> entries = new TreeMap<>();
        values.forEach((name, value) -> entries.put(String.valueOf(name), String.valueOf(value)));
        return new TextMap(entries);
    }

    /** @throws IllegalArgumentException for what {@link #toString} did not write */
    public static TextMap parse(String text) {
        TreeMap<String, String> entries = new TreeMap<>();
        for (String line : text.split("\n")) {
            int equals = line.indexOf('=');
            if (equals < 0 && !text.isEmpty()) {
                throw new IllegalArgumentException("expected NAME=TEXT: " + line);
            } else if (equals >= 0) {
                entries.put(line.substring(0, equals), unescape(line.substring(equals + 1)));
            }
        }
        return new TextMap(entries);
    }

    private static String unescape(String text) {
        StringBuilder result = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                i++;
                c = text.charAt(i) == 'n' ? '\n' : text.charAt(i);
            }
            result.append(c);
        }
        return result.toString();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        entries.forEach((name, value) -> text.append(text.isEmpty() ? "" : "\n")
                .append(name)
                .append('=')
                .append(value.replace("\\", "\\\\").replace("\n", "\\n")));
        return text.toString();
    }
}
