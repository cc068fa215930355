package io.sluice.app.tls;

import io.sluice.log.api.RefusalLog;
import io.sluice.metrics.Meters;
import org.slf4j.LoggerFactory;

/** Counts and logs the connections that the event bus or the grid refuses. Safe for any thread. */
public final class PeerRefusals {
    private final Meters.Counter count;
    private final RefusalLog log;

    /** @param port {@code bus} or {@code grid} */
    public PeerRefusals(Meters meters, String port) {
        this.count = meters.counter(
                "sluice.cluster.refused", "Connections that the event bus or Hazelcast refused", "port", port);
        this.log = new RefusalLog(LoggerFactory.getLogger(PeerRefusals.class), port);
    }

    /** @param peer its address */
    public void refused(Object peer, String why) {
        count.add(1);
        log.refused(peer, why);
    }
}
