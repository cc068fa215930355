package io.sluice.gateway.link;

import io.sluice.gateway.spi.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a protocol's code, and aborts the connection if it throws. So a bug affects only one client. */
public final class Guard {
    private static final Logger LOG = LoggerFactory.getLogger(Guard.class);

    private Guard() {}

    public static void serve(Wire wire, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("client {} could not be served", wire.remoteHost(), e);
            wire.abort();
        }
    }
}
