package io.sluice.gateway.spi;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.Decision;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.protocol.frame.Claim.Will;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.PartitionTags;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.Received.Item;
import io.sluice.protocol.frame.SettleReceipts.Action;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a client that has logged in, whatever its protocol. The gateway applies permissions, limits, memory
 * accounting and flow control to them. Each operation follows the rules of its frame in docs/reference/protocol.md.
 * Queues are named {@code group/queue}.
 *
 * <p>A <em>handle</em> is the number of a producer or consumer within its connection. To <em>settle</em> a message is
 * to ack or nack it: a pushed delivery by its <em>tag</em>, a pulled message by its <em>receipt</em>. A <em>session
 * state</em> is a set of key-value entries that a shard stores under a client id, such as an MQTT session.
 *
 * <p>Call the operations through {@link ClientConnection#ask} or {@link ClientConnection#run}, which catch the
 * {@link Refusal} that they may throw. Futures fail only with a refusal. A future completes before any event that
 * results from its operation, and may never complete once the session has ended. <em>Confined to:</em> the connection's
 * event loop.
 */
public interface Operations {
    /**
     * Describes a consumer that has been opened or resumed.
     *
     * @param consumerId the id with which another connection can resume the consumer
     * @param retainsMessages whether the queue or subscription certainly keeps its messages when it has no consumer;
     *     false after a resume
     * @param offset for a consumer of one stream or one partition, the lowest offset that its subscription had not
     *     acked when it subscribed, after any seek; the stream's next offset if all were acked. Otherwise 0, also after
     *     a resume
     */
    record SubscribeResult(
            int handle,
            long consumerId,
            int prefetchCount,
            int prefetchBytes,
            boolean ordersByKey,
            QueueBounds bounds,
            boolean retainsMessages,
            long offset) {}

    /**
     * A requested change of a consumer's prefetch.
     *
     * @param count the maximum number of unacked messages; {@link Integer#MAX_VALUE} for no limit
     * @param isCeiling whether a count above the tenant's quota is accepted, and served as far as the quota allows
     * @param stops whether deliveries stop permanently. The consumer keeps its unacked messages
     */
    record PrefetchRequest(int count, int bytes, boolean isCeiling, boolean stops) {}

    /**
     * The state from which a client resumes a consumer of a lost connection.
     *
     * @param lastTag the last tag that the client received
     * @param repeatedCount how many settlements the client will send again; further deliveries wait for them
     * @param received the client's last deliveries from each partition; null if the client does not report them
     */
    record Resumption(
            long consumerId,
            long lastTag,
            int repeatedCount,
            @Nullable List<PartitionTags> received) {}

    /** A pull receive. {@code maxBytes} and {@code leaseMs} may be 0 for their defaults. */
    record Pull(String queue, SubscriptionSpec spec, int maxMessages, int maxBytes, int waitMs, int leaseMs) {}

    /** The result of a pull receive: messages of one partition, or none if the wait timed out. */
    record Pulled(List<Item> items, int partition) {}

    /**
     * One page of browsed messages.
     *
     * @param next the value of {@code after} for the next page; 0 if this is the last page
     */
    record Page(long next, List<Item> items) {}

    /** Describes a queue after a declaration. */
    record DeclareResult(boolean created, boolean temporary, long messages, int consumers, LocalQueueSpec spec) {}

    /**
     * A claimed session state.
     *
     * @param state its entries
     */
    record SessionState(long id, boolean resumed, Map<String, String> state) {}

    /**
     * A change of a session state.
     *
     * @param state the entries to set; an empty value removes its entry
     * @param leave whether the connection gives up its claim
     * @param expiryMs how long the session state remains after its connection has left, or a negative number to keep
     *     the current duration
     */
    record SessionStateChange(Map<String, String> state, boolean dropWill, boolean leave, long expiryMs) {
        /** Ends the session state at once, without publishing its will. */
        public static final SessionStateChange END =
                new SessionStateChange(Map.of(), /* dropWill= */ true, /* leave= */ true, /* expiryMs= */ 0);

        public static SessionStateChange set(Map<String, String> state) {
            return new SessionStateChange(state, false, false, ChangePresence.SAME_EXPIRY);
        }
    }

    Future<ClientProducer> openProducer(ClientProducer.OpenRequest requested, ClientProducer.Listener listener);

    /**
     * Returns the producer with this handle, or null if there is none. If the handle was never opened, this method also
     * reports a protocol violation by the client; it does not throw.
     *
     * @param use names the request in the text of that violation
     */
    @Nullable
    ClientProducer producer(int handle, String use);

    /** Opens a consumer. Its deliveries and other events go to the client's {@link ClientLink}. */
    Future<SubscribeResult> subscribe(String queue, SubscriptionSpec spec, int prefetchCount, int prefetchBytes);

    /** Takes over a consumer of the earlier connection whose resume token the login presented. */
    Future<SubscribeResult> resume(String queue, int prefetchCount, int prefetchBytes, Resumption from);

    /**
     * Settles pushed deliveries.
     *
     * @param outcome null for an ack
     * @param delayMs the delay of a requeue
     */
    default void settle(int handle, @Nullable Outcome outcome, long delayMs, Ranges tags) {
        settle(handle, outcome, RequeueReason.NONE, delayMs, tags);
    }

    /**
     * Settles pushed deliveries.
     *
     * @param reason the reason for a requeue; any other than {@code NONE} replaces the delay
     */
    default void settle(int handle, @Nullable Outcome outcome, RequeueReason reason, long delayMs, Ranges tags) {
        settle(handle, outcome, reason, delayMs, tags, "");
    }

    /**
     * Settles pushed deliveries.
     *
     * @param why the client's text for a requeue or a discard, or empty. Any text is valid; see {@link
     *     io.sluice.protocol.LastFailure#clean}
     */
    void settle(int handle, @Nullable Outcome outcome, RequeueReason reason, long delayMs, Ranges tags, String why);

    /**
     * Acks messages of a stream for the subscription of a consumer, wherever they are: at any consumer, requeued,
     * unread or still scheduled. The consumer must read one partition. The future completes when the acks are applied.
     * If it fails, some of them may be applied too. A consumer that has any of the messages learns of it through
     * {@link ConsumerListener#ackedElsewhere}.
     */
    Future<Void> ackOffsets(int handle, AckedOffsets acked);

    /**
     * Sends a consumer's delayed acks to its shard now. The gateway delays acks only for a client with the feature
     * {@code DELAYED_ACKS}.
     */
    void flushAcks(int handle);

    /**
     * Changes a consumer's prefetch.
     *
     * @param response completes with the last tag that was delivered under the earlier prefetch. It never completes if
     *     a later change replaces this one, or the consumer ends. If it is null, a refusal for the tenant's quota is
     *     reported to {@link ClientLink#throttled}
     */
    void setPrefetch(int handle, PrefetchRequest requested, @Nullable Promise<Long> response);

    default Future<Long> awaitPrefetch(int handle, PrefetchRequest requested) {
        Promise<Long> response = Promise.promise();
        setPrefetch(handle, requested, response);
        return response.future();
    }

    /**
     * Closes a consumer.
     *
     * @param delete whether its durable subscription is deleted too
     */
    void unsubscribe(int handle, boolean delete);

    /**
     * Starts a pull receive.
     *
     * @param name identifies it for {@link #cancelReceive}; it must be unique among the client's waiting receives
     */
    Future<Pulled> receive(Object name, Pull pull);

    /** Cancels a pull receive. If it is still waiting, it completes without messages. */
    void cancelReceive(Object name);

    default Future<List<State>> settleReceipts(Action action, long delayMs, List<byte[]> receipts) {
        return settleReceipts(action, RequeueReason.NONE, delayMs, receipts);
    }

    /**
     * Settles pulled messages by their receipts.
     *
     * @param reason the reason for a requeue; any other than {@code NONE} replaces the delay
     */
    default Future<List<State>> settleReceipts(
            Action action, RequeueReason reason, long delayMs, List<byte[]> receipts) {
        return settleReceipts(action, reason, delayMs, receipts, "");
    }

    /** Settles pulled messages by their receipts, with the client's text for a requeue or a discard. */
    Future<List<State>> settleReceipts(
            Action action, RequeueReason reason, long delayMs, List<byte[]> receipts, String why);

    Future<Page> browse(String queue, long after, int maxMessages, String where);

    /**
     * Applies a {@link DeclareAction} to a queue.
     *
     * @param conditions the condition bits that {@link DeclareAction} defines
     */
    Future<DeclareResult> declare(DeclareAction action, String queue, int conditions, LocalQueueSpec spec);

    Future<Void> changeRouting(String group, RoutingChange change);

    /** Claims the session state of a client id in a queue group for this connection. */
    Future<SessionState> claim(String group, String clientId, ClaimMode mode, long expiryMs, @Nullable Will will);

    /** Changes the connection's session state in a queue group. Changes take effect in the order of the calls. */
    Future<Void> changeSessionState(String group, SessionStateChange change);

    /** Performs one step of a Kafka transaction. After {@code UNAVAILABLE}, the step may have been applied. */
    Future<StepOutcome> transact(String group, TransactionStep step);

    /**
     * Cancels a scheduled message, or commits or rolls back a prepared one. Such a message is published like any other,
     * with a {@link io.sluice.protocol.Deferral}. Requires the permission to publish to the queue. After
     * {@code UNAVAILABLE} the decision may have been applied; retry the call to find out.
     *
     * @param token a random number that is the same in each retry. It keeps a late retry from affecting a newer message
     *     with the same id
     */
    Future<DeferralOutcome> decide(String queue, String id, Decision decision, long token);

    /**
     * Like {@link #decide(String, String, Decision, long)}, for a protocol whose requests carry no token. Each call
     * generates a random token. So the client's retry counts as a new decision, and applies to whichever message has
     * the id at that time.
     */
    default Future<DeferralOutcome> decide(String queue, String id, Decision decision) {
        return decide(queue, id, decision, ThreadLocalRandom.current().nextLong());
    }

    /**
     * Lists the scheduled or the prepared messages of a queue. Needs the permission to consume it.
     *
     * @param after the text of the last page's cursor, or empty
     */
    Future<DeferredPage> listDeferred(String queue, boolean prepared, String after, int maxMessages);

    /** As {@link #listDeferred}, for the repeating schedules of a queue. */
    Future<SchedulePage> listSchedules(String queue, String after, int maxMessages);

    /**
     * Returns overdue prepared messages that this client's API key has published in the queue group under this owner.
     * The client should commit or roll back each of them. No other client gets them until
     * {@link io.sluice.protocol.Deferral#CHECK_INTERVAL_MS} has passed. The call does not wait for messages, and
     * appends nothing to the Raft log if none is overdue.
     */
    Future<List<DeferredPage.Item>> checkPrepared(String group, String owner, int maxMessages);

    /** Lets the client receive replies. Completes at once, with the address to which other clients send them. */
    Future<String> openReplies();

    /**
     * Sends a reply to the connection that has this address.
     *
     * @param confirmed whether to complete only when that connection has received the reply, or has ended
     */
    Future<Void> reply(String address, ByteBuffer message, boolean confirmed);

    /**
     * Finds a durable subscription by its name, in the topics that the client may consume. Each topic that is searched
     * counts as one operation of the tenant.
     *
     * @param likelyQueue the topic to search first, or empty
     */
    Future<Optional<FoundSubscription>> findSubscription(String name, String likelyQueue);

    /**
     * Completes with the lowest offset that a durable subscription has not acked, or with 0 if there is no such
     * subscription. It counts towards the tenant's rate limit for operations, and appends nothing to the Raft log.
     *
     * @param stream a partition, or a stream without partitions
     * @param name must not be empty
     */
    Future<Long> subscriptionOffset(String stream, String name);
}
