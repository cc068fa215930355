package io.sluice.gateway.spi;

import io.sluice.metrics.IgnoredSetting;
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
 * The gateway's side of one client connection, from the login until the socket closes. A protocol calls it to report
 * what the client does, and to run the client's {@link Operations}. The calls in the other direction go to the
 * protocol's {@link ClientLink}.
 *
 * <p><em>Confined to:</em> the event loop that accepted the connection.
 */
public interface ClientConnection {
    /**
     * Logs the client in. On success, the gateway calls {@link ClientLink#loggedIn}. Otherwise it calls
     * {@link ClientLink#refused}, perhaps after a delay, and closes the link.
     */
    void open(Login login);

    /**
     * Returns the {@link Login#silenceMs} for a client that requests this heartbeat interval.
     *
     * @param heartbeatMs 0 for the node's default
     */
    int silenceMs(int heartbeatMs);

    /**
     * Lets a client whose first request carries its login send more than {@link Wire#MAX_BYTES_BEFORE_LOGIN}. Until the
     * login, the tenant is unknown, so the bytes count towards the memory limit of the client's network, as the bodies
     * of HTTP requests do. Call it at most once.
     *
     * @return false if the request is larger than the largest frame plus {@code MAX_BYTES_BEFORE_LOGIN}, or if no
     *     memory is available
     */
    boolean expectLargeLogin(int bytes);

    /** Records that bytes have arrived, even if they are not a whole frame. They show that the client is alive. */
    void received(int bytes);

    /**
     * Runs a task with the client's operations, or does nothing if the client is not logged in. If the task throws a
     * {@link Refusal}, that goes to {@link ClientLink#refused}. Any other exception ends only this connection.
     */
    void run(Consumer<Operations> task);

    /**
     * Like {@link #run}, but a refusal fails the returned future. If the client is not logged in, the future never
     * completes.
     */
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

    /**
     * Requests a response to the client's heartbeat. The gateway calls {@link ClientLink#heartbeatDue}, at a limited
     * rate.
     */
    void answerHeartbeat();

    /** Ends the session in an orderly way, and closes the link. */
    void logOut();

    /**
     * Refuses the client with {@code BAD_FRAME} and closes the connection, because its input violates the protocol.
     *
     * @param problem says what is wrong, and where
     */
    void broken(String problem);

    /**
     * Refuses the client and closes the connection, because the node is short of memory and the client's tenant uses
     * much of it.
     */
    void overloaded();

    /** Reports that the client reads its output again, after {@link Peer#writable()} returned false. */
    void writable();

    /**
     * Reports that the client is disconnecting in the orderly way of its protocol. After an abrupt disconnect, its
     * unacked messages would be suspected of having crashed it. Call {@link #closed()} afterwards.
     */
    void leaving();

    /**
     * Reports that the protocol is ending the connection because of the node, not because of the client. The client's
     * temporary queues and subscriptions then wait for it to reconnect.
     */
    void sendingAway();

    /** Reports that the socket is closed. */
    void closed();

    /** Returns the size of the largest message in wire form that the node and the client's tenant allow now. */
    int maxMessageBytes();

    /**
     * Counts messages that the protocol itself has rejected, for the tenant's metrics. The gateway counts its own
     * rejections. Does nothing before the login.
     */
    void countRejected(ErrorCode code, int count);

    /**
     * Reports to the tenant that the client has sent a setting without effect. A repeat is only counted. Does nothing
     * unless the client is logged in.
     *
     * @param setting the result of {@link io.sluice.metrics.SettingScope#ignored}; null does nothing
     * @param queue the queue, topic or exchange that the setting concerns, as {@code group/name}, or empty
     */
    void reportIgnored(@Nullable IgnoredSetting setting, String queue);

    /** Sets the client's name if its login had none, for protocols in which a client names itself after the login. */
    void nameClient(String name);

    /** Returns the name that the client gave itself, or an empty string. */
    default String clientName() {
        return "";
    }

    /** Replaces {@link Login#silenceMs}, for protocols that agree on heartbeats after the login. */
    void permitSilence(int silenceMs);

    /**
     * Extends the connection's lifetime to that of another secret of the same login: a newer JWT, or the next secret of
     * a rotated API key. This counts as one operation of the tenant. A refusal changes nothing. Call it only after the
     * login.
     */
    Verdict renew(String secret);

    /**
     * Returns the time until the client's JWT or certificate expires, which is at least 1. Returns 0 for an API key.
     */
    long loginLeftMs();

    /** Returns the identity of the client, or null before its login. */
    @Nullable
    Principal principal();

    /** Returns this node's current view of the client's tenant, or null unless the client is logged in. */
    @Nullable
    TenantView tenant();

    /** Returns the client's limit rules for publishing, or null if it is not logged in or its tenant has none. */
    @Nullable
    PublishRules publishRules();

    /** Returns the throttle for the client's indivisible batches, or null if the client is not logged in. */
    @Nullable
    BatchThrottle batchThrottle();

    /** Returns how long an operation that begins now would wait for the tenant's rate limit; 0 before the login. */
    long operationsPauseMs();

    /** Returns the client's reader of streams. Call it only after the login. */
    StreamReader streams();

    /** Returns the time since this node last delayed the client's publishes or input, or 0 if it does so now. */
    long msSinceHeldBack();

    /** Returns the control of the consumer with this handle, or empty if that consumer has ended. */
    Optional<ConsumerControl> consumer(int handle);

    /**
     * Returns the number that identifies the session state, such as an MQTT session, which the client has claimed in
     * the queue group; 0 if it has none there. Any producer of this event loop can use the number as
     * {@link io.sluice.protocol.frame.Publish.Section#presence}.
     */
    long sessionStateIn(String group);

    /** The maximum size of a batch, in messages and bytes. The first message alone may exceed the bytes. */
    record BatchLimit(long count, long bytes) {
        public BatchLimit within(BatchLimit other) {
            return new BatchLimit(Math.min(count, other.count), Math.min(bytes, other.bytes));
        }
    }

    /**
     * Returns how much can be published now without a refusal for a rate limit. A count of 0 means that the caller must
     * wait. A producer's publish credit does not guarantee this, because the rate limit's tokens do not stay reserved
     * for credit that is not used at once.
     */
    BatchLimit batchLimit();

    /**
     * Returns the prefetch count with which to subscribe: the wanted one, unless the tenant's quota is smaller.
     *
     * @param wantedCount {@link Integer#MAX_VALUE} for no limit
     */
    int firstPrefetch(int wantedCount);

    /**
     * Returns the counter for the heap that the protocol uses beyond the sizes in its {@link LinkTraits}. Call it only
     * after the login.
     */
    HeapCharge heap();

    /**
     * Like {@link #heap}, for what the protocol stores for each unacked delivery. Deliveries wait while this counter is
     * too high.
     */
    HeapCharge unackedHeap();

    /**
     * Returns the rate limit or memory shortage that delays this client's publishes or would delay one now, or null.
     */
    @Nullable
    Hold publishHold();
}
