package io.sluice.gatewaykafka.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads the tables of fields that lie beside this class.
 *
 * <pre>
 * NAME KEY VERSIONS [flexible VERSIONS]
 *   request {}
 *     FIELD TYPE [VERSIONS] [null [VERSIONS]] [= DEFAULT]
 *   answer {}
 * </pre>
 *
 * <p>A type is a {@link Field.Type}, {@code [TYPE]} for an array of it, <code>{}</code> for a structure, or {@code []}
 * for an array of structures. A structure's fields are indented. Tagged fields are left out: they are skipped when
 * read, and never written.
 */
public final class Layouts {
    private static final Pattern CALL = Pattern.compile("(\\w+) (\\d+) (\\S+)(?: flexible (\\S+))?");
    private static final Pattern FIELD =
            Pattern.compile(" +(\\w+) (\\S+)(?: (\\d\\S*))?( null(?: (\\d\\S*))?)?(?: = (\\S+))?");
    private static final String INDENT = "  ";
    private static final Map<Integer, CallLayout> BY_KEY =
            load("records", "groups", "topics", "transactions", "unserved");

    private Layouts() {}

    /** Null for a call that no broker takes from clients. */
    public static @Nullable CallLayout find(int key) {
        return BY_KEY.get(key);
    }

    static Collection<CallLayout> all() {
        return BY_KEY.values();
    }

    private static Map<Integer, CallLayout> load(String... tables) {
        Map<Integer, CallLayout> layouts = new HashMap<>();
        for (String table : tables) {
            Deque<String> lines = lines(table + ".txt");
            while (!lines.isEmpty()) {
                Matcher call = match(CALL, lines.remove());
                List<Field> parts = fields(lines, INDENT);
                CallLayout layout = new CallLayout(
                        call.group(1),
                        Integer.parseInt(call.group(2)),
                        Versions.parse(call.group(3)),
                        versions(call.group(4), Versions.NONE),
                        parts.size() > 1 ? parts.get(0).children() : List.of(),
                        parts.get(parts.size() - 1).children());
                layouts.put(layout.key, layout);
            }
        }
        return Map.copyOf(layouts);
    }

    private static Deque<String> lines(String file) {
        try (InputStream in = Objects.requireNonNull(Layouts.class.getResourceAsStream(file), file)) {
            return new ArrayDeque<>(new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Field> fields(Deque<String> lines, String indent) {
        List<Field> fields = new ArrayList<>();
        while (!lines.isEmpty() && lines.element().startsWith(indent)) {
            Matcher line = match(FIELD, lines.remove());
            String type = line.group(2).replaceAll("\\W", "").toUpperCase(Locale.ROOT);
            String fallback = Objects.requireNonNullElse(line.group(6), "0");
            fields.add(new Field(
                    line.group(1).intern(),
                    type.isEmpty() ? Field.Type.STRUCTURE : Field.Type.valueOf(type),
                    line.group(2).startsWith("["),
                    versions(line.group(3), Versions.ALL),
                    line.group(4) == null ? Versions.NONE : versions(line.group(5), Versions.ALL),
                    switch (fallback) {
                        case "null" -> 0;
                        case "true" -> 1;
                        default -> Long.parseLong(fallback);
                    },
                    fallback.equals("null"),
                    fields(lines, indent + INDENT)));
        }
        return List.copyOf(fields);
    }

    private static Versions versions(@Nullable String text, Versions otherwise) {
        return text == null ? otherwise : Versions.parse(text);
    }

    private static Matcher match(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        if (!matcher.matches()) {
            throw new IllegalStateException("a table of Kafka's fields has the malformed line: " + line);
        }
        return matcher;
    }
}
