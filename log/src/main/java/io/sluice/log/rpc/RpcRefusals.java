package io.sluice.log.rpc;

import io.sluice.log.api.RefusalLog;
import io.sluice.metrics.Meters;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Counts and logs why Raft connections were refused. Safe for any thread. */
public final class RpcRefusals {
    private final Map<Reason, Meters.Counter> counters = new EnumMap<>(Reason.class);
    private final RefusalLog log = new RefusalLog(LoggerFactory.getLogger(RpcRefusals.class), "Raft");

    /** The reason of a refusal, which is a tag of the metric. */
    enum Reason {
        /** The TLS handshake failed. */
        TLS,
        /** The peer is not the node that it should be, or intended to reach another node. */
        IDENTITY,
        /** The peer sent an invalid frame, or a frame of another cluster. */
        FRAME,
        /** The peer sent no request in time. */
        SILENT,
        /** Too many connections had not finished their handshake or sent a request. */
        CROWD
    }

    public RpcRefusals(Meters meters) {
        for (Reason reason : Reason.values()) {
            counters.put(
                    reason,
                    meters.counter(
                            "sluice.raft.refused",
                            "Raft connections refused or closed because of the peer's input",
                            "reason",
                            reason.name().toLowerCase(Locale.ROOT)));
        }
    }

    /** @param peer the peer's node id if it is known, or else its address */
    void refuse(Reason reason, Object peer, String why) {
        Meters.Counter counter = counters.get(reason);
        if (counter != null) {
            counter.add(1);
        }
        log.refused(peer, why);
    }
}
