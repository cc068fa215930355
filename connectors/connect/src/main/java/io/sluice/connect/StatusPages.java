package io.sluice.connect;

import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.run.ConnectorStatus.StreamState;
import io.sluice.connect.settings.ConnectorProblem;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Serves {@code /health} and {@code /metrics} until the process ends. */
record StatusPages(List<ConnectorStatus> statuses) {
    private static final int IDLE_SECONDS = 60;

    /** Returns the address that it listens on. @param address {@code PORT} for loopback, or {@code HOST:PORT} */
    String listen(String address) throws InterruptedException {
        HostAndPort at = HostAndPort.parseAuthority(address.contains(":") ? address : "127.0.0.1:" + address, -1);
        if (at == null || at.port() < 0 || at.host().isEmpty()) {
            throw new ConnectorProblem("--http: '" + address + "' is not PORT or HOST:PORT");
        }
        try {
            int port = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1))
                    .createHttpServer(
                            new HttpServerOptions().setIdleTimeout(IDLE_SECONDS).setHttp2ClearTextEnabled(false))
                    .requestHandler(this::answer)
                    .listen(at.port(), at.host())
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get()
                    .actualPort();
            return "http://" + at.host() + ":" + port;
        } catch (ExecutionException e) {
            throw new ConnectorProblem("--http: cannot listen on " + address + ": " + e.getMessage());
        }
    }

    private void answer(HttpServerRequest request) {
        HttpServerResponse response =
                request.response().putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        switch (String.valueOf(request.path())) {
            case "/metrics" -> response.end(metrics());

            case "/health" ->
                response.setStatusCode(
                                statuses.stream()
                                                .allMatch(
                                                        status -> status.phase().isHealthy())
                                        ? 200
                                        : 503)
                        .end(statuses.stream()
                                .map(status -> status.summary() + "\n")
                                .collect(Collectors.joining()));
            default -> response.setStatusCode(404).end("there are /health and /metrics\n");
        }
    }

    String metrics() {
        StringBuilder text = new StringBuilder();
        series(text, "messages_total", "Messages that were published or written.", ConnectorStatus::messageCount);
        series(text, "dead_letters_total", "Messages that did not fit their table.", ConnectorStatus::deadLetterCount);
        series(text, "failures_total", "Attempts that ended with an error.", ConnectorStatus::failureCount);
        series(
                text,
                "set_aside_messages",
                "Dead letters of a sink, including those from before a restart.",
                ConnectorStatus::setAsideCount);
        series(text, "lag_seconds", "Age of the oldest input that is not copied yet.", ConnectorStatus::lagSeconds);
        series(text, "warnings", "Reasons why a copy may differ; /health names them.", ConnectorStatus::warningCount);
        text.append("# HELP sluice_connect_state 1 for the current state.\n# TYPE sluice_connect_state gauge\n");
        for (ConnectorStatus status : statuses) {
            Phase current = status.phase();
            for (Phase phase : Phase.values()) {
                text.append("sluice_connect_state{connector=\"%s\",state=\"%s\"} %s\n"
                        .formatted(status.name(), phase.label(), phase == current ? 1 : 0));
            }
        }
        pausedTables(text);
        streams(text, "lag_messages", "Offsets of a stream that its mirror has not copied.", StreamState::lagCount);
        streams(
                text,
                "stopped",
                "1 if the mirror of a stream has stopped, and an operator must act.",
                state -> state.phase() == Phase.FAILING ? 1 : 0);
        return text.toString();
    }

    private void pausedTables(StringBuilder text) {
        series(
                text,
                "paused_tables",
                "Tables that a capture has paused.",
                status -> status.pausedTables().size());
        text.append("# HELP sluice_connect_table_paused 1 for each paused table, with cause and remedy.\n")
                .append("# TYPE sluice_connect_table_paused gauge\n");
        for (ConnectorStatus status : statuses) {
            status.pausedTables()
                    .forEach((table, reason) ->
                            text.append("sluice_connect_table_paused{connector=\"%s\",table=\"%s\",reason=\"%s\"} 1\n"
                                    .formatted(status.name(), label(table), label(reason))));
        }
    }

    private void streams(StringBuilder text, String what, String help, ToLongFunction<StreamState> value) {
        String name = "sluice_connect_stream_" + what;
        text.append("# HELP %s %s\n# TYPE %s gauge\n".formatted(name, help, name));
        for (ConnectorStatus status : statuses) {
            status.streams()
                    .forEach((stream, state) -> text.append("%s{connector=\"%s\",stream=\"%s\"} %s\n"
                            .formatted(name, status.name(), label(stream), value.applyAsLong(state))));
        }
    }

    private static String label(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private void series(StringBuilder text, String what, String help, ToLongFunction<ConnectorStatus> value) {
        String name = "sluice_connect_" + what;
        text.append("# HELP %s %s\n# TYPE %s %s\n"
                .formatted(name, help, name, what.endsWith("_total") ? "counter" : "gauge"));
        statuses.forEach(status ->
                text.append("%s{connector=\"%s\"} %s\n".formatted(name, status.name(), value.applyAsLong(status))));
    }
}
