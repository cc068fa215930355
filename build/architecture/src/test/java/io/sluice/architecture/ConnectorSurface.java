package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.connect.ConnectorSet;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.spring.SluiceProperties;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The YAML and the metrics of {@code sluice connect}, and the properties of the Spring starter.
 *
 * <p>The YAML has no schema. So the parser gets files with one mistake each, and its refusals list what it takes.
 */
final class ConnectorSurface {
    /** One connector of each type, with only the settings that it requires. */
    private static final String SMALLEST = """
            {"url": "sluice://acme:key@127.0.0.1", "connectors": {
              "outbox": {"type": "outbox", "database": {"url": "jdbc:h2:mem:"}, "table": "t", "queue": "g/q"},
              "cdc": {"type": "cdc", "database": {"url": "jdbc:postgresql:d"}, "table": "t", "queue": "g/q"},
              "mirror": {"type": "mirror", "source": {"url": "sluice://acme:key@127.0.0.2"}, "group": "g",
                         "streams": "q"},
              "sink": {"type": "sink", "database": {"url": "jdbc:mariadb:d"}, "table": "t", "queue": "g/q",
                       "columns": {"c": "body"}}}}""";

    private static final List<String> VALUE_PATHS =
            List.of("$.a.b[0]['c d']", "xpath:/a/@b", "header:a", "key", "body", "offset", "timestamp", "${VARIABLE}");

    private final Surface surface = new Surface();
    private final JsonObject file = new JsonObject(SMALLEST);

    private ConnectorSurface() {}

    static Surface read() throws ReflectiveOperationException {
        ConnectorSurface connectors = new ConnectorSurface();
        connectors.yaml();
        connectors.metrics();
        String prefix = SluiceProperties.class
                .getAnnotation(ConfigurationProperties.class)
                .value();
        for (RecordComponent property : SluiceProperties.class.getRecordComponents()) {
            connectors.surface.add("spring", prefix + "." + property.getName());
        }
        return connectors.surface;
    }

    private void yaml() {
        assertThat(refusal()).as("the refusal of a file that a release took").isEmpty();
        section("file", file);
        JsonObject connectors = file.getJsonObject("connectors");
        for (String type : connectors.fieldNames()) {
            section(type, connectors.getJsonObject(type));
            String other = type.equals("mirror") ? "source" : "database";
            section(type + "." + other, connectors.getJsonObject(type).getJsonObject(other));
        }
        JsonObject columns = connectors.getJsonObject("sink").getJsonObject("columns");
        VALUE_PATHS.stream()
                .filter(path -> refusalWith(columns, "c", path).isEmpty())
                .forEach(path -> surface.add("sink.columns", path));
    }

    private void section(String owner, JsonObject section) {
        section.fieldNames().forEach(name -> surface.require(owner, name));
        listAfter("the settings are ", refusalWith(section, "unknown", "?")).forEach(name -> {
            surface.add(owner, name);
            listAfter("is not one of ", refusalWith(section, name, "?"))
                    .forEach(word -> surface.add(owner, name + ": " + word));
        });
    }

    private static Stream<String> listAfter(String words, String refusal) {
        return Stream.of(refusal.split(words)).skip(1).flatMap(list -> Stream.of(list.split(", ")));
    }

    private String refusalWith(JsonObject section, String name, String value) {
        JsonObject before = section.copy();
        section.put(name, value);
        String refusal = refusal();
        section.clear().mergeIn(before);
        return refusal;
    }

    private String refusal() {
        try {
            ConnectorSet.parse(file.encode(), Map.of("VARIABLE", "key"));
            return "";
        } catch (ConnectorProblem problem) {
            return problem.getMessage();
        }
    }

    /** The page is not public in its module. */
    private void metrics() throws ReflectiveOperationException {
        Class<?> type = Class.forName("io.sluice.connect.StatusPages");
        Constructor<?> pages = type.getDeclaredConstructor(List.class);
        Method page = type.getDeclaredMethod("metrics");
        pages.setAccessible(true);
        page.setAccessible(true);
        Pattern.compile("# TYPE (.*)")
                .matcher((String) page.invoke(pages.newInstance(List.of())))
                .results()
                .forEach(metric -> surface.add("/metrics", metric.group(1)));
    }
}
