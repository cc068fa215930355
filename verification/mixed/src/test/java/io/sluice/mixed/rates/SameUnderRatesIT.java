package io.sluice.mixed.rates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.rates.Script.Means;
import io.sluice.mixed.run.Nodes;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A seeded script gives the same deliveries, failure counts and dead letters with tight rates as without, only later.
 * It runs in each protocol and in each of our clients. Most of its time is waiting, so several run side by side.
 */
final class SameUnderRatesIT {
    private static final int GROUP_COUNT = 4;

    private final long seed = Long.getLong("sluice.test.seed", 1);
    private final List<ScriptRun> runs = new ArrayList<>();
    private final List<Executable> checks = new ArrayList<>();
    private final List<List<String>> missingCommands = new ArrayList<>();

    static Stream<List<String>> groups() {
        List<String> names = Stream.concat(
                        Stream.of(Protocol.values()).map(Protocol::name), Stream.of("VERTX", "NODE", "PYTHON"))
                .toList();
        return IntStream.range(0, GROUP_COUNT)
                .mapToObj(group -> names.stream()
                        .filter(name -> names.indexOf(name) % GROUP_COUNT == group)
                        .toList());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("groups")
    void ratesChangeOnlyTheTime(List<String> names, @TempDir Path folder) throws Exception {
        Vertx vertx = Vertx.vertx();
        try (Nodes nodes = new Nodes(1, folder)) {
            try {
                for (String name : names) {
                    addClient(nodes, vertx, name);
                }
                runs.forEach(ScriptRun::start);
                runs.forEach(ScriptRun::awaitEnd);
            } finally {
                runs.forEach(ScriptRun::stop);
                for (ScriptRun run : runs) {
                    run.close();
                }
            }
            nodes.check();
        } finally {
            vertx.close().await();
        }
        assertAll("-Dsluice.test.seed=" + seed, checks);
        assumeTrue(missingCommands.isEmpty(), "not tested: this machine cannot run " + missingCommands);
    }

    private void addClient(Nodes nodes, Vertx vertx, String name) throws Exception {
        switch (name) {
            case "VERTX" -> add(nodes, name, Means.ALL, () -> (door, id) -> new VertxWorker(vertx, door));
            case "NODE" -> addDriven(nodes, name, DrivenWorkers.NODE);
            case "PYTHON" -> addDriven(nodes, name, DrivenWorkers.PYTHON);
            default -> {
                Protocol protocol = Protocol.valueOf(name);
                add(nodes, name, meansOf(protocol), () -> protocol::connect);
            }
        }
    }

    private static Means meansOf(Protocol protocol) {
        return switch (protocol) {
            case BINARY, NAMED, JSON, AMQP_091, AMQP_10, EVENT_BUS -> Means.ALL;
            case MQTT -> Means.NO_NACK;
            case HTTP, SQS -> Means.LEASES;
            case KAFKA, KAFKA_MEMBER, ROCKETMQ -> Means.OFFSETS;
            case PULSAR -> Means.STREAMS;
        };
    }

    private void addDriven(Nodes nodes, String name, List<String> command) throws Exception {
        if (DrivenWorkers.runs(command)) {
            add(nodes, name, Means.ALL, () -> new DrivenWorkers(command));
        } else {
            missingCommands.add(command);
        }
    }

    private void add(Nodes nodes, String name, Means means, Supplier<Workforce> workers) throws Exception {
        String tenant = name.toLowerCase(Locale.ROOT).replace('_', '-');
        ScriptRun free = new ScriptRun(nodes, tenant + "-free", seed, means, workers.get());
        ScriptRun throttled = new ScriptRun(nodes, tenant + "-throttled", seed, means, workers.get());
        runs.addAll(List.of(free, throttled));
        free.prepare(false);
        throttled.prepare(true);
        checks.add(() -> {
            // The script is the judge of the first run, so that both cannot be wrong alike.
            assertThat(free.history).as(name).containsExactlyInAnyOrderElementsOf(free.script.history());
            assertThat(throttled.history).as(name + " with rates").containsExactlyInAnyOrderElementsOf(free.history);
            assertThat(throttled.seconds()).as(name + ": the rates apply").isGreaterThan(3L * Script.TIMEOUT_S);
        });
    }
}
