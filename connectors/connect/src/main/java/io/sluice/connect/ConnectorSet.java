package io.sluice.connect;

import io.sluice.client.ClientOptions;
import io.sluice.config.InputText;
import io.sluice.connect.cdc.ChangeSource;
import io.sluice.connect.outbox.OutboxSource;
import io.sluice.connect.run.ConnectorRunner;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.settings.YamlSection;
import io.sluice.connect.sink.JdbcSink;
import io.sluice.connect.sink.SchemaSink;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The connectors of one file. */
public record ConnectorSet(List<ConnectorRunner> runners) implements AutoCloseable {
    private static final int MAX_COUNT = 32;

    /** @throws ConnectorProblem for the first mistake, with its line */
    public static ConnectorSet parse(String yaml, Map<String, String> environment) {
        YamlSection file = YamlSection.parse(yaml, environment);
        file.allow(List.of("url", "tlsTrust", "connectors"));
        String url = file.text("url", InputText.trim(environment.getOrDefault("SLUICE_URL", "")));
        if (url.isBlank()) {
            throw file.wrong("url", "is missing: give it, or set SLUICE_URL, as sluice://TENANT:KEY@HOST");
        }
        String trust = file.text("tlsTrust", "");
        Supplier<ClientOptions.Builder> sluice = () -> (trust.isEmpty()
                        ? ClientOptions.builder()
                        : ClientOptions.builder().tls(Path.of(trust)))
                .url(url);
        var unused = file.checked("url", () -> sluice.get().build());
        YamlSection all = file.section("connectors");
        if (all.names().isEmpty() || all.names().size() > MAX_COUNT) {
            throw file.wrong("connectors", "a file has 1 to " + MAX_COUNT);
        }
        return new ConnectorSet(all.names().stream()
                .map(name -> new ConnectorRunner(connector(all, name), sluice))
                .toList());
    }

    private static TableConnector connector(YamlSection all, String name) {
        if (!name.matches("[a-z0-9][a-z0-9-]{0,39}")) {
            throw all.wrong(name, "a connector's name has 1 to 40 of a-z, 0-9 and -");
        }
        YamlSection settings = all.section(name);
        return switch (settings.text("type")) {
            case "outbox" -> new OutboxSource(name, settings);
            case "cdc" -> new ChangeSource(name, settings);
            case "sink" ->
                settings.names().contains("tables") ? new SchemaSink(name, settings) : new JdbcSink(name, settings);
            default -> throw settings.wrong("type", "'" + settings.text("type") + "' is none of outbox, cdc, sink");
        };
    }

    /** Returns the first problem of each connector by its name, or an empty text. */
    public Map<String, String> check() {
        List<ConnectorSpec> all =
                runners.stream().map(runner -> runner.connector().spec()).toList();
        Map<String, String> problems = new LinkedHashMap<>();
        runners.forEach(
                runner -> problems.put(runner.status().name(), Objects.requireNonNullElse(runner.check(all), "")));
        return problems;
    }

    public ConnectorSet start() {
        runners.forEach(ConnectorRunner::start);
        return this;
    }

    public List<ConnectorStatus> statuses() {
        return runners.stream().map(ConnectorRunner::status).toList();
    }

    @Override
    public void close() {
        runners.forEach(ConnectorRunner::stop);
        runners.forEach(ConnectorRunner::close);
    }
}
