package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.systemtests.QueueScript.KeyHistory;
import io.sluice.systemtests.QueueScript.Kind;
import io.sluice.systemtests.ScriptRun.Stage;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded scripts give each key the same deliveries, failure counts and dead letters in a queue with partitions as in a
 * plain one. The scripts of a seed run side by side, on both queues and with the clients of all languages.
 *
 * <p>It runs alone. On overloaded cores, elections delay resumes until the next cut hits them, and the scripts assume
 * that no cut does.
 */
@Tag("alone")
@VertxTest
class SameAsPlainIT {
    private static final int PARTITION_COUNT = 4;
    /** Null stands for Java. */
    private static final List<@Nullable Language> LANGUAGES = Arrays.asList(null, Language.NODE, Language.PYTHON);

    private static TestCluster cluster;

    /** Each crash costs one grace, and each reconnect must fit into one. So one node has a short grace for crashes. */
    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        LocalCluster.Spec spec = EmbeddedNodes.small(
                TestCluster.SIZE, data, "--log-shards=3", "--groups-gateway-lost-ms=30s", TestCluster.LEADERS_STAY);
        cluster = new TestCluster(LocalCluster.start(spec, Duration.ofSeconds(120), (node, logFile) -> {
            String grace = node.data().endsWith("n" + (ScriptRun.CRASH_NODE + 1)) ? "1s" : "30s";
            return EmbeddedNodes.LAUNCHER.launch(
                    node.withFlags(List.of("--gateway-resume-grace-ms=" + grace)), logFile);
        }));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> cutsAndCrashesGiveEachKeyTheSameHistory(Vertx vertx) {
        return play(vertx, Kind.CUTS, Kind.CUTS_AND_RETURNS, Kind.CUTS_WITHOUT_ORDER, Kind.CRASHES, Kind.POISON);
    }

    /** Apart from the other scripts, whose load could make a message time out. */
    @TestFactory
    Stream<DynamicTest> timeoutsGiveEachKeyTheSameHistory(Vertx vertx) {
        return play(vertx, Kind.TIMEOUTS, Kind.HANG);
    }

    @TestFactory
    Stream<DynamicTest> restartOfANodeGivesEachKeyTheSameHistory(Vertx vertx) {
        return play(vertx, Kind.RESTART, Kind.RESTART_AND_RETURNS);
    }

    private Stream<DynamicTest> play(Vertx vertx, Kind... kinds) {
        long first = Long.getLong("sluice.test.seed", 1);
        long end = first + Integer.getInteger("sluice.test.seeds", 1);
        return LongStream.range(first, end).boxed().flatMap(seed -> {
            List<QueueScript> scripts =
                    Stream.of(kinds).map(kind -> new QueueScript(kind, seed)).toList();
            try {
                return play(vertx, scripts, "t" + kinds[0].ordinal() + "-" + seed, Math.floorMod(seed, 2)).stream();
            } catch (Exception e) {
                throw new AssertionError(scripts + " could not be played", e);
            }
        });
    }

    private List<DynamicTest> play(Vertx vertx, List<QueueScript> scripts, String tenant, int firstNode)
            throws Exception {
        String key = onboard(tenant, scripts);
        List<DynamicTest> tests = new ArrayList<>();
        List<DrivenClients> drivers = new ArrayList<>();
        List<ScriptRun> runs = new ArrayList<>();
        try (SluiceClient observer = cluster.connect(ScriptRun.CRASH_NODE, tenant, key)) {
            Stage stage = new Stage(
                    vertx, cluster, tenant, observer, firstNode, new CompletableFuture<>(), new CompletableFuture<>());
            for (Language language : LANGUAGES) {
                if (language != null && !language.isInstalled()) {
                    tests.add(dynamicTest(language.name(), language::assumeInstalled));
                    continue;
                }
                DrivenClients clients = new DrivenClients(language, tenant, key);
                drivers.add(clients);
                for (QueueScript script : scripts) {
                    ScriptRun plain = new ScriptRun(stage, clients, script, group(script, language, false));
                    ScriptRun divided = new ScriptRun(stage, clients, script, group(script, language, true));
                    runs.addAll(List.of(plain, divided));
                    tests.add(dynamicTest(nameOf(language) + ": " + script, () -> compare(script, plain, divided)));
                }
            }
            playSideBySide(runs, stage, scripts.stream().anyMatch(script -> script.kind == Kind.RESTART));
        } finally {
            drivers.forEach(DrivenClients::close);
            runs.forEach(ScriptRun::closeRelays);
        }
        return tests;
    }

    private void playSideBySide(List<ScriptRun> runs, Stage stage, boolean restarts) throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (ScriptRun run : runs) {
            Thread thread = new Thread(run::play, "script");
            threads.add(thread);
            thread.start();
            // On a busy machine, first connections time out if all come at once.
            run.awaitsBegin.join();
        }
        stage.begun().complete(null);
        if (restarts) {
            runs.forEach(run -> run.awaitsRestart.join());
            assertThat(cluster.local().stop(stage.firstNode())).as("exit code").isZero();
            cluster.heal();
            stage.restarted().complete(null);
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Returns the key of a new tenant, which has a group for each run. */
    private String onboard(String tenant, List<QueueScript> scripts) throws IOException {
        String key = cluster.onboard(0, tenant);
        JsonArray groups = new JsonArray();
        for (QueueScript script : scripts) {
            for (Language language : LANGUAGES) {
                groups.add(definition(script, group(script, language, false), 1));
                groups.add(definition(script, group(script, language, true), PARTITION_COUNT));
            }
        }
        cluster.admin(
                0,
                "PUT",
                "/v1/tenants/" + tenant,
                JsonObject.of("groups", groups).encode());
        cluster.local().nodes().forEach(node -> TestNode.awaitInForce(node, tenant));
        return key;
    }

    private static JsonObject definition(QueueScript script, String group, int partitionCount) {
        JsonObject dead = JsonObject.of("name", script.deadLetterQueue(), "partitions", partitionCount);
        JsonObject jobs = script.queueOptions().put("name", "jobs").put("partitions", partitionCount);
        return JsonObject.of("name", group, "queues", JsonArray.of(dead, jobs));
    }

    private static String group(QueueScript script, @Nullable Language language, boolean divided) {
        return nameOf(language) + "-" + script.kind.ordinal() + (divided ? "-partitions" : "-plain");
    }

    private static String nameOf(@Nullable Language language) {
        return language == null ? "java" : language.name().toLowerCase(Locale.ROOT);
    }

    /** The plain queue is held against the script, so that both cannot be wrong alike. */
    private static void compare(QueueScript script, ScriptRun plain, ScriptRun divided) {
        assertSame("the plain queue", plain, script.expected());
        assertSame("the queue with partitions", divided, plain.history);
    }

    private static void assertSame(String queue, ScriptRun run, KeyHistory expected) {
        List<String> findings = new ArrayList<>(run.problems);
        Set<String> names = new TreeSet<>(expected.lists().keySet());
        names.addAll(run.history.lists().keySet());
        for (String name : names) {
            List<String> wanted = expected.lists().getOrDefault(name, List.of());
            List<String> seen = run.history.lists().getOrDefault(name, List.of());
            if (!seen.equals(wanted)) {
                findings.add(name + " are " + seen + ", not " + wanted);
            }
        }
        if (!findings.isEmpty()) {
            throw new AssertionError(
                    "in " + queue + ":\n" + String.join("\n", findings) + "\nevents:\n" + String.join("\n", run.trace));
        }
    }
}
