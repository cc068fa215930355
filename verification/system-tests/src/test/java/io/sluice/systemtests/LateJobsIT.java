package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/** No worker of our clients starts a job that was taken from it. A null language stands for Java. */
@VertxTest
class LateJobsIT {
    private static final int JOB_COUNT = 5;
    private static final int TIMEOUT_MS = 2_000;

    private static TestCluster cluster;

    private final String tenant = "t" + UUID.randomUUID();
    private final List<String> opened = new ArrayList<>();
    private @Nullable DrivenClients clients;
    private int port;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        LocalCluster node = EmbeddedNodes.start(1, data, "--gateway-resume-grace-ms=500ms");
        cluster = new TestCluster(node);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void closeClients() {
        if (clients != null) {
            opened.forEach(id -> clients.tell(id, "close"));
            clients.close();
        }
    }

    /** Fills a queue with the jobs of one key. A second failure of a job would make it a dead letter. */
    private void fill(@Nullable Language language, int timeoutMs) throws Exception {
        if (language != null) {
            language.assumeInstalled();
        }
        String key = cluster.onboard(0, tenant);
        JsonObject jobs = JsonObject.of("name", "jobs", "orderByKey", true, "ackTimeoutMs", timeoutMs)
                .mergeIn(JsonObject.of("maxDeliveries", 2, "deadLetterQueue", "dead", "redeliveryDelayMs", 0));
        JsonObject group = JsonObject.of("name", "late", "queues", JsonArray.of(JsonObject.of("name", "dead"), jobs));
        cluster.admin(
                0,
                "PUT",
                "/v1/tenants/" + tenant,
                JsonObject.of("groups", JsonArray.of(group)).encode());
        clients = new DrivenClients(language, tenant, key);
        port = clients.portOf(cluster.node(0));
        Worker publisher = new Worker("publisher", port);
        for (int job = 0; job < JOB_COUNT; job++) {
            clients.tell(publisher.id, "publish", "late/jobs", "k", job);
        }
        await("in", JOB_COUNT);
    }

    private long figure(String name) throws IOException {
        return cluster.queue(0, tenant, "late/jobs").getLong(name);
    }

    private void await(String figure, long value) {
        Eventually.holds(() -> figure(figure) == value, () -> figure + " does not become " + value);
    }

    private void assertAllDoneBy(Worker worker) throws Exception {
        for (int job = 0; job < JOB_COUNT; job++) {
            assertThat(worker.nextJob()).isEqualTo(job);
            worker.decide("ack");
        }
        await("out", JOB_COUNT);
        assertThat(worker.jobs).isEmpty();
        assertThat(cluster.queue(0, tenant, "late/dead").getLong("in")).isZero();
    }

    @ParameterizedTest
    @NullSource
    @EnumSource
    void aJobThatOutlastsSeveralTimeoutsCostsOneRetry(@Nullable Language language) throws Exception {
        fill(language, TIMEOUT_MS);
        Worker worker = new Worker("worker", port);
        assertThat(worker.nextJob()).isZero();
        await("unacked", 0);
        assertThat(worker.jobs.poll(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();
        assertThat(figure("unacked")).as("a busy worker takes no redelivery").isZero();
        worker.decide("ack");
        assertAllDoneBy(worker);
    }

    @ParameterizedTest
    @NullSource
    @EnumSource
    void aHungWorkerLeavesItsKeyToAnother(@Nullable Language language) throws Exception {
        fill(language, TIMEOUT_MS);
        Worker hung = new Worker("worker", port);
        assertThat(hung.nextJob()).isZero();
        assertAllDoneBy(new Worker("worker", port));
        hung.decide("ack");
        assertThat(hung.jobs.poll(500, TimeUnit.MILLISECONDS)).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void aJobThatBlocksTheEventLoopCostsOneRetry(Language language, @TempDir Path dir) throws Exception {
        // After the block, the script's event loop stays slow for a second, which the redelivered job must outlast.
        fill(language, 2 * TIMEOUT_MS);
        Worker worker = new Worker("worker", port);
        assertThat(worker.nextJob()).isZero();
        Path blocker = Files.createFile(dir.resolve("blocker"));
        worker.decide("block " + blocker);
        Eventually.holds(() -> unackedInGateway() == 0, () -> "the blocked worker keeps its jobs");
        Files.delete(blocker);
        assertAllDoneBy(worker);
        assertThat(worker.connectionCount)
                .as("the ack timeout took the jobs, not a disconnect")
                .hasValue(1);
    }

    /** The queue's own figure falls earlier, before the gateway has told the worker that it has lost its jobs. */
    private long unackedInGateway() {
        JsonObject page = TestNode.admin(cluster.node(0), "GET", "/v1/tenants/" + tenant + "/connections", "");
        return page.getJsonArray("connections").stream()
                .flatMap(connection -> ((JsonObject) connection).getJsonArray("consumers").stream())
                .mapToLong(consumer -> ((JsonObject) consumer).getLong("unacked"))
                .sum();
    }

    @ParameterizedTest
    @NullSource
    @EnumSource
    void aDisconnectedWorkerStartsNoPrefetchedJob(@Nullable Language language, Vertx vertx) throws Exception {
        fill(language, 0);
        try (Relay relay = new Relay(vertx, port)) {
            Worker cutOff = new Worker("worker", relay.port());
            assertThat(cutOff.nextJob()).isZero();
            relay.block(true);
            relay.cutAll();
            assertAllDoneBy(new Worker("worker", port));
            cutOff.decide("forget");
            assertThat(cutOff.jobs.poll(500, TimeUnit.MILLISECONDS)).isNull();
        }
    }

    private final class Worker {
        final BlockingQueue<Integer> jobs = new LinkedBlockingQueue<>();
        final BlockingQueue<String> ready = new LinkedBlockingQueue<>();
        final AtomicInteger connectionCount = new AtomicInteger();
        final String id = clients.add(words -> {
            if (words.get(0).equals("connected")) {
                connectionCount.incrementAndGet();
            } else if (words.get(0).equals("got")) {
                jobs.add(Integer.parseInt(words.get(1)));
            } else if (words.get(0).equals("ready")) {
                ready.add("ready");
            }
        });

        Worker(String role, int port) throws InterruptedException {
            opened.add(id);
            clients.tell(id, role, port, role.equals("worker") ? "late/jobs 100" : "");
            assertThat(ready.poll(60, TimeUnit.SECONDS)).isNotNull();
        }

        @Nullable
        Integer nextJob() throws InterruptedException {
            return jobs.poll(60, TimeUnit.SECONDS);
        }

        void decide(String action) {
            clients.tell(id, "decide", action);
        }
    }
}
