package io.sluice.tenantmanager.samples;

import io.sluice.metrics.ReadableMeters;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Provides the current and recent traffic of all tenants in the cluster, for the console, the admin API and the checks
 * of {@code --safe}. Once a second, each node reads its own metrics into a {@link TenantSample} for each active tenant,
 * and sends these to the other nodes. So every node has the cluster's sums in memory.
 *
 * <p>Samples are not retransmitted: if one is lost, the receiver uses the sender's previous one. A restart loses the
 * history. Safe for any thread.
 */
public final class Samples implements AutoCloseable {
    private static final String ADDRESS = "samples@";
    private static final long EVERY_MS = 1_000;
    private static final int RECENT_STEP_SECONDS = 5;
    private static final int RECENT_STEPS = 121;
    private static final int DAY_STEP_SECONDS = 600;
    private static final int DAY_STEPS = 145;

    /** The maximum number of tenants with a history. Each takes 13 kB. */
    private static final int HISTORY_TENANTS = 500;

    private static final int LOG_WAIT =
            Column.ALL.stream().map(Column::name).toList().indexOf("logWaitMs");

    private final Vertx vertx;
    private final ClusterView cluster;
    private final NodeSampler sampler;
    private final EventDetector detector;
    private final ClusterSamples latest = new ClusterSamples();
    private final HeapWarnings heapWarnings = new HeapWarnings();
    private final Supplier<Optional<HeapWarning>> ownHeapWarning;
    private final Map<String, Stalls> stallsByNode = new ConcurrentHashMap<>();
    private volatile Supplier<Stalls> ownStalls = () -> Stalls.NONE;
    private final History recent;
    private final History day;
    private final Peaks peaks = new Peaks();
    private volatile Newest newest = new Newest(0, List.of());
    private volatile Consumer<List<TenantSample>> listener = all -> {};
    private final long startedNs = System.nanoTime();
    private final AtomicBoolean sampling = new AtomicBoolean();
    private final MessageConsumer<JsonObject> consumer;
    private final long timer;

    public Samples(
            Vertx vertx,
            ReadableMeters meters,
            ClusterView cluster,
            BiPredicate<String, String> waitedForGrid,
            UnaryOperator<String> storageAdvice,
            Supplier<Optional<HeapWarning>> ownHeapWarning) {
        this.ownHeapWarning = ownHeapWarning;
        this.vertx = vertx;
        this.cluster = cluster;
        this.sampler = new NodeSampler(meters, System::nanoTime);
        this.detector = new EventDetector(meters.events(), waitedForGrid, storageAdvice);
        this.recent = new History(RECENT_STEP_SECONDS, RECENT_STEPS, HISTORY_TENANTS);
        this.day = new History(DAY_STEP_SECONDS, DAY_STEPS, HISTORY_TENANTS);
        this.consumer = vertx.eventBus().consumer(ADDRESS + cluster.self(), this::received);
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> next());
    }

    /**
     * Takes a sample on a worker thread, since reading thousands of tenants would block an event loop. It does nothing
     * while the previous sample is still being taken.
     */
    private void next() {
        if (sampling.compareAndSet(false, true)) {
            vertx.executeBlocking(this::sample, false).onComplete(done -> sampling.set(false));
        }
    }

    private boolean sample() {
        List<TenantSample> own = sampler.sample();
        detector.look(own, cluster);
        latest.take(cluster.self(), own, System.nanoTime());
        List<String> others = cluster.nodes().stream()
                .filter(node -> node.alive() && !node.id().equals(cluster.self()))
                .map(ClusterView.Node::id)
                .toList();
        JsonObject message = HeapWarnings.addTo(
                others.isEmpty() ? new JsonObject() : SampleCodec.write(cluster.self(), own), ownHeapWarning.get());
        heapWarnings.take(cluster.self(), message);
        Stalls stalls = ownStalls.get();
        stallsByNode.put(cluster.self(), stalls);
        stalls.addTo(message);
        stallsByNode.keySet().removeIf(node -> !node.equals(cluster.self()) && !others.contains(node));
        others.forEach(node -> vertx.eventBus().send(ADDRESS + node, message));
        List<TenantSample> all = latest.tenants(System.nanoTime());
        newest = new Newest(newest.number + 1, all);
        recent.add(all);
        day.add(all);
        peaks.add(all);
        listener.accept(all);
        return true;
    }

    private void received(Message<JsonObject> message) {
        JsonObject sample = message.body();
        latest.take(SampleCodec.node(sample), SampleCodec.samples(sample), System.nanoTime());
        heapWarnings.take(SampleCodec.node(sample), sample);
        stallsByNode.put(SampleCodec.node(sample), Stalls.read(sample));
    }

    /**
     * The last samples, summed over all nodes.
     *
     * @param number increases with each sample
     */
    public record Newest(long number, List<TenantSample> tenants) {}

    /** @param receiver receives the summed samples once a second, on a worker thread */
    public void onSample(Consumer<List<TenantSample>> receiver) {
        listener = receiver;
    }

    /** @param ofNode returns this node's stuck queues and stalled links; it is called once a second */
    public void reportStalls(Supplier<Stalls> ofNode) {
        ownStalls = ofNode;
    }

    /** Returns the stuck queues and stalled links of the nodes that are alive, as of their last samples. */
    public Stalls stalls() {
        return Stalls.merge(List.copyOf(stallsByNode.values()));
    }

    /** Returns the last samples of the active tenants, sorted by name. */
    public Newest newest() {
        return newest;
    }

    /** Returns one tenant's last sample. All its values are 0 while the tenant is inactive. */
    public TenantSample tenant(String name) {
        List<TenantSample> tenants = newest.tenants();
        TenantSample quiet = new TenantSample(name, new double[SampledMetric.COUNT]);
        int place = Collections.binarySearch(tenants, quiet, Comparator.comparing(TenantSample::tenant));
        return place < 0 ? quiet : tenants.get(place);
    }

    /** Returns the tenant's greatest use within about the last hour. */
    public Peak peak(String tenant) {
        return peaks.of(tenant, cluster.nowMs(), System.nanoTime());
    }

    /** Starts the time that a {@link Peak} covers. Call it when this node's shards are open for clients. */
    public void beginPeaks() {
        peaks.begin(System.nanoTime());
    }

    /** Returns one tenant's most important problem, without data of other tenants. */
    public Finding finding(TenantSample tenant) {
        return new Diagnosis(cluster.nodes(), List.of(), List.of(tenant), this::usualLogWaitMs).findOwn();
    }

    /** Returns the cluster's most important problem. */
    public Finding finding(List<TenantSample> tenants) {
        List<ClusterView.Node> nodes = cluster.nodes();
        return heapWarnings.orWorse(
                new Diagnosis(nodes, cluster.shards(), tenants, this::usualLogWaitMs).find(),
                id -> nodes.stream().anyMatch(node -> node.id().equals(id) && node.alive()));
    }

    private double usualLogWaitMs(String tenant) {
        double[] waits = recent.points(tenant).stream()
                .mapToDouble(point -> point[LOG_WAIT])
                .sorted()
                .toArray();
        return waits.length == 0 ? 0 : waits[waits.length / 2];
    }

    /** Returns a tenant's last ten minutes in steps of 5 s, or its last day in steps of 10 minutes. */
    public Past past(String tenant, boolean wholeDay) {
        History history = wholeDay ? day : recent;
        long stepMs = TimeUnit.SECONDS.toMillis(history.stepSeconds());
        List<float[]> points = history.points(tenant);
        long nowMs = cluster.nowMs();
        long endMs = nowMs - TimeUnit.SECONDS.toMillis(history.openSeconds());
        // The cluster's time was not known yet when this node started.
        long sinceMs = nowMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs);
        return new Past(endMs - points.size() * stepMs, stepMs, sinceMs, points);
    }

    /**
     * A tenant's history.
     *
     * @param fromMs the time at which the first point begins
     * @param sinceMs the time of this node's start, before which there are no values
     * @param points the points, each with a value for every {@link Column}
     */
    public record Past(long fromMs, long stepMs, long sinceMs, List<float[]> points) {
        /** Returns the values of one column. */
        public double[] column(Column column) {
            int index = Column.ALL.indexOf(column);
            return points.stream().mapToDouble(point -> point[index]).toArray();
        }
    }

    /** Removes a deleted tenant's history, so that a later tenant of the same name cannot see it. */
    public void forget(String tenant) {
        recent.forget(tenant);
        day.forget(tenant);
        peaks.forget(tenant);
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        consumer.unregister();
    }
}
