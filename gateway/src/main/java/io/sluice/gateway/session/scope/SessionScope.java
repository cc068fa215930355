package io.sluice.gateway.session.scope;

import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.flow.BatchCredit;
import io.sluice.gateway.flow.LeaseKeeper;
import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.flow.TenantFlow;
import io.sluice.gateway.flow.Throttle;
import io.sluice.gateway.read.ReadScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardLink;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Throttling;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AckTimer;
import io.sluice.gateway.spi.session.EscapedText;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.trace.ClientTrace;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state and the services that all producers, consumers and requests of one session share.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class SessionScope {
    /** The operations charged for a producer or consumer. Closing cannot be refused, so it is charged with opening. */
    public static final int OPERATIONS_EACH = 2;

    private static final long UNACKED_NOTICE_EVERY_NS = 10_000_000_000L;
    /** A consumer that waits for the quota retries more often than this. */
    private static final long UNACKED_WAIT_NS = 1_000_000_000L;

    public final SessionLoop loop;
    public final ShardLink shards;
    public final Principal principal;
    public final TenantFlow flow;
    public final SessionHeap heap;
    public final SessionRules rules;
    public final ClientLink link;
    public final ClientConnection connection;
    public final Peer peer;
    public final ClientTrace trace;
    public final ConsumerIds consumerIds;
    public final RateMeter published;
    public final RateMeter delivered;
    public final SessionStateClaims sessionStates = new SessionStateClaims(this);
    /** The requests that wait for the cluster's token buckets. */
    public final RequestsAwaitingTokens awaitingTokens = new RequestsAwaitingTokens(this);

    /**
     * Whether the node has asked the client to leave, or ends the connection for a reason of its own. The shards then
     * wait for the client; see {@link #awaitClientMs}.
     */
    public boolean dismissed;

    /** Null until the first call of {@link #batches()}. */
    public @Nullable BatchCredit batches;

    /** Null until a client with {@link Features#HOLDS} pulls its first message. */
    public @Nullable WorkerLeases workerLeases;

    /**
     * The last ack timeout that may have closed a consumer, or null. The next consumer of that queue on this connection
     * continues the timer's grace, in which no further message expires, and resets this field.
     */
    public @Nullable TimedOut lastTimeout;

    private @Nullable LeaseKeeper leases;
    private final long features;
    private int notifiedPublishEpisode;
    private int notifiedDeliverEpisode;
    private long nextUnackedNoticeNs;
    private long unackedWaitEndNs;

    /**
     * The timer of a message that has timed out in the queue at {@code address}. The client may still be working on
     * that message.
     */
    public record TimedOut(String address, AckTimer timer) {}

    public SessionScope(SessionLoop loop, AcceptedLogin login, ClientLink link, ClientConnection connection) {
        this.loop = loop;
        this.shards = loop.shards();
        this.principal =
                link.traits().has(Trait.CHECKS_TOPICS) ? login.principal().withAllTopics() : login.principal();
        this.flow = login.flow();
        this.heap = login.heap();
        this.rules = new SessionRules(flow, principal.keyName(), link::throttled);
        this.link = link;
        this.peer = link.peer();
        this.trace = loop.node().tracer().client(principal, link.traits().protocol());
        this.consumerIds = login.consumerIds();
        long nowNs = loop.timers().nowNs();
        this.published = new RateMeter(nowNs);
        this.delivered = new RateMeter(nowNs);
        this.connection = connection;
        this.nextUnackedNoticeNs = nowNs;
        this.unackedWaitEndNs = nowNs;
        this.features = login.welcome().features();
    }

    /** Returns the credit for batches with a producer stamp, and creates it at the first call. */
    public BatchCredit batches() {
        batches = batches == null ? new BatchCredit(flow, rules, loop.timers()) : batches;
        return batches;
    }

    /** Returns the keeper that extends the leases which throttled publishes are about to ack. */
    public LeaseKeeper leases() {
        leases = leases == null ? new LeaseKeeper(connection, loop.timers()) : leases;
        return leases;
    }

    /** Returns whether the client's protocol has the trait. */
    public boolean protocolHas(Trait trait) {
        return heap.protocol.has(trait);
    }

    /** Returns whether the client has requested this one of the {@link Features}, and was granted it. */
    public boolean clientHas(long feature) {
        return (features & feature) != 0;
    }

    /** Returns whether the cluster's format version includes the feature now. */
    public boolean clusterAllows(FormatFeature feature) {
        return feature.isIn(loop.directory().version());
    }

    /**
     * Returns the reason that is logged with a nack of this client. Returns null if the text is blank, if not all nodes
     * support reasons yet, or if the tenant has no heap left for it. The nack itself takes effect in any case.
     */
    public @Nullable FailureReason failureReason(String text) {
        if (text.isEmpty() || !clusterAllows(FormatFeature.FAILURE_REASONS)) {
            return null;
        }
        String name = connection.clientName();
        FailureReason reason = FailureReason.of(text, name.isBlank() ? principal.label() : name);
        return reason != null && heap.unacked.hasRoomFor(reason.heapBytes()) ? reason : null;
    }

    /**
     * Returns how long the shard waits for the client, if a consumer or session state is closed now, before it deletes
     * or expires anything for that reason. If the node has dismissed the client, that is as long as after a failure of
     * the node. Otherwise, and before {@link FormatFeature#AWAITED_CLIENTS}, it is 0.
     */
    public int awaitClientMs() {
        return dismissed && clusterAllows(FormatFeature.AWAITED_CLIENTS)
                ? loop.node().router().gatewayLostMs()
                : 0;
    }

    /** Returns this node's current view of the tenant, or null once the tenant is deleted. */
    public @Nullable TenantView tenant() {
        return loop.directory().tenant(principal.tenantId());
    }

    public Route route(GroupView group) {
        return shards.routes().of(principal.tenantId(), group.name(), group.groupId(), group.shard());
    }

    public Route route(QueueRef queue) {
        return queue.route(shards, principal.tenantId());
    }

    /**
     * Throws a {@link Refusal} unless all nodes support this one of the {@link Features}. Unlike {@link #clientHas}, it
     * does not check what the client has requested.
     */
    public void require(long feature, String request) {
        if ((Features.inVersion(loop.directory().version()) & feature) == 0) {
            throw Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "not all nodes allow the options of this " + request + " yet: " + FormatVersion.REMEDY);
        }
    }

    /** Charges a request to the tenant's rate of operations, or refuses it. */
    public void takeOperations(int count) {
        if (flow.gate.takeOperations(count) instanceof Verdict.Refused refused) {
            throw Refusal.of(refused);
        }
    }

    /** Throws a {@link Refusal} unless the tenant may add this many bytes to the charge. Charges nothing. */
    public static void requireHeap(HeapCharge charge, long bytes) {
        refuseIfFull(charge.refusal(bytes));
    }

    /** Like {@link #requireHeap}, for a request that may use the tenant's overdraft. */
    public static void requireOverdraft(HeapCharge charge, long bytes, OverdraftPurpose purpose) {
        refuseIfFull(charge.overdraftRefusal(bytes, purpose));
    }

    private static void refuseIfFull(@Nullable String heapRefusal) {
        if (heapRefusal != null) {
            throw new Refusal(ErrorCode.QUOTA_EXCEEDED, heapRefusal, 0, RefusalCause.NO_HEAP);
        }
    }

    /**
     * Sends the client the error for a protocol violation. Also ends the connection, unless the protocol can refuse
     * just this request.
     */
    public void onViolation(String message) {
        if (!link.refuse(message)) {
            disconnectAbuser(message);
        }
    }

    /** Ends the connection with {@code BAD_FRAME} and without a grace period, whatever its protocol. */
    public void disconnectAbuser(String message) {
        connection.broken(message);
    }

    /** Creates the scope in which the session reads streams. */
    public ReadScope forReads() {
        return new ReadScope(
                loop,
                loop.node().router(),
                loop.directory(),
                loop.readUsage(),
                loop.streamWaits(),
                shards.origin().pack(),
                loop.node().tokens().randomNumber(),
                principal,
                peer,
                flow,
                rules,
                heap.clients,
                delivered::add,
                link.sharedSource());
    }

    /** Returns whether the tenant is currently not a heavy user of this event loop; see {@code HeavyTenants}. */
    public boolean isLight() {
        return !loop.isHeavy(principal.tenantId());
    }

    /** Notifies the client that its publishes are throttled, once in each episode of throttling. */
    public void notifyPublishThrottled() {
        if (notifiedPublishEpisode != flow.publishThrottle.episode()) {
            notifiedPublishEpisode = flow.publishThrottle.episode();
            notifyThrottled(flow.publishThrottle);
        }
    }

    /** Notifies the client that its deliveries are throttled, once in each episode of throttling. */
    public void notifyDeliverThrottled() {
        if (notifiedDeliverEpisode != flow.deliverThrottle.episode()) {
            notifiedDeliverEpisode = flow.deliverThrottle.episode();
            notifyThrottled(flow.deliverThrottle);
        }
    }

    /**
     * Reports to the client and to the metrics, at most every 10 s, that deliveries wait for the quota of unacked
     * messages.
     */
    public void notifyUnackedFull() {
        long nowNs = loop.timers().nowNs();
        unackedWaitEndNs = nowNs + UNACKED_WAIT_NS;
        if (nowNs - nextUnackedNoticeNs >= 0) {
            nextUnackedNoticeNs = nowNs + UNACKED_NOTICE_EVERY_NS;
            flow.gate.awaitsUnacked();
            link.throttled(new Throttling(
                    "unackedMessages", "tenant", /* waitMs= */ 0, /* tokensLeft= */ 0, /* perSecond= */ 0));
        }
    }

    /** Returns whether a consumer has waited for the quota of unacked messages within the last second. */
    public boolean waitsForUnackedQuota() {
        return loop.timers().nowNs() - unackedWaitEndNs < 0;
    }

    private void notifyThrottled(Throttle throttle) {
        Verdict.Paced reason = throttle.reason();
        if (reason != null) {
            int waitMs = (int) Math.min(Integer.MAX_VALUE, throttle.turnMs());
            link.throttled(new Throttling(reason.limit(), "tenant", waitMs, reason.tokensLeft(), reason.perSecond()));
        }
    }

    /**
     * Returns the most bytes that these messages take as text in a JSON protocol; 0 if the protocol only copies them.
     */
    public long textBytes(ByteBuffer messages, int count) {
        return protocolHas(Trait.ESCAPES_MESSAGES) ? EscapedText.maxBytes(messages, count) : 0;
    }

    /**
     * Reserves memory for the text of a response; see {@link #textBytes}. Returns null if there is no memory now; that
     * never happens for 0 bytes. If the reservation is a loan, and the client keeps it for too long while others wait,
     * the connection is aborted.
     *
     * @param retry runs once when the caller should try again; null for no such call
     */
    public @Nullable Reservation reserveResponse(long textBytes, @Nullable Runnable retry) {
        Reservation reservation = Reservation.forOutput(peer, textBytes, retry);
        if (reservation != null && textBytes > 0) {
            reservation.whenOverdue(link::abort);
        }
        return reservation;
    }
}
