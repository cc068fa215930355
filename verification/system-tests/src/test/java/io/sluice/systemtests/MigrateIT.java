package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.assertHolds;
import static io.sluice.systemtests.Answers.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.JvmOptions;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.systemtests.NodeProcess.Ended;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes of format 0 are filled by {@code format0/FillOldNodes.java}, migrated, and compared with today's. */
@Timeout(300)
class MigrateIT {
    private static final String MIGRATION_HEAP = "64m";

    /** Twice that heap. */
    private static final int LARGE_COUNT = 650;

    @TempDir
    static Path classes;

    private static OldRelease release;

    @TempDir
    Path dir;

    private Path old;
    private Path fresh;

    @BeforeAll
    @Timeout(900)
    static void compile() throws Exception {
        release = OldRelease.ofFormat(0);
        OldRelease.compile(
                Path.of("src/test/resources/format0/FillOldNodes.java"), release.clientClassPath(), "", classes);
    }

    @BeforeEach
    void nameTheFolders() {
        old = dir.resolve("old");
        fresh = dir.resolve("new");
    }

    @Test
    void everythingOfAKilledNodeArrivesThoughItIsLargerThanTheHeap() throws Exception {
        Process nodes = fill(1, LARGE_COUNT, "kill");
        try {
            assertRefused(migrateHere(old), "a node runs on");
        } finally {
            end(nodes);
        }
        List<String> before = listing(old);
        assertThat(before).anyMatch(file -> file.contains("snapshot_"));

        interruptAMigration();
        assertRefused(NodeProcess.up(fresh), "belongs to an unfinished restore or migration");
        assertRefused(migrateHere(old), "was interrupted");
        fresh = dir.resolve("again");
        assertThat(migrate(old).out()).contains("Migrated 2 tenants", "./sluice up --data " + fresh);
        assertRefused(migrateHere(old), "is not empty");

        assertThat(listing(old)).isEqualTo(before);
        assertThat(fresh.resolve("admin.token")).hasSameTextualContentAs(old.resolve("admin.token"));
        try (LocalCluster today = TestCluster.start(1, fresh)) {
            compare(today.node(0), LARGE_COUNT);
        }
    }

    @Test
    void aStoppedClusterArrivesFromItsNewestReplicasAndSurvivesTheLossOfANode() throws Exception {
        end(fill(3, 3, "stop"));

        assertRefused(migrateHere(old.resolve("n1")), "no majority: give the directories of all nodes");
        assertThat(fresh).isEmptyDirectory();
        assertThat(migrateHere(old).out()).contains("a data directory for each node: n1, n2, n3");

        try (LocalCluster today = TestCluster.start(3, fresh, TestCluster.LEADERS_STAY)) {
            today.kill(2);
            for (String group : List.of("orders", "files")) {
                Eventually.holds(
                        () -> new TestCluster(today).leaderOf(0, "acme", group) != 2,
                        () -> group + " has no new leader");
            }
            compare(today.node(0), 3);
            today.nodes().forEach(LocalNode::kill);
        }
    }

    @Test
    void aPendingMoveIsRefusedWithItsRemedy() throws Exception {
        end(fill(1, 3, "move"));

        assertRefused(migrateHere(old), "of tenant acme): start the older release, wait until that is finished");
        assertThat(fresh).isEmptyDirectory();
    }

    private Process fill(int nodeCount, int largeCount, String ending) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dnode.jvmFlags=" + String.join(" ", JvmOptions.forNodes(1)),
                        "-Dsluice.node.classpath=" + release.nodeClassPath(),
                        "-cp",
                        classes + File.pathSeparator + release.clientClassPath(),
                        "FillOldNodes",
                        old.toString(),
                        dir.resolve("seen.json").toString(),
                        String.valueOf(nodeCount),
                        String.valueOf(largeCount),
                        ending)
                .redirectErrorStream(true)
                .start();
        List<String> said = new ArrayList<>();
        boolean filled = process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> said.add(line) && line.equals("filled"));
        assertThat(filled).as(String.join("\n", said)).isTrue();
        return process;
    }

    private static void end(Process nodes) throws Exception {
        nodes.getOutputStream().close();
        String said = new String(nodes.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(nodes.waitFor()).as(said).isZero();
    }

    private ProcessBuilder migration(Path from) {
        List<String> command = NodeProcess.jvm(MIGRATION_HEAP);
        command.addAll(List.of("io.sluice.app.Main", "migrate", from.toString(), fresh.toString()));
        command.add("--release=" + release.folder());
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    /** Saves a JVM where the heap does not matter. */
    private Ended migrateHere(Path from) throws Exception {
        return NodeProcess.run("migrate", from.toString(), fresh.toString(), "--release=" + release.folder());
    }

    private Ended migrate(Path from) throws Exception {
        Process process = migration(from).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), said, said);
    }

    private void interruptAMigration() throws Exception {
        Process process = migration(old).start();
        assertThat(process.inputReader(StandardCharsets.UTF_8).lines().anyMatch(line -> line.startsWith("importing")))
                .isTrue();
        process.destroyForcibly().waitFor();
    }

    private static void assertRefused(Ended ended, String why) {
        assertThat(ended.err()).contains(why);
        assertThat(ended.exitCode()).isEqualTo(1);
    }

    private static List<String> listing(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.sorted()
                    .map(file -> file + " " + file.toFile().length() + " "
                            + file.toFile().lastModified())
                    .toList();
        }
    }

    private void compare(LocalNode node, int largeCount) throws Exception {
        JsonObject seen = new JsonObject(Files.readString(dir.resolve("seen.json")));
        // Today's nodes listen on other ports.
        seen.getJsonObject("/v1/tenants/acme").remove("endpoints");
        seen.getJsonObject("/v1/tenants/idle").remove("endpoints");
        // The newest records come first, and today's log goes on after the old one.
        JsonObject audit = (JsonObject) seen.remove("/v1/audit");
        long newest = audit.getJsonArray("audit").getJsonObject(0).getLong("sequence");
        seen.put("/v1/audit?before=" + (newest + 1), audit);
        for (String path : seen.fieldNames()) {
            if (path.startsWith("/v1/")) {
                assertHolds(path, get(node, path), seen.getValue(path));
            }
        }
        assertThat(node.admin("GET", "/v1/plans", "")).doesNotContain("operations");
        ClientOptions options = ClientOptions.builder()
                .seeds(node.tcp())
                .tenant("acme")
                .key(seen.getString("key"))
                .connectTimeoutMs(TestCluster.CONNECT_TIMEOUT_MS)
                .build();
        try (SluiceClient client = Eventually.succeeds(() -> SluiceClient.connect(options));
                Publisher billing = client.publisher("orders", PublisherOptions.DEFAULT.withProducerName("billing"))) {
            assertThat(billing.publish("new", Message.of("today"))
                            .get(60, TimeUnit.SECONDS)
                            .sequence())
                    .isEqualTo(seen.getLong("lastSequence") + 1);
            compareOrders(client, seen.getJsonObject("timestamps"));
            compareOthers(client, largeCount);
        }
        for (String queue : List.of("orders/new", "orders/later")) {
            JsonObject figures = get(node, TestNode.path("acme", queue));
            assertThat(figures.getLong("delayed")).as(queue).isEqualTo(1);
        }
    }

    private static void compareOrders(SluiceClient client, JsonObject timestamps) throws Exception {
        try (Inbox orders = Inbox.of(client, "orders/new");
                Inbox dead = Inbox.of(client, "orders/dead")) {
            for (int i = 3; i < 10; i++) {
                Delivery order = orders.next();
                assertThat(Inbox.text(order)).isEqualTo("order " + i);
                assertThat(order.headers()).containsEntry("n", String.valueOf(i));
                assertThat(order.deliveryCount()).isEqualTo(i < 5 ? 2 : 1);
                if (i < 5) {
                    assertThat(order.timestampMs()).isEqualTo(timestamps.getLong("order " + i));
                }
            }
            Delivery compressed = orders.next();
            assertThat(compressed.isCompressed()).isTrue();
            assertThat(Inbox.text(compressed)).isEqualTo("compressed ".repeat(500));
            assertThat(orders.take(1)).containsExactly("today");
            Delivery letter = dead.next();
            assertThat(letter.timestampMs()).isEqualTo(timestamps.getLong("order 1"));
            assertThat(Objects.requireNonNull(letter.deadLetter()).queue()).endsWith("new");
        }
    }

    private static void compareOthers(SluiceClient client, int largeCount) throws Exception {
        try (Inbox keyed = Inbox.of(client, "orders/keyed");
                Inbox small = Inbox.of(client, "orders/small");
                Inbox large = Inbox.of(client, "files/large")) {
            List<String> all = keyed.take(10);
            for (int key = 0; key < 2; key++) {
                assertThat(all)
                        .containsSubsequence(IntStream.iterate(key, i -> i < 10, i -> i + 2)
                                .mapToObj(i -> "keyed " + i)
                                .toList());
            }
            assertThat(small.take(2)).containsExactly("small 8", "small 9");
            byte[] expected = new byte[200_000];
            for (int i = 0; i < largeCount; i++) {
                new Random(i).nextBytes(expected);
                Delivery delivery = large.next();
                assertThat(delivery.body()).isEqualTo(expected);
                delivery.ack();
            }
        }
    }
}
