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
 * What a client that has logged in can do, in any protocol. Permissions, limits, memory and flow control are applied
 * below. Each operation has the rules of its frame in docs/reference/protocol.md; queues are {@code group/queue}.
 *
 * <p>Call them through {@link ClientConnection#ask} or {@link ClientConnection#run}, which catch the {@link Refusal}
 * that they may throw. Futures fail only with a refusal. They complete before anything that follows from them, and may
 * never do so once the session has ended. <em>Confined to:</em> the connection's event loop.
 */
public interface Operations {
    /**
     * An open consumer.
     *
     * @param consumerId by which it is resumed
     * @param lasting whether the messages are known to wait when no consumer is left; false after a resume
     * @param offset for a consumer of one stream or one partition, the lowest offset that its subscription had not
     *     acked when it subscribed, after any seek; the stream's next offset if all were acked. Otherwise 0, also
     *     after a resume
     */
    record SubscribeResult(
            int handle,
            long consumerId,
            int prefetchCount,
            int prefetchBytes,
            boolean ordersByKey,
            QueueBounds bounds,
            boolean lasting,
            long offset) {}

    /**
     * @param count {@link Integer#MAX_VALUE} stands for no limit
     * @param grows whether it grows up to the count as it is used
     * @param stops whether no delivery follows, for good. The consumer keeps its unacked messages
     */
    record PrefetchRequest(int count, int bytes, boolean grows, boolean stops) {}

    /**
     * Where a consumer of a lost connection stands.
     *
     * @param repeatedCount settlements that the client sends again, and that precede further deliveries
     * @param received its last deliveries from several partitions; null if the client does not tell them
     */
    record Resumption(
            long consumerId,
            long lastTag,
            int repeatedCount,
            @Nullable List<PartitionTags> received) {}

    /** A pull receive. Bytes and lease may be 0 for the default. */
    record Pull(String queue, SubscriptionSpec spec, int maxMessages, int maxBytes, int waitMs, int leaseMs) {}

    /** Messages of one partition; none if nothing came in time. */
    record Pulled(List<Item> items, int partition) {}

    /** @param next the place to go on after; 0 at the end */
    record Page(long next, List<Item> items) {}

    /** A queue as a declaration found or left it. */
    record DeclareResult(boolean created, boolean local, long messages, int consumers, LocalQueueSpec spec) {}

    /** @param state its entries */
    record SessionState(long id, boolean resumed, Map<String, String> state) {}

    /** @param state entries to set; an empty value removes one @param expiryMs negative to keep it */
    record SessionStateChange(Map<String, String> state, boolean dropWill, boolean leave, long expiryMs) {
        /** Ends the session state at once, without its will. */
        public static final SessionStateChange END = new SessionStateChange(Map.of(), true, true, 0);

        public static SessionStateChange set(Map<String, String> state) {
            return new SessionStateChange(state, false, false, ChangePresence.SAME_EXPIRY);
        }
    }

    Future<ClientProducer> openProducer(ClientProducer.OpenRequest wish, ClientProducer.Listener listener);

    /** Null once it has ended. @param use names the request in the error for a handle that never was */
    @Nullable
    ClientProducer producer(int handle, String use);

    /** The client's {@link ClientLink} hears of the consumer from then on. */
    Future<SubscribeResult> subscribe(String queue, SubscriptionSpec spec, int prefetchCount, int prefetchBytes);

    /** Takes over a consumer of the connection whose token the login showed. */
    Future<SubscribeResult> resume(String queue, int prefetchCount, int prefetchBytes, Resumption from);

    /** @param outcome null for an ack @param delayMs for a requeue */
    default void settle(int handle, @Nullable Outcome outcome, long delayMs, Ranges tags) {
        settle(handle, outcome, RequeueReason.NONE, delayMs, tags);
    }

    /** @param reason for a requeue; any other than {@code NONE} replaces the delay */
    void settle(int handle, @Nullable Outcome outcome, RequeueReason reason, long delayMs, Ranges tags);

    /** Sends the acks that the node has delayed to their shard. Only a client with {@code DELAYED_ACKS} has any. */
    void flushAcks(int handle);

    /**
     * @param response gets the last tag of the earlier prefetch; nothing if it is replaced, or the consumer ends.
     *     Without one, a refusal for the tenant's quota is told as {@link ClientLink#throttled}
     */
    void setPrefetch(int handle, PrefetchRequest wish, @Nullable Promise<Long> response);

    default Future<Long> awaitPrefetch(int handle, PrefetchRequest wish) {
        Promise<Long> response = Promise.promise();
        setPrefetch(handle, wish, response);
        return response.future();
    }

    /** @param delete whether its durable subscription ends too */
    void unsubscribe(int handle, boolean delete);

    /** @param name for {@link #cancelReceive}; no other waiting receive of the client may have it */
    Future<Pulled> receive(Object name, Pull pull);

    /** A receive that still waits completes without messages. */
    void cancelReceive(Object name);

    default Future<List<State>> settleReceipts(Action action, long delayMs, List<byte[]> receipts) {
        return settleReceipts(action, RequeueReason.NONE, delayMs, receipts);
    }

    /** @param reason for a requeue; any other than {@code NONE} replaces the delay */
    Future<List<State>> settleReceipts(Action action, RequeueReason reason, long delayMs, List<byte[]> receipts);

    Future<Page> browse(String queue, long after, int maxMessages, String where);

    /** @param conditions bits of {@link DeclareAction} */
    Future<DeclareResult> declare(DeclareAction action, String queue, int conditions, LocalQueueSpec spec);

    Future<Void> changeRouting(String group, RoutingChange change);

    Future<SessionState> claim(String group, String clientId, ClaimMode mode, long expiryMs, @Nullable Will will);

    /** Changes take effect in the order of the calls. */
    Future<Void> changeSessionState(String group, SessionStateChange change);

    /** A step of one of Kafka's transactions. After {@code UNAVAILABLE}, it may have been applied. */
    Future<StepOutcome> transact(String group, TransactionStep step);

    /**
     * Cancels a scheduled message, or commits or rolls back a prepared one. Such a message is published like any other,
     * with a {@link io.sluice.protocol.Deferral}. Needs the permission to publish to the queue. After
     * {@code UNAVAILABLE} it may have been applied, and a repeat tells.
     *
     * @param token random, and the same in each repeat. With it, a late repeat spares a newer message
     */
    Future<DeferralOutcome> decide(String queue, String id, Decision decision, long token);

    /** For a client without a token, whose repeat applies to the message that waits under the id at that time. */
    default Future<DeferralOutcome> decide(String queue, String id, Decision decision) {
        return decide(queue, id, decision, ThreadLocalRandom.current().nextLong());
    }

    /**
     * Lists the scheduled or the prepared messages of a queue. Needs the permission to consume it.
     *
     * @param after the text of the last page's cursor, or empty
     */
    Future<DeferredPage> listDeferred(String queue, boolean prepared, String after, int maxMessages);

    /**
     * Takes overdue prepared messages that this client's API key has published in the group under this owner. The
     * client is to decide each; until {@link io.sluice.protocol.Deferral#CHECK_INTERVAL_MS} has passed, no other gets
     * it. It does not wait, and logs nothing if none is overdue.
     */
    Future<List<DeferredPage.Item>> checkPrepared(String group, String owner, int maxMessages);

    /** Completes at once, with the address to which others send this client's replies. */
    Future<String> openReplies();

    /** @param confirmed whether to complete only when the asking connection has the reply, or is gone */
    Future<Void> reply(String address, ByteBuffer message, boolean confirmed);

    /**
     * Finds a durable subscription by its name, in the topics that the client may consume. Each topic that is searched
     * costs an operation.
     *
     * @param likelyQueue is searched first, or empty
     */
    Future<Optional<FoundSubscription>> findSubscription(String name, String likelyQueue);

    /**
     * Completes with the lowest offset that a durable subscription has not acked, or with 0 if there is no such
     * subscription. It costs an operation, and logs nothing.
     *
     * @param stream a partition, or a stream without partitions
     * @param name must not be empty
     */
    Future<Long> subscriptionOffset(String stream, String name);
}
