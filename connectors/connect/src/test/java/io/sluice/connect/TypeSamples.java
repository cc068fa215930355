package io.sluice.connect;

import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A table with three columns for each type of values.txt: the type itself, its array, and a domain over it. */
final class TypeSamples {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<String> types = new ArrayList<>();
    private final List<String> definitions = new ArrayList<>(List.of(
            "CREATE EXTENSION hstore",
            "CREATE EXTENSION citext",
            "CREATE EXTENSION ltree",
            "CREATE EXTENSION isn",
            "CREATE TYPE mood AS ENUM ('so so')",
            "CREATE TYPE pair AS (a INT, b TEXT)"));
    private final Map<String, String> columns = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();

    /** Each is a row of its own. @param label its type and text */
    private record Sample(String label, String column, String sql) {}

    TypeSamples(String jdbc) throws IOException, SQLException {
        boolean multiranges =
                !sql(jdbc, "SELECT 1 FROM pg_type WHERE typtype = 'm'").isEmpty();
        for (List<String> line : lines("values.txt")) {
            if (multiranges || !line.get(0).contains("multirange")) {
                add(line.get(0), line.subList(1, line.size()));
            }
        }
        definitions.add(columns.entrySet().stream()
                .map(column -> column.getKey() + " " + column.getValue())
                .collect(Collectors.joining(", ", "CREATE TABLE typed (id INT PRIMARY KEY, ", ")")));
    }

    private void add(String type, List<String> texts) {
        int n = types.size();
        types.add(type);
        definitions.add("CREATE DOMAIN d" + n + " AS " + type);
        columns.put("p" + n, type);
        columns.put("a" + n, type + "[]");
        columns.put("d" + n, "d" + n);
        for (String text : texts) {
            String value = text.replace("''", "");
            String element = "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
            samples.add(new Sample(type + " " + text, "p" + n, value));
            samples.add(new Sample(type + " " + text, "d" + n, value));
            samples.add(new Sample(type + "[] " + text, "a" + n, "{" + element + "}"));
            if (text.equals(texts.get(0))) {
                for (String shape : List.of("{}", "{{#,NULL},{#,#}}", "[0:1]={#,#}")) {
                    samples.add(new Sample(
                            type + shape,
                            "a" + n,
                            shape.replace(',', type.equals("box") ? ';' : ',').replace("#", element)));
                }
            }
        }
    }

    private static List<List<String>> lines(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources", file)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" \\| ")))
                .toList();
    }

    void create(String jdbc) throws SQLException {
        sql(jdbc, String.join(";", definitions));
    }

    /** The built-in types that the table lacks. */
    static List<String> others(String jdbc) throws SQLException {
        return sql(
                jdbc,
                "SELECT typname FROM pg_type WHERE typnamespace = 'pg_catalog'::regnamespace"
                        + " AND typtype IN ('b', 'r', 'm') AND typinput <> 'array_in'::regproc"
                        + " AND oid NOT IN (SELECT atttypid FROM pg_attribute WHERE attrelid = 'typed'::regclass)");
    }

    int count() {
        return samples.size();
    }

    void insert(String jdbc, int firstId) throws SQLException {
        sql(
                jdbc,
                IntStream.range(0, count())
                        .mapToObj(i -> "INSERT INTO typed (id, %s) VALUES (%s, $q$%s$q$)"
                                .formatted(
                                        samples.get(i).column(),
                                        firstId + i,
                                        samples.get(i).sql()))
                        .collect(Collectors.joining(";")));
    }

    String mapping() {
        return columns.keySet().stream()
                .map(name -> name + ": $." + name)
                .collect(Collectors.joining(", ", "{id: $.id, ", "}"));
    }

    List<String> read(String jdbc, String table) throws SQLException {
        return sql(jdbc, "SELECT id, regexp_replace(t::text, ',,+', ',,', 'g') FROM " + table + " t ORDER BY id")
                .stream()
                .map(row -> samples.get(Integer.parseInt(row.substring(0, row.indexOf('|'))) % count())
                                .label() + ": " + row)
                .toList();
    }

    /** Shapes have gained the field text. */
    void assertSpelledAsInFormat3(Collection<String> bodies) throws IOException {
        Map<String, String> recorded = new HashMap<>();
        lines("older-values.txt").forEach(line -> recorded.put(line.get(0) + " " + line.get(1), line.get(2)));
        int comparedCount = 0;
        for (String body : bodies) {
            JsonNode row = JSON.readTree(body);
            Sample sample = samples.get(row.get("id").asInt() % count());
            if (recorded.containsKey(sample.label())) {
                JsonNode value = row.get(sample.column());
                if (value instanceof ObjectNode shape) {
                    shape.remove("text");
                }
                assertThat(value).as(sample.label()).isEqualTo(JSON.readTree(recorded.get(sample.label())));
                comparedCount++;
            }
        }
        assertThat(comparedCount).isGreaterThan(2 * recorded.size());
    }
}
