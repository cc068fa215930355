package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One client as the gateway's core sees it; a protocol feeds it with what the client sent, translated to frames.
 *
 * <p>The client logs in first, by {@link #open} or a CONNECT frame. <em>Confined to:</em> the event loop that it was
 * accepted on.
 */
public interface ClientConnection {
    /**
     * Logs the client in. Its link is sent a {@link io.sluice.protocol.frame.Connected}, or, perhaps later, a
     * {@link io.sluice.protocol.frame.Failure} without a request id before it is closed.
     */
    void open(Login login);

    /** Something arrived from the client, whole or not: it is alive. */
    void received(int bytes);

    /** A whole frame; messages in it must stay readable as long as they are reachable (unpooled memory). */
    void accept(Frame frame);

    /**
     * What the client sent is not of its protocol: it is told so and closed. {@code problem} says what is wrong and
     * where.
     */
    void broken(String problem);

    /** The client's tenant holds much of the memory that the node lacks: the client is told so and closed. */
    void overloaded();

    /** The client takes data again after {@link Peer#writable()} was false. */
    void writable();

    /** The client ends the connection as its protocol has it, so no message can be why. {@link #closed()} follows. */
    void leaving();

    /** The socket is gone. */
    void closed();

    /** The largest message in wire form that the node and the client's tenant allow now. */
    default int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    /** Replaces {@link Login#silenceMs}, for protocols that agree on heartbeats after the login. */
    default void permitSilence(int silenceMs) {}

    /**
     * Lets the connection last as long as another secret of the same login: a newer JWT, or the next secret of a
     * rotated key. Costs an operation. A refusal changes nothing. Only after the login.
     */
    default Verdict renew(String secret) {
        throw new IllegalStateException("the client has not logged in");
    }

    /** Until the client's JWT or certificate expires, and at least 1. For a key it is 0. */
    default long loginLeftMs() {
        return 0;
    }

    /** The identity of the client; null before its login. */
    default @Nullable Principal principal() {
        return null;
    }

    /**
     * Finds a durable subscription by its name, in the topics that the client may consume. Each topic that is searched
     * costs an operation. Fails with a {@code GatewayRefusal}.
     *
     * @param likelyQueue {@code group/queue} that is searched first, or empty
     */
    default Future<Optional<SubscriptionPlace>> findSubscription(String name, String likelyQueue) {
        return Future.succeededFuture(Optional.empty());
    }

    /** The tenant as this node knows it now; null unless the client is logged in. */
    default @Nullable TenantView tenant() {
        return null;
    }

    /** Null while the client has no session, or its tenant has no such rates. */
    default @Nullable PublishRules publishRules() {
        return null;
    }

    /** Null while the client has no session. */
    default @Nullable BatchPace batchPace() {
        return null;
    }

    /** Only after the login. */
    default StreamReader streams() {
        throw new IllegalStateException("the client has not logged in");
    }

    /** Empty once that consumer has ended. */
    default Optional<ConsumerControl> consumer(int handle) {
        return Optional.empty();
    }

    /**
     * For {@link io.sluice.protocol.frame.Publish.Section#presence}, with any producer of this event loop. It is 0 if
     * the client has no presence in the group.
     */
    default long presenceIn(String group) {
        return 0;
    }

    /** The size of a batch. Its first message may exceed the bytes. */
    record BatchRoom(long count, long bytes) {}

    /**
     * What can be published now without a refusal for a rate; a count of 0 means to wait. Credit does not promise that,
     * since credit that was not used at once has no tokens behind it.
     */
    default BatchRoom batchRoom() {
        return new BatchRoom(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Opens a producer that the client did not ask for. It costs no operations, unless it stays unused. */
    default void openInternal(OpenProducer open) {
        accept(open);
    }

    /**
     * Where a growing prefetch starts that the client did not ask for: at {@link ClientLink#usualPrefetch}, or lower
     * if the tenant's whole quota is less.
     */
    default int firstPrefetch() {
        return 1;
    }

    /** For what the protocol keeps beyond its {@link Footprint}. Only after the login. */
    default HeapCharge heap() {
        throw new IllegalStateException("the client has not logged in");
    }

    /** The same for what it keeps for each unacked delivery. Deliveries wait while that is too much. */
    default HeapCharge unackedHeap() {
        return heap();
    }
}
