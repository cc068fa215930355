package io.sluice.tenantmanager.lease;

import io.sluice.metrics.Meters;
import io.sluice.metrics.Meters.Counter;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.spi.ClusterBuckets;
import io.sluice.tenantmanager.spi.TokenSource;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the token buckets for rate limits that apply to the sum over all nodes. Each is a {@link LeasedBucket},
 * which takes blocks of tokens (<i>leases</i>) from a Bucket4j bucket in Hazelcast and grants them locally. A call to
 * Hazelcast that takes such tokens is a <i>settlement</i>. This class runs the settlements on one background thread,
 * and tracks whether Hazelcast is available.
 *
 * <p>Safe for any thread.
 */
public final class LeasedTokenSource implements TokenSource {
    private static final Logger LOG = LoggerFactory.getLogger(LeasedTokenSource.class);

    /**
     * The first buckets that are opened, up to this number, call Hazelcast before their first use, because a node's
     * first calls to Hazelcast are slow. The others wait for their first use, because a starting node opens the buckets
     * of all tenants and would overload Hazelcast.
     */
    static final int WARM_UP_BUCKET_COUNT = 50;

    private final ClusterBuckets grid;
    private final Background background;
    private final LongSupplier clockNs;
    private final DemandBoard demands;
    private final AtomicInteger cutOff = new AtomicInteger();
    private final AtomicLong openedCount = new AtomicLong();
    /** The number of buckets that get no response from Hazelcast. Guarded by this object. */
    private int unanswered;

    private final Counter settled;
    private final Counter failed;

    /** Runs tasks one at a time, away from the threads that take tokens. */
    interface Background {
        void run(Runnable task, long delayNs);

        void close();
    }

    LeasedTokenSource(ClusterBuckets grid, Background background, LongSupplier clockNs, Meters meters) {
        this.grid = grid;
        this.background = background;
        this.clockNs = clockNs;
        this.demands = new DemandBoard(clockNs.getAsLong());
        this.settled = meters.counter("sluice_limits_settled_total", "Settlements of leased tokens with Hazelcast");
        this.failed = meters.counter("sluice_limits_grid_failures_total", "Settlements that failed or came too late");
        meters.gauge(
                "sluice_limits_grid_available",
                "1 while rate limits apply to the whole cluster; 0 while this node grants its share alone",
                () -> isGridAvailable() ? 1 : 0);
    }

    /** Creates a source with a background thread of its own, which {@link #close} stops. */
    public static LeasedTokenSource start(ClusterBuckets grid, Meters meters) {
        return new LeasedTokenSource(grid, new OneThread(), System::nanoTime, meters);
    }

    @Override
    public TokenBucket open(long tenantId, String limit, Limits.Rate rate) {
        String key = tenantId + "/" + limit;
        LeasedBucket bucket = new LeasedBucket(this, key, grid.open(key, ClusterEstimate.inGrid(rate)), rate);
        if (openedCount.incrementAndGet() <= WARM_UP_BUCKET_COUNT) {
            bucket.settleInAdvance();
        }
        return bucket;
    }

    @Override
    public long nowNs() {
        return clockNs.getAsLong();
    }

    @Override
    public void close() {
        background.close();
    }

    DemandBoard demands() {
        return demands;
    }

    boolean isGridAvailable() {
        return cutOff.get() == 0 && inMajority();
    }

    /**
     * Returns whether this node's Hazelcast cluster has more than half of the nodes, which only one side of a network
     * split can have. Nodes that report getting no responses from Hazelcast are not counted. Otherwise the node that
     * stores a bucket, and so still gets responses, would count them until Hazelcast detects the split.
     */
    boolean inMajority() {
        return 2 * grid.gridNodes() > grid.allNodes();
    }

    @Override
    public int sharers() {
        int live = grid.liveNodes();
        return Math.max(1, 2 * live > grid.allNodes() ? live : grid.allNodes());
    }

    /**
     * Counts one more bucket that gets no response from Hazelcast. For the first one, it reports the outage to the
     * other nodes. The count and the report share a lock, so that the reports cannot be reordered.
     */
    synchronized void unanswered() {
        if (unanswered++ == 0) {
            grid.answers(false);
        }
    }

    /** Counts one bucket that gets responses again. */
    synchronized void answeredAgain() {
        if (--unanswered == 0) {
            grid.answers(true);
        }
    }

    void settled() {
        settled.add(1);
    }

    /** Counts a bucket that has stopped using Hazelcast, and now grants only this node's share of its rate. */
    void cutOff() {
        failed.add(1);
        if (cutOff.getAndIncrement() == 0) {
            LOG.warn("Hazelcast does not respond, so this node grants only its share of each rate limit. If"
                    + " this continues, check the other nodes, and that their cluster.gridPort is reachable");
        }
    }

    void reconnected() {
        if (cutOff.decrementAndGet() == 0) {
            LOG.info("Hazelcast responds again, so rate limits apply to the whole cluster");
        }
    }

    void giveBack(ClusterBuckets.ClusterBucket bucket, long tokens) {
        background.run(
                () -> {
                    var unused = bucket.giveBack(tokens).whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.debug("{} leased tokens could not be given back", tokens, failure);
                        }
                    });
                },
                0);
    }

    void run(Runnable task, long delayNs) {
        background.run(task, delayNs);
    }

    private static final class OneThread implements Background {
        private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "limits");
            thread.setDaemon(true);
            return thread;
        });

        @Override
        public void run(Runnable task, long delayNs) {
            try {
                var unused = executor.schedule(() -> guarded(task), delayNs, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("leased tokens are not settled, because the node is stopping");
            }
        }

        private static void guarded(Runnable task) {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("settling leased tokens failed", e);
            }
        }

        @Override
        public void close() {
            executor.shutdownNow();
        }
    }
}
