package io.sluice.gateway.session;

import io.sluice.gateway.flow.Pace;
import io.sluice.gateway.flow.Refusal;
import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.flow.TenantFlow;
import io.sluice.gateway.read.ReadScope;
import io.sluice.gateway.shards.ShardLink;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.session.EscapedText;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.trace.ClientTrace;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Throttled;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.Verdict;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the producers and consumers of one session share. <em>Confined to:</em> the connection's event loop. */
final class SessionScope {
    private static final long TELL_UNACKED_EVERY_NS = 10_000_000_000L;

    final Loop loop;
    final ShardLink shards;
    final Principal principal;
    final TenantFlow flow;
    final SessionHeap heap;
    final SessionRules rules;
    final ClientLink link;
    final Peer peer;
    final ClientTrace trace;
    final ConsumerIds consumerIds;
    final ReturningConsumers returning = new ReturningConsumers(this);
    final Rate published;
    final Rate delivered;
    final PresenceSession presences = new PresenceSession(this);
    final boolean wantsDurability;
    final boolean wantsPartitions;
    final boolean wantsLeaderHints;
    private final Consumer<Refusal> fatal;
    private final boolean wantsSettled;
    private int toldPublishEpisode;
    private int toldDeliverEpisode;
    private long tellUnackedNs;

    /** @param fatal ends the connection for what the client did */
    SessionScope(Loop loop, Handshake.Opened opened, ClientLink link, Consumer<Refusal> fatal) {
        this.loop = loop;
        this.shards = loop.shards();
        this.principal = link.checksTopics() ? opened.principal().withAllTopics() : opened.principal();
        this.flow = opened.flow();
        this.heap = opened.heap();
        this.rules = new SessionRules(flow, principal.keyName(), link::send);
        this.link = link;
        this.peer = link.peer();
        this.trace = loop.tracer().client(principal, link.protocol());
        this.consumerIds = opened.consumerIds();
        long nowNs = loop.timers().nowNs();
        this.published = new Rate(nowNs);
        this.delivered = new Rate(nowNs);
        this.fatal = fatal;
        this.tellUnackedNs = nowNs;
        this.wantsDurability = (opened.connected().features() & Features.DURABILITY) != 0;
        this.wantsPartitions = (opened.connected().features() & Features.PARTITIONS) != 0;
        this.wantsLeaderHints = (opened.connected().features() & Features.LEADER_HINTS) != 0;
        this.wantsSettled = (opened.connected().features() & Features.SETTLED) != 0;
    }

    boolean wantsSettled() {
        return wantsSettled;
    }

    /** Refuses one request; the connection goes on. */
    void refuse(int requestId, ErrorCode code, String message) {
        link.send(new Failure(requestId, code, message));
    }

    /** Whether the cluster has the features that a request needs; if not, the request was refused. */
    boolean supports(int requestId, Frame request) {
        long needed = request.neededFeatures();
        if (needed != 0 && (needed & ~Features.inVersion(loop.directory().version())) != 0) {
            refuse(
                    requestId,
                    ErrorCode.UNAVAILABLE,
                    "not all nodes know the options of this " + request.type() + " yet: finish their upgrade");
            return false;
        }
        return true;
    }

    /** Takes operations of the tenant for one request; false if there are too few left, and the request was refused. */
    boolean takeOperations(int requestId, int count) {
        if (flow.gate.takeOperations(count) instanceof Verdict.Refused refused) {
            Refusal refusal = Refusal.of(refused);
            link.send(new Failure(requestId, refusal.code(), refusal.message(), refusal.retryAfterMs()));
            return false;
        }
        return true;
    }

    /** Whether the tenant may hold so much more for its clients; if not, the request was refused. */
    boolean hasHeap(int requestId, long bytes) {
        String full = heap.clients.refusal(bytes);
        if (full != null) {
            refuse(requestId, ErrorCode.QUOTA_EXCEEDED, full);
        }
        return full == null;
    }

    /** What the client sent makes no sense. */
    void violated(String message) {
        if (!link.refuse(message)) {
            abused(message);
        }
    }

    /** The client costs more than it may: the connection ends, whatever the protocol. */
    void abused(String message) {
        fatal.accept(Refusal.of(ErrorCode.BAD_FRAME, message));
    }

    ReadScope forReads() {
        return new ReadScope(
                loop,
                loop.router(),
                loop.directory(),
                loop.readUsage,
                shards.origin().pack(),
                loop.tokens().randomNumber(),
                principal,
                peer,
                flow,
                rules,
                heap.clients,
                delivered::add);
    }

    boolean isLight() {
        return !loop.isHeavy(principal.tenantId());
    }

    /** Says once an episode that publishing is held back. */
    void tellPublishThrottled() {
        if (toldPublishEpisode != flow.publishPace.episode()) {
            toldPublishEpisode = flow.publishPace.episode();
            tell(flow.publishPace);
        }
    }

    /** Says once an episode that deliveries are held back. */
    void tellDeliverThrottled() {
        if (toldDeliverEpisode != flow.deliverPace.episode()) {
            toldDeliverEpisode = flow.deliverPace.episode();
            tell(flow.deliverPace);
        }
    }

    /** Tells the client and the metrics, now and then, that deliveries wait for the quota of unacked messages. */
    void tellUnackedFull() {
        long nowNs = loop.timers().nowNs();
        if (nowNs - tellUnackedNs >= 0) {
            tellUnackedNs = nowNs + TELL_UNACKED_EVERY_NS;
            flow.gate.awaitsUnacked();
            link.send(new Throttled("unackedMessages", "tenant", 0, 0, 0));
        }
    }

    private void tell(Pace pace) {
        Verdict.Paced reason = pace.reason();
        if (reason != null) {
            int waitMs = (int) Math.min(Integer.MAX_VALUE, pace.turnMs());
            link.send(new Throttled(reason.limit(), "tenant", waitMs, reason.tokensLeft(), reason.perSecond()));
        }
    }

    /** What the link makes of these messages beyond copying them. */
    long textBytes(ByteBuffer messages, int count) {
        return link.escapesMessages() ? EscapedText.mostBytes(messages, count) : 0;
    }

    /** Null without room. @param retry see {@link Reservation#forOutput} */
    @Nullable
    Reservation reserveAnswer(long textBytes, @Nullable Runnable retry) {
        Reservation room = Reservation.forOutput(peer, textBytes, retry);
        if (room != null && textBytes > 0) {
            room.whenOverdue(link::abort);
        }
        return room;
    }
}
