package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A tenant for one fault. It does what the steady traffic does not: it reads from disk, or loses its key. */
final class ProbeTenant implements AutoCloseable {
    private static final int BODY_BYTES = 64 << 10;
    private static final int BACKLOG_COUNT = ChaosCluster.TAIL_CACHE_BYTES * 3 / 2 / BODY_BYTES;

    private final Stage stage;
    private final Admin admin;
    private final String tenant;
    private final String key;
    private final Vertx vertx;

    ProbeTenant(Stage stage, Admin admin) throws IOException {
        this.stage = stage;
        this.admin = admin;
        this.tenant = "probe-" + stage.watch().patience().nowUs();
        this.key = admin.onboard(tenant);
        this.vertx = Stage.vertx();
    }

    /** Publishes more than the shard keeps in memory. */
    void overfillCache(int shard) throws IOException, InterruptedException {
        admin.move(tenant, Admin.PLAIN, shard);
        CountDownLatch confirms = new CountDownLatch(BACKLOG_COUNT);
        try (SluiceClient client = connect(0);
                Publisher publisher = Insistence.on(() -> client.publisher(Admin.PLAIN, PublisherOptions.DEFAULT))) {
            for (int i = 0; i < BACKLOG_COUNT; i++) {
                publisher.publish(Admin.QUEUE, Message.of(new byte[BODY_BYTES]).withKey("k" + i), (number, refusal) -> {
                    if (refusal == null) {
                        confirms.countDown();
                    }
                });
            }
            await(confirms, "its backlog confirmed");
        }
    }

    /** Consumes what {@link #overfillCache} published, and says how long that took. */
    String awaitBacklog(int node) throws IOException, InterruptedException {
        Set<String> keys = ConcurrentHashMap.newKeySet();
        long beganUs = nowUs();
        try (SluiceClient client = connect(node)) {
            Insistence.on(() -> client.consumer(
                    Admin.PLAIN + "/" + Admin.QUEUE,
                    ConsumerOptions.DEFAULT.withAutoAck(true),
                    delivery -> keys.add(delivery.key())));
            return judgeTime("reading a backlog", beganUs, () -> keys.size() == BACKLOG_COUNT);
        }
    }

    /** A session that stays with this node, also when it is asked to leave. */
    JsonLine logIn(int node) throws IOException, InterruptedException {
        CountDownLatch connected = new CountDownLatch(1);
        JsonLine session = stage.json(vertx, new Feeder.Where(0, tenant, key, Admin.PLAIN, node), answer -> {
            if (answer.getString("op").equals("connected")) {
                connected.countDown();
            }
        });
        await(connected, "a session");
        return session;
    }

    /** Revokes the key through the leader, and says how long the other node kept the session. */
    String awaitRevocation(int leader, int node, JsonLine session) throws IOException, InterruptedException {
        long beganUs = nowUs();
        String path = "/v1/tenants/" + tenant + "/keys/" + Admin.keyName(0);
        JsonObject answer = new JsonObject(stage.cluster().node(leader).admin("DELETE", path, ""));
        JsonArray notReached = answer.getJsonArray("nodesNotReached", new JsonArray());
        long answeredUs = nowUs();
        String told = judgeTime("closing a revoked key's session", beganUs, session::isClosed);
        if (!notReached.contains(Admin.id(node)) && nowUs() - answeredUs > ChaosFault.REST.boundUs()) {
            stage.judge().violation(Kind.BROKEN, told + ", but the response did not name " + Admin.id(node));
        }
        return told + ", not reached " + notReached;
    }

    private String judgeTime(String task, long beganUs, BooleanSupplier done) throws InterruptedException {
        boolean ended = stage.watch().awaitDuringFault(done, () -> task + " did not end");
        long tookUs = nowUs() - beganUs;
        String told = "%s took %.1f s".formatted(task, tookUs / 1e6);
        if (ended && tookUs > stage.watch().patience().boundUs()) {
            stage.judge().violation(Kind.SLOW, told);
        }
        return told;
    }

    private long nowUs() {
        return stage.watch().patience().nowUs();
    }

    private SluiceClient connect(int node) throws IOException {
        return Insistence.on(() -> stage.connect(vertx, tenant, key, node));
    }

    private void await(CountDownLatch latch, String what) throws IOException, InterruptedException {
        if (!latch.await(1, TimeUnit.MINUTES)) {
            throw new IOException(tenant + " did not get " + what + " within a minute");
        }
    }

    @Override
    public void close() {
        vertx.close();
    }
}
