package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Compares what a new tenant is charged with the growth of the live heap, on a node of its own.
 *
 * <p>Clients stay until the test class ends: what they gave back would count against the next kind.
 */
final class HeapScale implements BeforeAllCallback, AfterAllCallback {
    private static final double TOLERANCE = 0.3;
    private static final int WARM_UP_DIVISOR = 20;
    private static final int ATTEMPTS = 4;

    /** Shards bring their charges up to date twice a second. */
    private static final long STEADY_MS = 600;

    private static final int OVER_HALF_THE_CACHE_BYTES = 600_000;
    private static final List<String> FLAGS = List.of(
            "--amqp-port=0",
            "--mqtt-port=0",
            "--kafka-port=0",
            "--pulsar-port=0",
            "--amqp-tls-port=0",
            "--gateway-tls-ports=dedicated",
            "--gateway-heartbeat-ms=60s",
            "--log-shards=1",
            "--log-tail-cache-bytes=1MB",
            "--gateway-connect-timeout-ms=60s",
            "--metrics-max-queue-series=200");

    private final SluiceExtension sluice = SluiceExtension.nodes(
            1,
            spec -> spec.withFlags(FLAGS)
                    .withFlags(NodeTls.flags())
                    .withJvmFlags(LiveHeap.JVM_FLAGS)
                    .withJvmFlags(List.of("-Xmx768m")));
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private Publisher cacheFiller;

    /** Something that a tenant can make a node hold. */
    interface Kind {
        /** Returns when the node has them all. */
        void make(Account tenant, int count) throws Exception;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        sluice.beforeAll(context);
        Account tenant = newTenant();
        tenant.admin("PUT", "/groups/g", "{\"queues\":[{\"name\":\"q\"}]}");
        // A log allocates a read buffer of 1 MB when its machine first misses the cache. A replay does so now.
        sluice.cluster().kill(0);
        sluice.cluster().start(0);
        cacheFiller = tenant.connect().publisher("g");
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    <T extends AutoCloseable> T keep(T client) {
        clients.push(client);
        return client;
    }

    /** @param count enough for about 3 MB. Another tenant makes a twentieth before, so that classes are loaded. */
    void assertCharged(int count, Kind kind) throws Exception {
        kind.make(newTenant(), Math.max(1, count / WARM_UP_DIVISOR));
        Account tenant = newTenant();
        long chargedBefore = sum(charges(tenant));
        LiveHeap before = liveHeap();
        kind.make(tenant, count);

        for (int attempt = 1; ; attempt++) {
            Map<String, Long> charges = steadyCharges(tenant);
            long charged = sum(charges) - chargedBefore;
            LiveHeap grown = liveHeap().minus(before);
            String figures = "each of %d takes %d bytes, and is charged %d; in all %s"
                    .formatted(count, grown.bytes() / count, charged / count, charges);
            if (Math.abs(charged - grown.bytes()) <= TOLERANCE * grown.bytes()) {
                System.getLogger("heap").log(System.Logger.Level.INFO, figures);
                return;
            }
            assertThat(attempt)
                    .withFailMessage("%s%n%s", figures, grown.largestClasses(count))
                    .isLessThan(ATTEMPTS);
        }
    }

    /** The log's cache is no part of the account, so it holds the same at each measurement: one large entry. */
    private LiveHeap liveHeap() throws IOException, InterruptedException {
        for (int i = 0; i < 2; i++) {
            cacheFiller
                    .publish("q", Message.of(new byte[OVER_HALF_THE_CACHE_BYTES]))
                    .join();
        }
        return LiveHeap.of(sluice.cluster().node(0));
    }

    private Account newTenant() throws IOException {
        return keep(new Account(sluice.cluster(), "t" + clients.size()));
    }

    private static Map<String, Long> steadyCharges(Account tenant) {
        return Eventually.gets(() -> {
            Map<String, Long> first = charges(tenant);
            Sleep.ms(STEADY_MS, "the charges must not change meanwhile");
            return first.equals(charges(tenant)) ? first : null;
        });
    }

    static Map<String, Long> charges(Account tenant) throws IOException {
        return Pattern.compile("sluice_heap_tenant_bytes\\{tenant=\"" + tenant.name() + "\",use=\"(.+)\"} (.+)")
                .matcher(tenant.node().admin("GET", "/metrics", ""))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> (long) Double.parseDouble(row.group(2))));
    }

    private static long sum(Map<String, Long> charges) {
        return charges.values().stream().mapToLong(Long::longValue).sum();
    }
}
