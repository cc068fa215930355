package io.sluice.tenantmanager.service;

import io.sluice.tenantmanager.directory.TenantDirectory;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node's copy of the tenants and API keys may be out of date, so that the node does not accept a
 * revoked API key. It marks that copy, the {@link TenantDirectory}, in two ways. Safe for any thread.
 *
 * <ul>
 *   <li>The leader counts as <em>unreachable</em> after five seconds without contact with a leader of the control
 *       shard. The node then accepts no new clients.
 *   <li>The directory is <em>missing changes</em> while the node lacks an entry of the control log that another node
 *       applied at least ten seconds ago ({@link ControlLag}). The node then serves no clients at all.
 * </ul>
 */
final class LeaderWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);
    private static final long EVERY_MS = 500;
    private static final long UNREACHABLE_AFTER_NS = TimeUnit.SECONDS.toNanos(5);

    private final Vertx vertx;
    private final TenantDirectory directory;
    private final ControlLag lag = new ControlLag();
    private volatile long lastHeardNs;
    private volatile long timer = -1;

    LeaderWatch(Vertx vertx, TenantDirectory directory) {
        this.vertx = vertx;
        this.directory = directory;
    }

    /** Checks twice a second whether there is a leader, and whether this node lags behind the most advanced one. */
    void start(BooleanSupplier leaderHeard, LongSupplier ownIndex, LongSupplier heardIndex) {
        lastHeardNs = System.nanoTime();
        timer = vertx.setPeriodic(EVERY_MS, tick -> {
            checkLeader(leaderHeard.getAsBoolean());
            checkLag(ownIndex.getAsLong(), heardIndex.getAsLong());
        });
    }

    private void checkLag(long ownIndex, long heardIndex) {
        boolean missingChanges = lag.isOverdue(ownIndex, heardIndex, System.nanoTime());
        if (missingChanges && !directory.isMissingChanges()) {
            LOG.warn(
                    "the control log is applied up to {} here and up to {} elsewhere,"
                            + " and API keys may have been revoked:"
                            + " this node serves no clients until it has caught up",
                    ownIndex,
                    heardIndex);
        } else if (!missingChanges && directory.isMissingChanges()) {
            LOG.info("this node has caught up with the control log");
        }
        directory.setMissingChanges(missingChanges);
    }

    private void checkLeader(boolean heard) {
        long nowNs = System.nanoTime();
        if (heard) {
            lastHeardNs = nowNs;
        }
        boolean leaderUnreachable = nowNs - lastHeardNs > UNREACHABLE_AFTER_NS;
        if (leaderUnreachable != directory.isLeaderUnreachable()) {
            LOG.warn(
                    leaderUnreachable
                            ? "the control shard has had no known leader for 5 s: this node accepts no new clients"
                                    + " until there is one"
                            : "the control shard has a leader again: this node accepts new clients");
            directory.setLeaderUnreachable(leaderUnreachable);
        }
    }

    /**
     * Returns the minimum age of the directory while the leader is unreachable or changes are missing, and otherwise 0.
     */
    long staleMs() {
        long silentMs =
                directory.isLeaderUnreachable() ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastHeardNs) : 0;
        return directory.isMissingChanges()
                ? Math.max(silentMs, TimeUnit.SECONDS.toMillis(ControlLag.MAX_S))
                : silentMs;
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
