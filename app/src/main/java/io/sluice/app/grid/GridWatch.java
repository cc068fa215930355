package io.sluice.app.grid;

import io.sluice.metrics.Meters;
import io.vertx.core.Vertx;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports nodes that answer on the event bus but stay outside this node's grid.
 *
 * <p><em>Confined to:</em> the context that made it; the gauge is read by any thread.
 */
public final class GridWatch implements AutoCloseable {
    /** Grids that started apart have merged within so many checks. */
    static final int PATIENCE_CHECKS = 6;

    private static final Logger LOG = LoggerFactory.getLogger(GridWatch.class);
    private static final long EVERY_MS = 5_000;
    private static final int CHECKS_PER_WARNING = 60;

    private final IntSupplier missingNow;
    private final Runnable stop;
    private long checksApart;
    private volatile int missing;

    /** Both counts include this node. */
    public GridWatch(Vertx vertx, Meters meters, IntSupplier heardOnBus, IntSupplier members) {
        this.missingNow = () -> heardOnBus.getAsInt() - members.getAsInt();
        meters.gauge("sluice_grid_members", "Nodes in this node's Hazelcast cluster", members::getAsInt);
        meters.gauge(
                "sluice_grid_missing_nodes",
                "Nodes that respond on the event bus but have been outside this node's Hazelcast cluster for 30 s",
                () -> missing);
        long timer = vertx.setPeriodic(EVERY_MS, tick -> check());
        this.stop = () -> vertx.cancelTimer(timer);
    }

    void check() {
        int now = missingNow.getAsInt();
        checksApart = now > 0 ? checksApart + 1 : 0;
        if (checksApart % CHECKS_PER_WARNING == PATIENCE_CHECKS) {
            LOG.warn(
                    "Hazelcast lacks {} of the nodes that respond on the event bus, so tenants may get"
                            + " only a share of their rates: check the Hazelcast ports (gridPort) in cluster.nodes,"
                            + " and firewalls between the nodes",
                    now);
        } else if (checksApart == 0 && missing > 0) {
            LOG.info("Hazelcast has all nodes that respond on the event bus again");
        }
        missing = checksApart >= PATIENCE_CHECKS ? now : 0;
    }

    @Override
    public void close() {
        stop.run();
    }
}
