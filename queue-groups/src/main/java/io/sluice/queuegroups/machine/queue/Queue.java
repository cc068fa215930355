package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.PageReplacement;
import io.sluice.queuegroups.machine.store.Pageable;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of any type: it stores messages, and delivers them through its subscriptions. Commands find it in the
 * {@link Queues} of its group.
 *
 * <p>A command changes a queue and then <em>touches</em> it in the {@link QueueScheduler}, which calls
 * {@link #dispatch} before the command ends. Where a method has an {@code entry}, that is the log entry which contains
 * the new messages.
 */
public interface Queue {
    QueueDefinition definition();

    /**
     * Applies a new definition, also to the messages that the queue already has. For a new type, see
     * {@link #convertTo}.
     */
    void redefine(QueueDefinition definition);

    /** Marks the queue as changed in the shard's {@code ChangeTracker}, so that its statistics are read again. */
    void markChanged();

    /** Records for the statistics that a publish was rejected because the queue is full. */
    default void countFullRejection() {
        totals().countFullRejection();
        markChanged();
    }

    /** Returns the subscriptions, except the dormant ones of a topic, stream or state queue. */
    Collection<Subscription> subscriptions();

    /** Returns the subscription with this id, or null if it does not exist or is dormant. */
    @Nullable
    Subscription subscription(long id);

    /**
     * Returns the subscription from which a new consumer receives messages, or null if the consumer is refused. A queue
     * with named subscriptions creates the subscription if it is missing. The caller adds the consumer.
     *
     * @param keyName the name of the API key with which the consumer logged in
     * @param refuse receives the error if the result is null
     */
    @Nullable
    Subscription join(SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse);

    /**
     * As {@link #join}, for a pull receive. The default suits a queue with one subscription, and refuses any option.
     */
    default @Nullable Subscription pullFrom(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        if (spec.equals(SubscriptionSpec.NONE)) {
            return subscriptions().iterator().next();
        }
        refuse.accept(ErrorCode.FORBIDDEN, "queue " + definition().name() + " is not a topic: name no subscription");
        return null;
    }

    /**
     * Includes a subscription in the next dispatch, after its consumers, their credit or their messages changed. A
     * subscription that is not durable and has lost its last consumer may be removed instead.
     */
    void touch(Subscription subscription);

    /** Returns the operations that only a work queue has, or null for the other types. */
    default @Nullable WorkBacklog backlog() {
        return null;
    }

    /** Returns the subscriptions of a topic, stream or state queue, or null for a work queue. */
    default @Nullable NamedSubscriptions namedSubscriptions() {
        return null;
    }

    /**
     * Returns whether {@link #offer} would store all these messages, without dead-lettering other messages for them.
     * Old messages that the overflow policy would drop count as capacity. A work queue that drops only after a dispatch
     * always returns true. Atomic and routed publishes call this before they store anything.
     *
     * <p>A topic first releases messages that have expired or that all subscriptions have read, as far as the new ones
     * need the capacity. That changes replicated state, so queries must not call this method. No queue removes a live
     * message here, or reserves capacity.
     */
    boolean tryFreeCapacityFor(List<NewRun> newRuns, ByteBuffer entry);

    /**
     * Returns why the queue rejects this one message regardless of its capacity, or null if it does not. A work queue
     * rejects none. {@link #offer} does not repeat this check for a topic.
     *
     * @param mandatory whether the publisher wants an error if no subscription would receive the message
     */
    default @Nullable RejectReason rejectReason(NewRun single, ByteBuffer entry, boolean mandatory) {
        return null;
    }

    /**
     * Returns whether {@link #prepareRouting} found a message that is {@link RejectReason#TOO_COSTLY}, since the last
     * dispatch. It does not cover the other reasons of {@link #rejectReason}.
     */
    default boolean foundTooCostly() {
        return false;
    }

    /**
     * Spends steps of the budget for routing the messages to subscriptions, before {@link #offer}. A topic searches the
     * selectors and MQTT sessions that match, and caches the results until the next dispatch. A work queue spends none.
     *
     * @return the longest prefix of the messages that the budget covers
     */
    default List<NewRun> prepareRouting(List<NewRun> newRuns, ByteBuffer entry, RoutingBudget budget) {
        return newRuns;
    }

    /**
     * Stores the messages in order, up to the first one that does not fit. The overflow policy may drop or dead-letter
     * older messages for them. Publishes go through {@link QueueIntake#offer}, which also deduplicates.
     *
     * @return the number of accepted messages, counted from the start. It includes those that a topic drops since no
     *     subscription matches
     */
    int offer(List<NewRun> newRuns, ByteBuffer entry);

    /**
     * Returns the target to which a redrive returns a subscription's dead letters. Returns null if that subscription
     * does not exist, and always for a state queue.
     */
    @Nullable
    RedriveTarget redriveTarget(long subscriptionId);

    /**
     * Drops the messages that are not checked out. A state queue only starts that here. {@link Queues#purge} also drops
     * the messages in outboxes.
     */
    void purge(PendingReleases releases);

    QueueTotals totals();

    /**
     * Passes on the ready and delayed messages, still pinned, for a {@link FormConversion}. Unsettled messages stay in
     * their subscriptions. The caller must then call {@link #releaseAll}.
     *
     * @param ordered receives lists whose positions rise; several lists may have the same message
     * @param unordered receives the other messages
     */
    void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered);

    /**
     * Releases all messages and subscriptions when the queue is removed or converted. It does not notify the consumers,
     * and dead-letters nothing.
     */
    void releaseAll(PendingReleases releases);

    /** Delivers ready messages to consumers that have credit. It may stop early, to limit the work of one command. */
    void dispatch();

    /** Returns whether the last dispatch left work that no tick is due for, so that another dispatch is needed. */
    boolean needsDispatch();

    /** Does the work that is due, within the budget. It delivers nothing; a dispatch follows. */
    void tick(WorkBudget budget);

    /**
     * Returns the machine time at which the queue needs its next tick, or {@link Run#NEVER}. It may be too early, but
     * never too late. {@link QueueDueTimes} adds the expiry of unused subscriptions.
     */
    long nextDueMs();

    /**
     * Replaces live runs by others with the same messages, after those have moved in the log. It may skip chunks and
     * runs that the predicates reject.
     */
    void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter);

    /** Visits every live run, except those in chunks that {@code wanted} rejects. */
    void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor);

    /** As {@link #forEachRun}, without the records of aborted Kafka transactions. */
    default void forEachDeliverable(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        forEachRun(wanted, visitor);
    }

    /** Returns the message lists whose runs can move into index pages, by id. The caller must not change them. */
    default Map<Long, Pageable> pageable() {
        return Collections.emptyMap();
    }

    /** Returns how many paged runs a change of the queue's type may load; see {@link Pageable#interleavedRuns}. */
    default long interleavedRuns() {
        return Pageable.interleavedRuns(pageable().values());
    }

    /** Replaces runs of a message list by an index page. Ignores a list that is not {@link #pageable}. */
    default void replaceByPage(long listId, PageReplacement paging) {}

    /**
     * Returns how many messages the queue stores, including the delayed and the unsettled ones, but not those in
     * outboxes. A topic counts a message once for each message list that has it, and once more while it is unsettled;
     * MQTT sessions may share one count. A state queue counts only its message keys that have a value.
     */
    long storedMessages();

    /** Returns how many of the {@link #storedMessages} are retained messages of MQTT. */
    default long retainedCount() {
        return 0;
    }

    /** Returns the approximate heap that the queue uses. */
    StateHeap heap();

    /**
     * Returns up to {@code max} messages in the order of their peek indexes, without changing the queue.
     *
     * @param part selects the messages by their state, such as ready or unacked
     * @param after only messages with a greater peek index are returned; {@link PeekList} defines that term
     */
    List<StoredMessage> peek(Peek.Part part, long after, int max);

    /** Returns the statistics that commands use. Their results are replicated, so the way of counting is released. */
    QueueStats stats();

    /** Returns the statistics for operators and quotas, in which a message that a stream retains counts once. */
    default QueueStats reportedStats() {
        return stats();
    }

    /** Returns the bytes that the tenant's ledger leaves out for this queue; see {@code StreamOverlap}. */
    default long overlapBytes() {
        return 0;
    }

    /** Updates {@link #overlapBytes}, here and in the ledger, after a change of the queue. */
    default void updateOverlap() {}

    /** Adds the statistics that only this queue type has. */
    default QueueDetails addDetails(QueueDetails details) {
        return details;
    }

    /**
     * Moves the messages and consumers to a queue of the definition's type. If the result is another queue, this one
     * must not be used afterwards. The caller must then call {@link #redefine} on the result. {@link FormConversion}
     * handles changes to and from a state queue instead.
     *
     * @param closing receives each subscription that ends, before its consumers are closed
     * @return the new queue, or this one if it implements that type too
     */
    default Queue convertTo(QueueDefinition definition, Consumer<Subscription> closing, PendingReleases releases) {
        return this;
    }

    void verify();

    /** Writes the queue's state. The caller writes the definition before it. */
    void write(StateWriter out);

    /** Returns how many messages the durable subscriptions of a stream would skip by then under these options. */
    default long skippedBy(long timeMs, QueueOptions options) {
        long ttlMs = QueueSurvey.subscriptionTtlMs(options);
        NamedSubscriptions named = namedSubscriptions();
        return ttlMs == 0 || named == null
                ? 0
                : named.topicSubscriptions().floors().countHeldBy(timeMs - ttlMs);
    }

    /** Returns how many messages can expire at most, since no subscription holds them through {@code keepUnacked}. */
    default long removableCount() {
        NamedSubscriptions named = namedSubscriptions();
        return named == null || !definition().keepsUnacked()
                ? Long.MAX_VALUE
                : named.topicSubscriptions().floors().removableCount();
    }
}
