package io.sluice.protocols.kafka.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** Seeded scripts get from a tenant of the default plan what they get from Kafka. */
@Timeout(900)
@ExtendWith(SharedNodes.class)
final class SameAsKafkaIT {
    private static final Path TRANSCRIPTS = Path.of("target", "kafka-scripts");

    /** Kafka's line, and Sluice's. The manual lists these differences. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            "segment.bytes=100: InvalidConfigurationException", "segment.bytes=100: done",
            "message.format.version=2.8: InvalidConfigurationException", "message.format.version=2.8: done",
            "delete a b: UnknownTopicOrPartitionException", "delete a b: InvalidTopicException",
            "grow a b: UnknownTopicOrPartitionException", "grow a b: InvalidTopicException",
            "set to null: InvalidRequestException", "set to null: InvalidConfigurationException");

    private final ExecutorService threads = Executors.newFixedThreadPool(24);
    /** In pairs, with Kafka's first. */
    private final List<Run> runs = new ArrayList<>();

    private ScriptedBroker theirs;
    private ScriptedBroker ours;

    private record Run(String name, BrokerScript script, List<String> notes, List<Throwable> failures) {}

    private interface Maker {
        BrokerScript make(ScriptedBroker broker, String name, List<String> notes);
    }

    @AfterEach
    void close() throws IOException {
        threads.shutdownNow();
        Stream.of(theirs, ours).filter(Objects::nonNull).forEach(ScriptedBroker::close);
        for (Run run : runs) {
            Files.write(Files.createDirectories(TRANSCRIPTS).resolve(run.name), run.notes);
        }
    }

    @Test
    void clientsSeeTheSameThroughMistakesCrashesAndARestart(Account account, @TempDir Path folder) throws Exception {
        assumeTrue(Files.isDirectory(HomeKafka.JARS), "not tested: build/tools.sh has not installed Kafka");
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/kafka", "{}");
        try (HomeKafka kafka = new HomeKafka(folder)) {
            theirs = ScriptedBroker.of(kafka);
            ours = ScriptedBroker.of(account);
            add("mistakes", MistakesScript::new);
            add("remade", RemadeTopicScript::new);
            long first = Long.getLong("sluice.test.seed", 1);
            LongStream.range(first, first + Integer.getInteger("sluice.test.seeds", 1))
                    .forEach(this::addSeed);
            runAll(BrokerScript::beforeRestart);
            kafka.restart();
            account.kill(0);
            account.restore();
            runAll(BrokerScript::afterRestart);
            for (Run run : runs) {
                run.script.close();
            }
        }
        assertAll(IntStream.range(0, runs.size() / 2)
                .mapToObj(i -> () -> compare(runs.get(2 * i), runs.get(2 * i + 1))));
    }

    private void addSeed(long seed) {
        add("partitions-" + seed, (broker, name, notes) -> new PartitionScript(broker, name, new Random(seed), notes));
        add(
                "transactions-" + seed,
                (broker, name, notes) -> new TransactionScript(broker, name, new Random(seed), notes));
        for (MembersScript.Style style : MembersScript.Style.values()) {
            for (MembersScript.Mishap mishap : MembersScript.Mishap.values()) {
                add(
                        style + "-" + mishap + "-" + seed,
                        (broker, name, notes) ->
                                new MembersScript(broker, name, new Random(name.hashCode()), notes, style, mishap));
            }
        }
    }

    private void add(String name, Maker maker) {
        for (ScriptedBroker broker : List.of(theirs, ours)) {
            List<String> notes = new ArrayList<>();
            runs.add(new Run(
                    name + (broker.equals(ours) ? ".sluice" : ".kafka"),
                    maker.make(broker, name, notes),
                    notes,
                    new ArrayList<>()));
        }
    }

    /** Side by side, so that their timeouts pass together. A script that fails does not stop the others. */
    private void runAll(ThrowingConsumer<BrokerScript> part) throws InterruptedException {
        theirs.awaitCoordinator(Duration.ofMinutes(4));
        ours.awaitCoordinator(Duration.ofMinutes(1));
        threads.invokeAll(runs.stream()
                .filter(run -> run.failures.isEmpty())
                .map(run -> Executors.callable(() -> {
                    try {
                        part.accept(run.script);
                    } catch (Throwable e) {
                        run.failures.add(e);
                        run.notes.add("failed: " + e);
                    }
                }))
                .toList());
    }

    private static void compare(Run expected, Run actual) {
        assertThat(expected.failures).as(expected.name).isEmpty();
        assertThat(actual.failures).as(actual.name).isEmpty();
        for (int i = 0; i < Math.min(expected.notes.size(), actual.notes.size()); i++) {
            String line = expected.notes.get(i);
            assertThat(actual.notes.get(i))
                    .as("line %d of %s", i + 1, TRANSCRIPTS.resolve(actual.name))
                    .isEqualTo(DIFFERENCES.getOrDefault(line, line));
        }
        assertThat(actual.notes).as(actual.name).isNotEmpty().hasSameSizeAs(expected.notes);
    }
}
