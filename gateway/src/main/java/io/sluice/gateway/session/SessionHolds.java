package io.sluice.gateway.session;

import io.sluice.gateway.flow.Throttle;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.producer.ProducerSession;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.Hold;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Held;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.NodeClients;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the holds of one session: the reasons for which the node delays its work. A client with {@link Features#HOLDS}
 * is notified of them, so that it can pause its timeouts.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class SessionHolds {
    /** A shard that has no leader for longer than this is no longer assumed to be electing one. */
    private static final long MAX_ELECTION_NS = 15_000_000_000L;

    private final SessionScope scope;
    private final Handles<ProducerSession> producers;
    private final Handles<ClientConsumer> consumers;
    /**
     * Whether the session waits for a shard: a producer or consumer was seen opening, and none has opened since. The
     * wait continues after a failed opening, so that a client's retries do not prolong its hold. It ends once no
     * opening has been seen for {@link #MAX_ELECTION_NS}.
     */
    private boolean awaitsShard;

    private long awaitsSinceNs;
    /** When a producer or consumer was last seen opening. */
    private long lastOpeningNs;

    SessionHolds(SessionScope scope, Handles<ProducerSession> producers, Handles<ClientConsumer> consumers) {
        this.scope = scope;
        this.producers = producers;
        this.consumers = consumers;
    }

    /**
     * Sends the current holds to a client that has {@link Features#HOLDS}, unless its socket is full. Call it at least
     * once a second.
     */
    void notifyClient(long nowNs) {
        if (isOpening()) {
            lastOpeningNs = nowNs;
        } else if (nowNs - lastOpeningNs >= MAX_ELECTION_NS) {
            awaitsShard = false;
        }
        if (scope.clientHas(Features.HOLDS) && scope.peer.writable()) {
            Hold publishes = ofPublishes();
            send(publishes == null ? trackOpening(nowNs) : publishes);
            send(ofDeliveries());
        }
    }

    private void send(@Nullable Hold hold) {
        if (hold != null) {
            scope.link.held(hold);
        }
    }

    /**
     * Returns the hold of the session's publishes, or null if there is none. The tenant's rate takes precedence over a
     * limit rule, and a limit rule over a socket that is not read.
     */
    @Nullable
    Hold ofPublishes() {
        if (producers.size() > 0
                && (scope.flow.gate.nearsPublishRefusal()
                        || producers.open().stream().anyMatch(ProducerSession::awaitsCredit))) {
            return of(scope.flow.publishThrottle, "publish.messagesPerSecond");
        }
        Hold rule = ofRule(false);
        return rule == null && !scope.peer.isReading() ? scope.peer.inflow().readHold() : rule;
    }

    /** Returns the hold of the session's deliveries, by the tenant's rate or by a limit rule; null if there is none. */
    private @Nullable Hold ofDeliveries() {
        Throttle throttle = scope.flow.deliverThrottle;
        return consumers.size() > 0 && throttle.waiting() > 0
                ? of(throttle, "deliver.messagesPerSecond")
                : ofRule(true);
    }

    /**
     * Returns the hold for a throttle.
     *
     * @param defaultLimit the name of the limit to report if the throttle has not paused on this event loop yet
     */
    private static Hold of(Throttle throttle, String defaultLimit) {
        Verdict.Paced reason = throttle.reason();
        return Hold.ofTenant(reason == null ? defaultLimit : reason.limit());
    }

    /**
     * Returns the first hold by a limit rule, or null.
     *
     * @param deliveries true for a hold of deliveries, false for one of publishes
     */
    private @Nullable Hold ofRule(boolean deliveries) {
        return scope.rules.holds().stream()
                .filter(hold -> hold.concernsDeliveries() == deliveries)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the hold of an election while a producer or consumer waits for its shard to open it, and records when
     * that wait began. Returns null if none is opening, or once the wait has lasted {@link #MAX_ELECTION_NS}.
     */
    private @Nullable Hold trackOpening(long nowNs) {
        if (!isOpening()) {
            return null;
        }
        awaitsSinceNs = awaitsShard ? awaitsSinceNs : nowNs;
        awaitsShard = true;
        return nowNs - awaitsSinceNs < MAX_ELECTION_NS ? Hold.ofTenant(Held.ELECTION) : null;
    }

    private boolean isOpening() {
        return producers.anyOpening() || consumers.anyOpening();
    }

    /**
     * Returns what currently slows the session down, for operators. A rate limit counts for its whole episode, since a
     * throttled client alternates between pauses and short bursts.
     */
    List<String> heldBy() {
        List<String> reasons = new ArrayList<>();
        if (!scope.peer.writable()) {
            reasons.add(NodeClients.READING);
        }
        // The socket of a throttled client is not read either.
        Hold unread = scope.peer.isReading() ? null : scope.peer.inflow().readHold();
        if (unread != null && unread.limit().equals(Held.MEMORY)) {
            reasons.add(NodeClients.MEMORY);
        }
        if (consumers.open().stream().map(ClientConsumer::view).anyMatch(NodeClients.Consumer::isFull)) {
            reasons.add(NodeClients.ACKS);
        }
        if (scope.waitsForUnackedQuota()) {
            reasons.add(NodeClients.UNACKED_QUOTA);
        }
        addIfThrottling(scope.flow.publishThrottle, producers.size() > 0, reasons);
        if (scope.batches != null && scope.batches.heldBy() != null) {
            reasons.add(scope.batches.heldBy());
        }
        addIfThrottling(scope.flow.deliverThrottle, consumers.size() > 0, reasons);
        scope.rules.throttles().forEach(throttle -> addIfThrottling(throttle, true, reasons));
        return reasons.stream().distinct().toList();
    }

    private static void addIfThrottling(Throttle throttle, boolean applies, List<String> reasons) {
        Verdict.Paced reason = throttle.reason();
        if (applies && throttle.isInEpisode() && reason != null) {
            reasons.add(reason.limit());
        }
    }

    /** Records that a shard has opened a producer or a consumer, and so has a leader. */
    void onOpened() {
        awaitsShard = false;
    }
}
