package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a platform team does in a month, through the command line. One node loses its disk, and three take over. */
@Timeout(900)
class PlatformMonthIT {
    private static final int TENANTS = 200;
    private static final String QUEUE = "orders/created";
    private static final String BUSY = "t0";
    private static final String TENANT = """
        ---
        tenant: t%d
        protected: %b
        groups: [{name: orders, queues: [{name: created}], bindings: [{source: amq.fanout, destination: created}]}]
        keys: [{name: app, permissions: ["publish:*/*", "consume:*/*"]}]
        """;

    private final Map<String, String> keys = new TreeMap<>();
    private final Map<String, List<String>> published = new TreeMap<>();
    private final AtomicInteger busyCount = new AtomicInteger();
    private LocalNode node;

    @TempDir
    Path dir;

    @Test
    void everythingSurvivesADeletionAndTheLossOfAllDisks() throws Exception {
        String definitions;
        int confirmedBeforeBackup;
        try (LocalCluster first = TestCluster.start(1, dir.resolve("old"))) {
            node = first.node(0);
            Files.copy(node.data().resolve("cluster.secret"), dir.resolve("vault.secret"));
            run("encryption on");
            onboard();
            publish();
            run("backup " + path("backups"));
            deleteAndUndo();
            definitions = run("export --definitions");
            run("tenant delete t3 --yes");
            confirmedBeforeBackup = backUpUnderLoad();
            first.kill(0);
            first.wipe(0);
        }
        refuseADamagedBackup();
        NodeProcess.Ended restored = restore();
        assertThat(restored.exitCode()).as(restored.err()).isZero();
        try (TestCluster second = TestCluster.start(dir.resolve("new"), TestCluster.LEADERS_STAY)) {
            node = second.node(0);
            undeleteAfterRestore(second);
            assertThat(read("export --definitions")).isEqualTo(definitions);
            assertThat(read("tenant receipts")).contains("t1", "requested");
            int busyRestored = compareBill();
            assertThat(busyRestored).isBetween(confirmedBeforeBackup, busyCount.get());
            published.put(BUSY, bodies(BUSY, busyRestored));
            published.put("copy", published.get("t2"));
            compareMessages();
        }
    }

    private void onboard() throws Exception {
        Path folder = Files.createDirectory(dir.resolve("tenants"));
        for (int i = 0; i < TENANTS; i++) {
            Files.writeString(folder.resolve(i + ".yaml"), TENANT.formatted(i, i == 0));
        }
        Path wrong = Files.writeString(folder.resolve("wrong.yaml"), "tenant: t1x\nwieght: 2");
        assertThat(refusal("apply -f " + path("tenants"))).contains("wrong.yaml", "wieght");
        assertThat(node.admin("GET", "/v1/tenants", "")).doesNotContain(BUSY);
        Files.delete(wrong);
        for (String line : run("apply --json -f " + path("tenants")).lines().toList()) {
            JsonObject step = new JsonObject(line);
            step.getJsonArray("keys")
                    .forEach(key -> keys.put(step.getString("tenant"), ((JsonObject) key).getString("key")));
        }
        assertThat(keys).hasSize(TENANTS);
    }

    private void publish() throws Exception {
        for (int i = 1; i < TENANTS; i++) {
            String tenant = "t" + i;
            published.put(tenant, bodies(tenant, 2 + i % 17));
            try (SluiceClient client = connect(tenant);
                    Publisher orders = client.publisher("orders")) {
                CompletableFuture.allOf(published.get(tenant).stream()
                                .map(body -> orders.publish("created", Message.of(body)))
                                .toArray(CompletableFuture<?>[]::new))
                        .get(90, TimeUnit.SECONDS);
            }
        }
        try (SluiceClient client = connect("t4");
                Inbox inbox = Inbox.of(client, QUEUE)) {
            assertThat(inbox.take(published.get("t4").size())).isEqualTo(published.get("t4"));
            Eventually.holds(
                    () -> TestNode.held(new JsonObject(node.admin("GET", TestNode.path("t4", QUEUE), ""))) == 0,
                    () -> "the acks do not arrive");
        }
    }

    private void deleteAndUndo() throws Exception {
        assertThat(refusal("tenant delete " + BUSY + " --yes")).contains("protected");
        run("tenant delete t1 --yes");
        node.admin("PUT", "/v1/tenants/t1", "{}");
        assertThat(refusal("tenant undelete t1")).contains("--as");
        run("tenant delete t1 --purge --yes");
        run("tenant undelete t1");
        run("tenant export t2 --file " + path("t2.tenant"));
        run("tenant import --as copy --file " + path("t2.tenant"));
        keys.put("copy", keys.get("t2"));
    }

    /** Returns how many messages were confirmed before the backup began. */
    private int backUpUnderLoad() throws Exception {
        FutureTask<String> backup = new FutureTask<>(() -> run("backup --keep 1 " + path("backups")));
        int before = 20;
        try (SluiceClient client = connect(BUSY);
                Publisher orders = client.publisher("orders")) {
            while (!backup.isDone()) {
                orders.publish("created", Message.of(BUSY + " order " + busyCount.get()))
                        .get(90, TimeUnit.SECONDS);
                if (busyCount.incrementAndGet() == before) {
                    new Thread(backup, "backup").start();
                }
            }
        }
        backup.get();
        return before;
    }

    private NodeProcess.Ended restore() throws Exception {
        return NodeProcess.run(
                "restore", dir + "/backups", dir + "/new", "--secret", dir + "/vault.secret", "--nodes", "n1,n2,n3");
    }

    private void refuseADamagedBackup() throws Exception {
        Path largest;
        try (Stream<Path> files = Files.walk(dir.resolve("backups"))) {
            largest = files.filter(Files::isRegularFile)
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(largest);
        bytes[bytes.length / 2] ^= 1;
        Files.write(largest, bytes);
        NodeProcess.Ended refused = restore();
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains(largest.getFileName().toString());
        assertThat(dir.resolve("new")).doesNotExist();
        bytes[bytes.length / 2] ^= 1;
        Files.write(largest, bytes);
    }

    /** An attempt that a change of leader cut off may have succeeded. */
    private void undeleteAfterRestore(TestCluster cluster) {
        Eventually.holds(
                () -> {
                    Cli.Ended ended = attempt("tenant undelete t3");
                    return ended.exitCode() == 0 || attempt("tenant get t3").exitCode() == 0;
                },
                () -> "t3 does not return");
        cluster.awaitAnswer(0, TestNode.path("t3", QUEUE));
    }

    /** Returns what the busy tenant is billed for. */
    private int compareBill() {
        String bill = read("usage --from " + LocalDate.now(ZoneOffset.UTC).minusDays(1) + " --csv");
        List<List<String>> rows = bill.lines()
                .map(line -> List.of(line.replaceAll("[\"']", "").split(",")))
                .toList();
        List<String> head = rows.get(0);
        Map<String, Integer> billed = new TreeMap<>();
        int acked = 0;
        for (List<String> row : rows.subList(1, rows.size())) {
            billed.merge(
                    row.get(head.indexOf("tenant")), Integer.valueOf(row.get(head.indexOf("published"))), Integer::sum);
            acked += Integer.parseInt(row.get(head.indexOf("acked")));
        }
        published.forEach((tenant, bodies) -> assertThat(billed).containsEntry(tenant, bodies.size()));
        assertThat(billed.getOrDefault("copy", 0)).isZero();
        assertThat(acked).isEqualTo(published.get("t4").size());
        return billed.get(BUSY);
    }

    /** The depth shows a doubled message, and a new one ends each queue. */
    private void compareMessages() {
        keys.keySet().parallelStream().forEach(tenant -> {
            List<String> expected = new ArrayList<>(tenant.equals("t4") ? List.of() : published.get(tenant));
            assertThat(Eventually.succeeds(
                            () -> TestNode.held(new JsonObject(node.admin("GET", TestNode.path(tenant, QUEUE), "")))))
                    .as(tenant)
                    .isEqualTo(expected.size());
            expected.add("end");
            Set<String> found = new LinkedHashSet<>();
            Eventually.holds(() -> drain(tenant, found), () -> tenant + " has only " + found);
            assertThat(found).as(tenant).containsExactlyInAnyOrderElementsOf(expected);
        });
    }

    /** False if the young cluster was unavailable. */
    private boolean drain(String tenant, Set<String> found) throws Exception {
        try (SluiceClient client = connect(tenant);
                Publisher orders = client.publisher("orders");
                Inbox inbox = Inbox.of(client, QUEUE)) {
            orders.publish("created", Message.of("end")).get(90, TimeUnit.SECONDS);
            while (!found.contains("end")) {
                found.addAll(inbox.take(1));
            }
            return true;
        } catch (SluiceException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            return false;
        }
    }

    private static List<String> bodies(String tenant, int count) {
        return IntStream.range(0, count).mapToObj(i -> tenant + " order " + i).toList();
    }

    private SluiceClient connect(String tenant) {
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(node.tcp())
                .tenant(tenant)
                .key(keys.get(tenant))
                .connectTimeoutMs(TestCluster.CONNECT_TIMEOUT_MS)
                .build());
    }

    private String path(String name) {
        return "'" + dir.resolve(name) + "'";
    }

    private Cli.Ended attempt(String words) throws Exception {
        return new Cli(dir, node, "", "").call(words);
    }

    private String run(String words) throws Exception {
        Cli.Ended ended = attempt(words);
        assertThat(ended.exitCode()).as("%s: %s", words, ended.err()).isZero();
        return ended.out();
    }

    private String refusal(String words) throws Exception {
        Cli.Ended ended = attempt(words);
        assertThat(ended.exitCode()).as(words).isOne();
        return ended.err();
    }

    /** Repeats a command that only reads, since leaders of a young cluster change. */
    private String read(String words) {
        return Eventually.succeeds(() -> run(words));
    }
}
