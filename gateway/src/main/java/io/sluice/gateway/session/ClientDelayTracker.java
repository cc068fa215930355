package io.sluice.gateway.session;

import io.sluice.gateway.session.producer.ProducerSession;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.SessionScope;

/**
 * Records when the node last delayed one client; it delays nothing itself. A client is delayed while its socket is not
 * read, a producer is still opening, or its publishes wait for credit, a rate limit, memory or a leader.
 *
 * <p>Ack timeouts and tracked leases restart from that time, up to a limit. The application may be waiting for such a
 * publish before it acks, and its ack may be stuck behind one.
 *
 * <p>The class takes samples, so it adds no cost to the message path. It can miss a short delay between two samples.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class ClientDelayTracker {
    private static final long LONG_AGO_NS = 1L << 60;

    private final SessionScope scope;
    private final Handles<ProducerSession> producers;
    private long lastDelayedNs;

    ClientDelayTracker(SessionScope scope, Handles<ProducerSession> producers) {
        this.scope = scope;
        this.producers = producers;
        this.lastDelayedNs = scope.loop.timers().nowNs() - LONG_AGO_NS;
    }

    /**
     * Records the time if the client is delayed now, or if a publish from before the last sample still has no outcome.
     * {@link Session} calls it at least once a second, but only while there are consumers or tracked leases.
     */
    void sample(long nowNs) {
        boolean stalled = false;
        for (ProducerSession producer : producers.open()) {
            stalled |= producer.sampleStall();
        }
        if (stalled || isDelayedNow()) {
            lastDelayedNs = nowNs;
        }
    }

    /**
     * Returns how long ago the client was last seen delayed; decades if never. If the client is delayed now, records
     * that and returns 0.
     */
    long sampleMsSinceDelayed() {
        long nowNs = scope.loop.timers().nowNs();
        if (isDelayedNow()) {
            lastDelayedNs = nowNs;
        }
        return (nowNs - lastDelayedNs) / 1_000_000;
    }

    private boolean isDelayedNow() {
        return !scope.peer.isReading()
                || scope.peer.inflow().hasWaitingInput()
                || !producers.opening().isEmpty()
                || producers.open().stream().anyMatch(each -> each.awaitsCredit() || each.room() <= 0);
    }
}
