package io.sluice.app;

import io.sluice.app.report.ClusterReports;
import io.sluice.app.start.ClosingStack;
import io.sluice.app.start.Lost;
import io.sluice.app.start.Readiness;
import io.sluice.app.start.StartRefused;
import io.sluice.config.LoadedConfig;
import io.sluice.gateway.Gateway;
import io.sluice.tenantmanager.AdminDescriptionCache;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node that serves. Made by {@link #start}; ended by {@link #close}. Safe for any thread. */
final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final long DRAIN_MS = 3_000;

    private final String readyLine;
    private final Readiness readiness;
    private final ClusterReports reports;
    private final Gateway gateway;
    private final List<Runnable> reloads;
    private final ClosingStack parts;
    private final AtomicBoolean closed = new AtomicBoolean();

    Node(
            String readyLine,
            Readiness readiness,
            ClusterReports reports,
            Gateway gateway,
            List<Runnable> reloads,
            ClosingStack parts) {
        this.readyLine = readyLine;
        this.readiness = readiness;
        this.reports = reports;
        this.gateway = gateway;
        this.reloads = reloads;
        this.parts = parts;
    }

    /**
     * Starts everything and returns once clients are served. Blocks.
     *
     * @throws StartRefused when it can't; whatever was opened is closed again
     */
    static Node start(LoadedConfig loaded) throws StartRefused {
        return start(loaded, Lost.NOTHING);
    }

    /** As {@link #start(LoadedConfig)}, where something is lost. */
    static Node start(LoadedConfig loaded, Lost lost) throws StartRefused {
        return start(loaded, lost, Shutdown.OF_PROCESS, new AdminDescriptionCache());
    }

    /** For a node that may share its JVM. */
    static Node start(LoadedConfig loaded, Lost lost, Shutdown shutdown, AdminDescriptionCache description)
            throws StartRefused {
        return new NodeStarter(loaded, lost, shutdown, description).start();
    }

    String readyLine() {
        return readyLine;
    }

    /** Loads the files of credentials again. Blocks. */
    void reload() {
        reloads.forEach(Runnable::run);
    }

    /** Sends clients away, lets what is in flight finish, closes everything; whether all of it went in order. Once. */
    boolean close() {
        if (!closed.compareAndSet(false, true)) {
            return true;
        }
        LOG.info("shutting down");
        readiness.drain();
        reports.own().drain();
        reports.report();
        drain();
        boolean clean = parts.closeAll();
        LOG.info("{}", clean ? "shut down cleanly" : "shut down, but not all parts closed cleanly");
        return clean;
    }

    /** For a node that shares its JVM: ends it without a drain. The logs close first, so nothing more is logged. */
    void abort() {
        if (closed.compareAndSet(false, true)) {
            parts.closeFirst(NodeStarter.LOGS);
            parts.closeAll();
        }
    }

    private void drain() {
        try {
            gateway.drain(DRAIN_MS)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2 * DRAIN_MS + Gateway.STORE_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "not all clients disconnected in time: {}. This is harmless: the node closes their"
                            + " connections and stops",
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
