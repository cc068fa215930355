package io.sluice.benchmark.age;

import io.sluice.benchmark.load.DueTime;
import io.sluice.benchmark.measure.Report;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;

/** The tenants of {@link AgeBench} and their clients, which publish single messages at a steady rate. */
final class AgePlatform implements AutoCloseable {
    private static final int STARTING_THREADS = 8;
    private static final long KEEP_EVERY_MS = 200;
    private static final long SETTLE_MS = 30_000;
    private static final long PATIENCE_MS = 300_000;
    private static final int MAX_FAILURE_CHARS = 200;
    private static final int MAX_FAILURE_KINDS = 20;

    private final LocalCluster nodes;
    private final Shape shape;
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final Recorder latencies = new Recorder(3);
    private final AgeRecovery recovery = new AgeRecovery(System::nanoTime);
    private final List<AgeTenant> tenants = new ArrayList<>();
    private final ExecutorService starting = Executors.newFixedThreadPool(STARTING_THREADS);
    private final ExecutorService drivers = Executors.newCachedThreadPool();
    private final Map<String, Long> failures = new TreeMap<>();
    private volatile long startNs = Long.MIN_VALUE;
    private volatile long excusedUntilMs;
    private volatile boolean draining;
    private volatile boolean closed;
    private final AgeVisitors visitors = new AgeVisitors(this, () -> !draining && !closed);

    /**
     * @param perSecond messages of all tenants together
     * @param periodMs stands for a week
     * @param testTenantCount in each period
     * @param freshClientCount in each period
     */
    record Shape(
            int tenantCount,
            int queueCount,
            int connectionCount,
            double perSecond,
            long periodMs,
            int testTenantCount,
            int freshClientCount) {}

    AgePlatform(LocalCluster nodes, Shape shape) {
        this.nodes = nodes;
        this.shape = shape;
    }

    LocalCluster nodes() {
        return nodes;
    }

    Shape shape() {
        return shape;
    }

    Vertx vertx() {
        return vertx;
    }

    Recorder latencies() {
        return latencies;
    }

    AgeVisitors visitors() {
        return visitors;
    }

    AgeRecovery recovery() {
        return recovery;
    }

    /** The nodes that run, beginning with another one for each number. All of them if none runs. */
    List<LocalNode> nodesFrom(int number) {
        int first = number / AgeBench.PROTOCOL_COUNT;
        // Both neighbours share a killed node's clients. Else the measured node would grow after every second kill.
        int step = first / nodes.size() % 2 == 0 ? 1 : -1;
        List<LocalNode> all = IntStream.range(0, nodes.size())
                .mapToObj(i -> nodes.node(Math.floorMod(first + step * i, nodes.size())))
                .toList();
        List<LocalNode> running = all.stream().filter(LocalNode::alive).toList();
        return running.isEmpty() ? all : running;
    }

    /** Makes the tenants, connects their clients, and begins to publish. */
    void start(List<AgeProtocol> protocols) throws IOException, InterruptedException {
        onboard(protocols);
        Report.progress(shape.tenantCount + " tenants are created; their clients connect");
        drivers.execute(this::keepClients);
        long deadlineMs = System.currentTimeMillis() + PATIENCE_MS;
        while (!tenants.stream().allMatch(AgeTenant::isConnected)) {
            if (System.currentTimeMillis() > deadlineMs || !failures().isEmpty()) {
                throw new IOException("not all clients could connect: " + failures());
            }
            Thread.sleep(KEEP_EVERY_MS);
        }
        startNs = System.nanoTime();
        drivers.execute(visitors::runTestTenants);
        drivers.execute(() -> visitors.runFreshClients(tenants));
        // One thread for each protocol, so that a library which blocks delays no other.
        for (int first = 0; first < Math.min(protocols.size(), tenants.size()); first++) {
            int own = first;
            drivers.execute(() -> publish(own, protocols.size()));
        }
    }

    private void onboard(List<AgeProtocol> protocols) throws IOException, InterruptedException {
        List<Callable<AgeTenant>> each = IntStream.range(0, shape.tenantCount)
                .<Callable<AgeTenant>>mapToObj(i -> () -> new AgeTenant(this, i, protocols.get(i % protocols.size())))
                .toList();
        try {
            for (Future<AgeTenant> tenant : starting.invokeAll(each)) {
                tenants.add(tenant.get());
            }
        } catch (ExecutionException e) {
            throw new IOException("a tenant could not be created: " + e.getCause(), e);
        }
    }

    private void keepClients() {
        while (!closed) {
            boolean hasStarted = startNs != Long.MIN_VALUE;
            double periods = hasStarted ? (System.nanoTime() - startNs) / 1e6 / shape.periodMs : 0;
            // Clients are separate programs, so one that blocks while it reconnects must not keep others waiting.
            Executor threads = hasStarted ? drivers : starting;
            for (int i = 0; i < tenants.size(); i++) {
                tenants.get(i).keep(periods + (double) i / tenants.size(), draining, threads);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(KEEP_EVERY_MS));
        }
    }

    private void publish(int first, int step) {
        Random random = new Random(first);
        for (long round = 0; !draining && !closed; round++) {
            for (int i = first; i < tenants.size(); i += step) {
                long intendedNs = DueTime.awaitMessage(startNs, round * tenants.size() + i, shape.perSecond);
                tenants.get(i).publish(random, intendedNs);
            }
        }
    }

    /** Kills a node and starts it again. Failures of clients are expected until it has been back for a while. */
    void restart(int node) throws IOException {
        excusedUntilMs = Long.MAX_VALUE;
        Report.progress("node n" + (node + 1) + " is killed");
        recovery.killing("n" + (node + 1));
        nodes.kill(node);
        recovery.killed();
        nodes.start(node);
        recovery.ready();
        excusedUntilMs = System.currentTimeMillis() + SETTLE_MS;
    }

    /** Waits until all clients work again after a restart, but not beyond the time in which failures are expected. */
    void awaitRecovery() throws InterruptedException {
        while (!recovery.isComplete() && System.currentTimeMillis() < excusedUntilMs) {
            Thread.sleep(KEEP_EVERY_MS);
        }
    }

    /** Whether a node was down or settling at any time since then. */
    boolean hasRestartedSince(long ms) {
        return excusedUntilMs > ms;
    }

    synchronized void failed(Throwable failure) {
        if (System.currentTimeMillis() > excusedUntilMs && !closed) {
            String text = failure.toString();
            text = text.substring(0, Math.min(MAX_FAILURE_CHARS, text.length()));
            failures.merge(
                    failures.size() < MAX_FAILURE_KINDS || failures.containsKey(text) ? text : "others", 1L, Long::sum);
        }
    }

    /** Refused publishes and connections, outside of restarts. */
    synchronized Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }

    /** Stops publishing, and waits until every confirmed message has come back. */
    AgeQueue.Tally drain() throws InterruptedException {
        draining = true;
        long deadlineMs = System.currentTimeMillis() + 3 * SETTLE_MS;
        do {
            TimeUnit.SECONDS.sleep(2);
        } while (tally().missing() > 0 && System.currentTimeMillis() < deadlineMs);
        for (int i = 0; i < tenants.size(); i++) {
            for (AgeQueue queue : tenants.get(i).queues) {
                if (!queue.tally().isRight()) {
                    Report.progress("t" + i + " g/" + queue.name + ": " + queue.tally());
                }
            }
        }
        return tally();
    }

    AgeQueue.Tally tally() {
        return tenants.stream()
                .flatMap(tenant -> tenant.queues.stream())
                .map(AgeQueue::tally)
                .reduce(AgeQueue.Tally.NONE, AgeQueue.Tally::plus);
    }

    /** The clients end with the benchmark's JVM. */
    @Override
    public void close() {
        closed = true;
        drivers.shutdown();
        starting.shutdownNow();
    }
}
