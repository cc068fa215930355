package io.sluice.rocketmqtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.testkit.SluiceExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.rocketmq.remoting.RPCHook;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Seeded scripts get from a tenant of the default plan what they get from RocketMQ. */
@Timeout(600)
final class SameAsRocketMqIT {
    @RegisterExtension
    static final SluiceExtension NODE = SluiceExtension.nodes(1, spec -> spec.withFlags(List.of("--rocketmq-port=0")));

    private static final Path TRANSCRIPTS = Path.of("target", "rocketmq-scripts");

    private static final List<Difference> DIFFERENCES = List.of(
            new Difference("a new group on an empty queue", "-1", "0", "it must not skip the first message"),
            new Difference("a delay level can be recalled", "false", "true", "levels and timers are one mechanism"),
            new Difference("a timer of four days", "error 13", "SEND_OK", "timers may be longer"),
            new Difference("a timer of ten years", "error 13", "SEND_OK", "timers may be longer"),
            new Difference("checked messages keep their flags", "false", "true", "RocketMQ loses them"),
            new Difference("the filter amount BETWEEN 6 AND 2", "error 23", "accepted", "it is a JMS selector"),
            new Difference("the filter region > 'eu'", "error 23", "accepted", "it is a JMS selector"),
            new Difference("matches of price < 3", "0", "1", "a decimal compares with a whole number"),
            new Difference("the end of a missing queue", "0", "error -1", "a mistake gets an error"),
            new Difference("a recall of an unknown message", "ABC123", "error 604", "a recall tells its outcome"),
            new Difference("a body of 2 MB", "SEND_OK", "error 13", "the plan's messageBytes applies"));

    private final Map<String, Function<ScriptClients, BrokerScript>> scripts = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(28);

    /** A deliberate difference in the line that begins with {@code what}. The manual lists them. */
    private record Difference(String what, String rocketMq, String sluice, String reason) {}

    @AfterEach
    void stopScripts() {
        threads.shutdownNow();
    }

    @Test
    void clientsSeeTheSameMessagesOffsetsAndErrors(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isDirectory(HomeRocketMq.JARS), "not tested: build/tools.sh has not installed RocketMQ");
        scripts.put("mistakes", MistakesScript::new);
        long first = Long.getLong("sluice.test.seed", 1);
        LongStream.range(first, first + Integer.getInteger("sluice.test.seeds", 1))
                .forEach(this::addSeed);
        try (HomeRocketMq peer = new HomeRocketMq(directory)) {
            RocketAccess access = RocketAccess.make(NODE.cluster(), "scripts");
            RPCHook signer = access.hook();
            // A starting RocketMQ takes all cores, and a consumer waits only 5 s before it sends a retry twice.
            String peerAddress = peer.awaitAddress();
            // Sluice creates a topic when a client asks for its route.
            Map<String, Future<List<String>>> ours =
                    playAll(new ScriptedBroker("sluice", access.address(), signer, (topic, queueCount) -> {}));
            Map<String, Future<List<String>>> theirs =
                    playAll(new ScriptedBroker("rocketmq", peerAddress, signer, peer::createTopic));

            assertAll(scripts.keySet().stream()
                    .map(name -> () ->
                            compare(name, theirs.get(name).get(), ours.get(name).get())));
        }
    }

    private void addSeed(long seed) {
        scripts.put("log-" + seed, clients -> new LogScript(clients, new Random(seed)));
        scripts.put("sql-" + seed, clients -> new SqlScript(clients, new Random(seed)));
        scripts.put("retries-" + seed, clients -> new RetryScript(clients, new Random(seed), false));
        scripts.put("ordered-" + seed, clients -> new RetryScript(clients, new Random(seed), true));
        scripts.put("timers-" + seed, clients -> new TimerScript(clients, new Random(seed)));
        scripts.put("transactions-" + seed, clients -> new TransactionScript(clients, new Random(seed)));
    }

    /** Side by side, so that their delays pass together. */
    private Map<String, Future<List<String>>> playAll(ScriptedBroker broker) {
        Map<String, Future<List<String>>> transcripts = new HashMap<>();
        scripts.keySet().forEach(name -> transcripts.put(name, threads.submit(() -> play(broker, name))));
        return transcripts;
    }

    private List<String> play(ScriptedBroker broker, String name) throws IOException {
        List<String> notes = new ArrayList<>();
        try (ScriptClients clients = new ScriptClients(broker, name, notes)) {
            scripts.get(name).apply(clients).play();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("The script " + name + " fails on " + broker.name() + ": " + e, e);
        } finally {
            Files.write(Files.createDirectories(TRANSCRIPTS).resolve(name + "." + broker.name()), notes);
        }
        return notes;
    }

    private static void compare(String name, List<String> theirs, List<String> ours) {
        for (int i = 0; i < Math.min(theirs.size(), ours.size()); i++) {
            assertThat(ours.get(i))
                    .as("line %d of %s.sluice", i + 1, TRANSCRIPTS.resolve(name))
                    .isEqualTo(expectedOfSluice(theirs.get(i)));
        }
        assertThat(ours).as(name).isNotEmpty().hasSameSizeAs(theirs);
    }

    private static String expectedOfSluice(String theirs) {
        return DIFFERENCES.stream()
                .filter(difference -> theirs.equals(difference.what + ": " + difference.rocketMq))
                .map(difference -> difference.what + ": " + difference.sluice)
                .findFirst()
                .orElse(theirs);
    }
}
