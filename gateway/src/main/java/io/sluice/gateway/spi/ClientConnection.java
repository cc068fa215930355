package io.sluice.gateway.spi;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One client as the gateway's core sees it, from its login to the end of its socket.
 *
 * <p><em>Confined to:</em> the event loop that it was accepted on.
 */
public interface ClientConnection {
    /** Its link hears {@link ClientLink#loggedIn}; or, perhaps later, {@link ClientLink#refused}, and is closed. */
    void open(Login login);

    /** The {@link Login#silenceMs} for a client that wishes for such heartbeats; 0 stands for the node's. */
    int silenceMs(int heartbeatMs);

    /**
     * Lets a client whose first request carries its login send more than {@link Wire#MAX_BYTES_BEFORE_LOGIN}. Until
     * the login, the bytes count for the client's network, as the bodies of HTTP requests do. Call it at most once.
     *
     * @return false if the request exceeds the largest frame by more than that limit, or finds no memory
     */
    boolean expectLargeLogin(int bytes);

    /** Something arrived from the client, whole or not: it is alive. */
    void received(int bytes);

    /**
     * Runs operations of the client, and does nothing unless it has a session. A bug in them ends only this connection.
     * A refusal goes to {@link ClientLink#refused}.
     */
    void run(Consumer<Operations> task);

    /** As {@link #run}, but a refusal fails the future. Without a session, that never completes. */
    default <T> Future<T> ask(Function<Operations, Future<T>> request) {
        Promise<T> response = Promise.promise();
        run(session -> {
            try {
                request.apply(session).onComplete(response);
            } catch (Refusal refusal) {
                response.fail(refusal);
            }
        });
        return response.future();
    }

    /** The client asks whether this node is alive. Its link hears {@link ClientLink#heartbeatDue}, within a rate. */
    void answerHeartbeat();

    /** Ends the session in order, and closes the link. */
    void logOut();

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

    /** The protocol ends the connection for a reason of the node, so queues and subscriptions wait for the client. */
    void sendingAway();

    /** The socket is gone. */
    void closed();

    /** The largest message in wire form that the node and the client's tenant allow now. */
    int maxMessageBytes();

    /**
     * Counts messages that the protocol has rejected by itself, for the tenant's metrics. The core counts those that it
     * rejects. Does nothing before the login.
     */
    void countRejected(ErrorCode code, int count);

    /** Replaces {@link Login#silenceMs}, for protocols that agree on heartbeats after the login. */
    void permitSilence(int silenceMs);

    /**
     * Lets the connection last as long as another secret of the same login: a newer JWT, or the next secret of a
     * rotated key. Costs an operation. A refusal changes nothing. Only after the login.
     */
    Verdict renew(String secret);

    /** Until the client's JWT or certificate expires, and at least 1. For a key it is 0. */
    long loginLeftMs();

    /** The identity of the client; null before its login. */
    @Nullable
    Principal principal();

    /** The tenant as this node knows it now; null unless the client is logged in. */
    @Nullable
    TenantView tenant();

    /** Null while the client has no session, or its tenant has no such rates. */
    @Nullable
    PublishRules publishRules();

    /** Null while the client has no session. */
    @Nullable
    BatchThrottle batchThrottle();

    /** How long an operation that begins now waits for the tenant's rate; 0 without a session. */
    long operationsPauseMs();

    /** Only after the login. */
    StreamReader streams();

    /** How long ago this node last held back the client's publishes or input; 0 if it does so now. */
    long msSinceHeldBack();

    /** Empty once that consumer has ended. */
    Optional<ConsumerControl> consumer(int handle);

    /**
     * For {@link io.sluice.protocol.frame.Publish.Section#presence}, with any producer of this event loop. It is 0 if
     * the client has no session state in the group.
     */
    long sessionStateIn(String group);

    /** The size of a batch. Its first message may exceed the bytes. */
    record BatchLimit(long count, long bytes) {
        public BatchLimit within(BatchLimit other) {
            return new BatchLimit(Math.min(count, other.count), Math.min(bytes, other.bytes));
        }
    }

    /**
     * What can be published now without a refusal for a rate; a count of 0 means to wait. Credit does not promise that,
     * since credit that was not used at once has no tokens behind it.
     */
    BatchLimit batchLimit();

    /**
     * Where a growing prefetch starts that the client did not ask for: at {@link LinkTraits#usualPrefetch}, or lower
     * if the tenant's whole quota is less.
     */
    int firstPrefetch();

    /** For what the protocol keeps beyond its {@link LinkTraits}. Only after the login. */
    HeapCharge heap();

    /** The same for what it keeps for each unacked delivery. Deliveries wait while that is too much. */
    HeapCharge unackedHeap();

    /** The rate or the memory for which publishes of this client wait now, or would; else null. */
    @Nullable
    Hold publishHold();
}
