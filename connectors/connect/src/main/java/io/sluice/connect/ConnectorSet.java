package io.sluice.connect;

import io.sluice.config.InputText;
import io.sluice.connect.cdc.ChangeSource;
import io.sluice.connect.mirror.Mirror;
import io.sluice.connect.outbox.OutboxSource;
import io.sluice.connect.run.Connector;
import io.sluice.connect.run.ConnectorRunner;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.TableJob;
import io.sluice.connect.settings.ClusterAddress;
import io.sluice.connect.settings.YamlSection;
import io.sluice.connect.sink.JdbcSink;
import io.sluice.connect.sink.SchemaSink;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
        ClusterAddress sluice = ClusterAddress.of(file, url);
        YamlSection all = file.section("connectors");
        if (all.names().isEmpty() || all.names().size() > MAX_COUNT) {
            throw file.wrong("connectors", "a file has 1 to " + MAX_COUNT);
        }
        return new ConnectorSet(all.names().stream()
                .map(name -> new ConnectorRunner(connector(all, name, sluice), sluice::options))
                .toList());
    }

    private static Connector connector(YamlSection all, String name, ClusterAddress sluice) {
        if (!name.matches("[a-z0-9][a-z0-9-]{0,39}")) {
            throw all.wrong(name, "a connector's name has 1 to 40 of a-z, 0-9 and -");
        }
        YamlSection settings = all.section(name);
        return switch (settings.text("type")) {
            case "outbox" -> new TableJob(new OutboxSource(name, settings));
            case "cdc" -> new TableJob(new ChangeSource(name, settings));
            case "sink" ->
                new TableJob(
                        settings.names().contains("tables")
                                ? new SchemaSink(name, settings)
                                : new JdbcSink(name, settings));
            case "mirror" -> new Mirror(name, settings, sluice);
            default ->
                throw settings.wrong("type", "'" + settings.text("type") + "' is not one of outbox, cdc, sink, mirror");
        };
    }

    /** Returns the first problem of each connector by its name, or an empty text. */
    public Map<String, String> check() {
        List<Connector> all = connectors();
        Map<String, String> problems = new LinkedHashMap<>();
        runners.forEach(
                runner -> problems.put(runner.status().name(), Objects.requireNonNullElse(runner.check(all), "")));
        return problems;
    }

    List<Connector> connectors() {
        return runners.stream().map(ConnectorRunner::connector).toList();
    }

    List<Mirror> mirrors() {
        return connectors().stream()
                .filter(Mirror.class::isInstance)
                .map(Mirror.class::cast)
                .toList();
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
