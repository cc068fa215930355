package io.sluice.app;

import io.sluice.app.folder.DataFolder;
import io.sluice.log.api.FatalLogError;
import io.sluice.queuegroups.api.StateDivergedException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the node's process: cleanly on SIGTERM and SIGINT, and at once if a log fails or the node was removed. */
final class Shutdown {
    private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);

    static final Shutdown OF_PROCESS = new Shutdown(() -> Runtime.getRuntime().halt(1));

    private final Runnable halt;

    /** @param halt ends the node at once; any thread may call it */
    Shutdown(Runnable halt) {
        this.halt = halt;
    }

    /**
     * Registers a shutdown hook that closes the node. The exit code is 0 if the node closes cleanly, whatever the
     * signal.
     */
    static void onSignal(Node node) {
        Thread hook = new Thread(
                () -> {
                    int code = node.close() ? 0 : 1;
                    Runtime.getRuntime().halt(code);
                },
                "shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Ends the process at once; the caller has logged why. */
    void halt() {
        halt.run();
    }

    /** Stops the process of a node that was removed from its cluster. The other nodes have its data. */
    void removed(String why) {
        try {
            LOG.warn(
                    "the cluster does not count this node among its members ({}): it was removed, and exits"
                            + " now. It also exits at each further start on this data directory, so stop its service"
                            + " or pod. To use the node again, add it with `sluice node add NODE --host HOST"
                            + " --raft-port PORT` and start it on an empty data directory",
                    why);
        } finally {
            halt.run();
        }
    }

    /**
     * Returns a handler that calls {@link #fatal}. If a replica has diverged, the handler first marks the data
     * directory, because a restart may not detect the divergence again.
     */
    FatalLogError onFatal(DataFolder data) {
        return (log, cause) -> {
            try {
                if (cause instanceof StateDivergedException) {
                    data.markDiverged(log + ", " + cause.getMessage());
                }
            } catch (IOException e) {
                cause.addSuppressed(e);
            } finally {
                fatal(log, cause);
            }
        };
    }

    /** Stops the process without another confirm, read or write. Everything that was confirmed is already on disk. */
    void fatal(String log, Throwable cause) {
        try {
            LOG.error(
                    "the log {} has failed; this node exits now, without confirming anything more. Everything"
                            + " that this log has confirmed is on disk. Cause: {}",
                    log,
                    cause.toString(),
                    cause);
        } finally {
            halt.run();
        }
    }
}
