package io.sluice.benchmark.age;

import io.sluice.benchmark.load.DueTime;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The test tenants of {@link AgeBench}, and its clients with fresh names. Each is used once and never returns, so
 * whatever a node keeps of them makes its heap grow.
 */
final class AgeVisitors {
    static final int TIMEOUT_MS = 15_000;

    private final AgePlatform platform;
    private final BooleanSupplier running;
    private final AtomicInteger tenantCount = new AtomicInteger();
    private final AtomicInteger clientCount = new AtomicInteger();

    /** The test tenants that are not purged yet, oldest first. Confined to the thread of {@link #runTestTenants}. */
    private final Deque<TestTenant> unpurged = new ArrayDeque<>();

    private record TestTenant(String name, long purgeMs) {}

    private interface Visit {
        void run(int number) throws Exception;
    }

    AgeVisitors(AgePlatform platform, BooleanSupplier running) {
        this.platform = platform;
        this.running = running;
    }

    /** Blocks while the benchmark runs. */
    void runTestTenants() {
        repeat(platform.shape().testTenantCount(), tenantCount, number -> {
            purgeDue(platform.nodesFrom(number).get(0));
            test("test-" + number, platform.nodesFrom(number).get(0), number % 2 == 0);
        });
    }

    /** Blocks while the benchmark runs. The tenants get the visits in turn. */
    void runFreshClients(List<AgeTenant> tenants) {
        repeat(
                platform.shape().freshClientCount(),
                clientCount,
                number -> tenants.get(number % tenants.size()).visit("once-" + number));
    }

    private void repeat(int perPeriod, AtomicInteger completed, Visit visit) {
        long startNs = System.nanoTime();
        double perSecond = 1_000.0 * perPeriod / platform.shape().periodMs();
        for (int number = 0; perPeriod > 0 && running.getAsBoolean(); number++) {
            DueTime.awaitMessage(startNs, number, perSecond);
            long beganMs = System.currentTimeMillis();
            try {
                visit.run(number);
                completed.incrementAndGet();
            } catch (Exception e) {
                if (!platform.hasRestartedSince(beganMs)) {
                    platform.failed(e);
                }
            }
        }
    }

    /** Onboards a tenant, publishes a message, and deletes the tenant in the default way. */
    private void test(String name, LocalNode node, boolean leavesMessage) throws Exception {
        unpurged.add(new TestTenant(
                name, System.currentTimeMillis() + platform.shape().periodMs()));
        List<String> queues = IntStream.range(0, platform.shape().queueCount())
                .mapToObj(i -> "q" + i)
                .toList();
        String key = Server.onboard(node, name, queues, new JsonObject());
        ClientOptions options =
                ClientOptions.builder().seeds(node.tcp()).tenant(name).key(key).build();
        try (SluiceClient client = VertxSluice.connect(platform.vertx(), options)) {
            client.publisher("bench").publish("q0", Message.of(new byte[100])).get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        if (!leavesMessage) {
            node.admin("POST", "/v1/tenants/" + name + "/groups/bench/queues/q0/purge", "");
        }
        node.admin("DELETE", "/v1/tenants/" + name, "");
    }

    /** The default grace period is a week, and no setting shortens it. So the benchmark ends it after a period. */
    private void purgeDue(LocalNode node) throws IOException {
        while (!unpurged.isEmpty() && unpurged.getFirst().purgeMs <= System.currentTimeMillis()) {
            String name = unpurged.getFirst().name;
            if (!finds(node, "POST", "/v1/deleted-tenants/" + name + "/purge")) {
                // A restart has interrupted its test, or the node has purged it early.
                finds(node, "DELETE", "/v1/tenants/" + name + "?purge=true");
            }
            unpurged.removeFirst();
        }
    }

    /** Sends the request, and returns whether its object existed. */
    private static boolean finds(LocalNode node, String method, String path) throws IOException {
        try {
            node.admin(method, path, "");
            return true;
        } catch (FileNotFoundException gone) {
            return false;
        }
    }

    String summary() {
        return "%d test tenants and %d clients with new names were used once."
                .formatted(tenantCount.get(), clientCount.get());
    }
}
