package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.DeliveryOrder;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of one subscription, and the steps of their life cycle: subscribing, changing credit, settling,
 * resuming on another connection, and leaving.
 *
 * <p>Each step updates the parts that refer to the consumer, such as the {@link Dispatcher}, the timeouts and the
 * sticky keys. No step delivers new messages; the next dispatch does.
 */
public final class SubscriptionConsumers {
    /** Estimated heap of one consumer. */
    private static final int CONSUMER_HEAP_BYTES = 350;

    /** The consumers, in the order in which they subscribed or last resumed. */
    private final Map<ClientKey, Subscriber> subscribers = new LinkedHashMap<>();

    private final ActiveConsumers active;
    private final DepartedConsumers departed;

    private final SubscriptionParts parts;
    private final Dispatcher dispatcher;

    SubscriptionConsumers(SubscriptionParts parts, Dispatcher dispatcher) {
        this.parts = parts;
        this.dispatcher = dispatcher;
        this.active =
                new ActiveConsumers(parts.context(), parts.totals(), subscribers.values(), dispatcher, this::update);
        this.departed = new DepartedConsumers(parts.context(), parts.totals(), parts.checkedOut(), parts.returned());
    }

    /** Returns the consumers, including stopped and detached ones, but not departed ones. */
    Collection<Subscriber> all() {
        return subscribers.values();
    }

    @Nullable
    Subscriber find(ClientKey client) {
        return subscribers.get(client);
    }

    /** Returns the consumers that have left, and whose messages are not all requeued yet. */
    List<Subscriber> departed() {
        return departed.subscribers();
    }

    /** Returns the number of consumers that are not stopped. */
    int count() {
        return active.count();
    }

    /** Estimates the heap of the consumers themselves. */
    long heapBytes() {
        return (long) CONSUMER_HEAP_BYTES * subscribers.size() + active.rankHeapBytes();
    }

    boolean hasExclusive() {
        return active.hasExclusive();
    }

    /** See {@link ActiveConsumers#admitsAnother}. */
    boolean admitsAnother(BiConsumer<ErrorCode, String> refuse) {
        return active.admitsAnother(refuse);
    }

    /** See {@link ActiveConsumers#displaceable}. */
    public @Nullable Subscriber displaceable() {
        return active.displaceable();
    }

    public TimedOutConsumers timedOut() {
        return new TimedOutConsumers(parts, this);
    }

    /** Applies a change of {@link Subscriber#timedOut()} to the consumer's keys, its credit and the active role. */
    void timedOutChanged(Subscriber subscriber) {
        update(subscriber);
        active.reassign(null);
    }

    /** Creates a subscriber for this subscription. It becomes a consumer with {@link #add}. */
    public Subscriber newSubscriber(ClientKey client, int epoch, ConsumerRank rank) {
        Subscriber subscriber = newSubscriber(client, epoch);
        subscriber.rank = rank.isDefault() ? ConsumerRank.DEFAULT : rank;
        return subscriber;
    }

    Subscriber newSubscriber(ClientKey client, int epoch) {
        QueueDefinition queue = parts.totals().definition();
        Subscriber subscriber = new Subscriber(queue.queueId(), parts.returned().subscriptionId(), client, epoch);
        subscriber.hasStickyKeys = parts.totals().order().hasStickyKeys();
        return subscriber;
    }

    /** Adds a new consumer. For a known consumer, only takes note that its credit may have changed. */
    public void add(Subscriber subscriber) {
        if (!subscribers.containsKey(subscriber.client())) {
            active.join(subscriber);
        }
        subscribers.put(subscriber.client(), subscriber);
        active.reassign(subscriber);
        updateKeys(subscriber);
        dispatcher.markReady(subscriber);
    }

    /** Stops deliveries to the consumer for good. It can still settle its unacked messages. */
    public void stop(Subscriber subscriber) {
        active.stop(subscriber);
    }

    /**
     * Updates sticky keys, timeouts and readiness after the consumer's credit changed, or it was detached or stopped.
     */
    public void update(Subscriber subscriber) {
        updateKeys(subscriber);
        parts.checkedOut().updateTimers(subscriber);
        dispatcher.markReady(subscriber);
    }

    /**
     * Removes the consumer from the dispatcher's ready consumers. {@link #update} must follow, and adds the consumer
     * again behind the others.
     */
    public void unmarkReady(Subscriber subscriber) {
        dispatcher.unmarkReady(subscriber);
    }

    /**
     * Frees the sticky keys of a consumer that is detached, stands by or has timed out, so that others get them. If
     * keys are balanced, gives a working consumer without keys its share.
     */
    private void updateKeys(Subscriber subscriber) {
        if (!subscriber.attached() || subscriber.standsBy || subscriber.timedOut) {
            parts.redeliveries().stickyKeys().freeAll(subscriber, parts.context());
        } else if (subscriber.hasStickyKeys
                && subscriber.isActive()
                && parts.totals().order().balancesKeys(parts.context().shard())) {
            parts.redeliveries().stickyKeys().assignShare(subscriber, parts.context());
        }
    }

    /** Settles as {@link Subscription#settle} does, but records no usage. */
    long settle(Subscriber subscriber, Settlement settlement) {
        return settle(subscriber, settlement, null);
    }

    long settle(Subscriber subscriber, Settlement settlement, @Nullable FailureRef failure) {
        long count = failure == null
                ? Settlements.apply(parts, subscriber, settlement)
                : Settlements.applyWithReason(parts, subscriber, settlement, failure);
        dispatcher.markReady(subscriber);
        return count;
    }

    /**
     * Removes the consumer, and requeues its unacked messages without counting a failure. If they are many,
     * {@link DepartedConsumers} requeues them in later ticks.
     */
    public void remove(Subscriber subscriber) {
        remove(subscriber, DepartedConsumers.FailedRange.NONE);
    }

    /** Removes the consumer. Its messages in the given range count as failed, and the others do not. */
    private void remove(Subscriber subscriber, DepartedConsumers.FailedRange failedRange) {
        if (!departed.defer(subscriber, failedRange)) {
            departed.fail(subscriber, failedRange, Long.MAX_VALUE);
            settle(
                    subscriber,
                    new Settlement(Outcome.RELEASE, /* delayMs= */ 0, /* firstTag= */ 1, subscriber.lastTag()));
        }
        subscribers.remove(subscriber.client());
        dispatcher.removeConsumer(subscriber);
        active.leave(subscriber);
    }

    /**
     * Removes a consumer whose connection was lost and which no other connection resumed. {@link LostConsumer} decides
     * which of its messages count as failed.
     *
     * @param failsAll whether the consumer's protocol counts a failure for each unacked message
     */
    public void removeLost(Subscriber subscriber, boolean failsAll) {
        int max = parts.totals().definition().maxDeliveries();
        LostConsumer lost = new LostConsumer(subscriber, failsAll, max, parts.checkedOut(), parts.returned());
        remove(subscriber, lost.failLikelyCause());
    }

    /** See {@link ActiveConsumers#onSettled}. */
    void onSettled(Subscriber subscriber) {
        active.onSettled(subscriber);
    }

    /** Requeues messages of departed consumers within the budget, and ends a stalled handover of the active role. */
    void sweep(WorkBudget budget) {
        departed.requeueSome(budget);
        active.postponeStalledHandover();
    }

    /** Returns when {@link #sweep} has work. */
    long nextDueMs() {
        return Math.min(departed.nextDueMs(), active.nextDueMs());
    }

    /** Requeues all remaining messages of departed consumers now, instead of leaving them to ticks. */
    public void finishDepartures() {
        departed.requeueAll();
    }

    /** Removes the departed consumers, and releases the storage of their messages instead of requeuing them. */
    void releaseDeparted() {
        departed.subscribers().forEach(this::releaseLeases);
        departed.clear();
    }

    /**
     * Removes all consumers and all leases, and releases the storage of their messages. Notifies no client.
     *
     * @param pullHolder the subscriber that has the leases of pull receives, or null if there is none
     */
    void clear(@Nullable Subscriber pullHolder) {
        releaseDeparted();
        subscribers.values().forEach(this::releaseAndUnregister);
        if (pullHolder != null) {
            releaseAndUnregister(pullHolder);
        }
        subscribers.clear();
        active.recount();
    }

    private void releaseAndUnregister(Subscriber subscriber) {
        releaseLeases(subscriber);
        dispatcher.removeConsumer(subscriber);
    }

    /** Ends all leases of the subscriber, and releases the storage of their messages. */
    private void releaseLeases(Subscriber holder) {
        parts.checkedOut()
                .checkIn(holder, 1, holder.lastTag(), lease -> parts.totals().release(lease.run()));
    }

    /**
     * Attaches the consumer to another connection, under a new client key and epoch. For a part of a merged consumer,
     * also {@linkplain PartTags#continueAfter updates the client tags}. {@link #announceTakeOver} must follow.
     */
    public void takeOver(Subscriber subscriber, ClientKey newClient, int newEpoch, AttachConsumerCommand attach) {
        subscribers.remove(subscriber.client());
        subscriber.attach(newClient, newEpoch);
        subscribers.put(newClient, subscriber);
        subscriber.timedOut = false;
        parts.checkedOut().updateTimers(subscriber);
        if (attach.kind().isPart()) {
            PartTags.continueAfter(subscriber, parts.checkedOut(), attach);
        }
        active.reassign(subscriber);
        updateKeys(subscriber);
        dispatcher.markReady(subscriber);
    }

    /** Records the tags under which the gateway sent a part's messages to the client of a merged consumer. */
    public void recordClientTags(Subscriber subscriber, List<ClientTags> sent) {
        boolean wasPart = subscriber.isPart();
        PartTags.store(subscriber, parts.checkedOut(), sent);
        if (!wasPart) {
            active.reassign(null);
        }
        if (sent.isEmpty()) {
            subscriber.countReportedProgress();
        }
    }

    /** See {@link ActiveConsumers#announceRole}. */
    public void announceRole(Subscriber subscriber, BiConsumer<ClientKey, Effect> emit) {
        active.announceRole(subscriber, emit);
    }

    /**
     * Returns the event that confirms the consumer's subscription to its gateway. The consumer must have been added.
     *
     * @param offset see {@link ShardEvent.Subscribed#offset}
     */
    public ShardEvent.Subscribed subscribedEvent(Subscriber subscriber, long offset) {
        DeliveryOrder order = parts.totals().order();
        return new ShardEvent.Subscribed(
                subscriber.client().sender(),
                subscriber.epoch(),
                order.byKey() && !order.queue().ordersByHeader() && !subscriber.hasStickyKeys,
                order.queue().limits(),
                offset,
                active.roleOf(subscriber));
    }

    /** Confirms the resume to the new connection, and repeats the deliveries that its client has not received. */
    public void announceTakeOver(Subscriber subscriber, AttachConsumerCommand attach, SubscriptionSpec spec) {
        List<ShardEvent.Resumed.Held> unacked = PartTags.describeReceived(subscriber);
        parts.context()
                .emit(
                        subscriber.client(),
                        attach.kind() == AttachConsumerCommand.Kind.UNDESCRIBED
                                ? subscribedEvent(subscriber, 0)
                                : new ShardEvent.Resumed(subscribedEvent(subscriber, 0), spec, unacked));
        long receivedTag = subscriber.isPart() ? ShardEvent.Resumed.Held.lastTag(unacked) : attach.lastTag();
        parts.checkedOut().resend(subscriber, receivedTag);
    }

    /**
     * Repeats the deliveries that a gateway has missed, those after the request's {@code afterTag}. Changes no state.
     */
    public void resend(Subscriber subscriber, ConsumerAsk request, BiConsumer<ClientKey, Effect> emit) {
        parts.checkedOut().resend(subscriber, request.afterTag(), request.upToTag(), emit);
    }

    /** Applies a changed consumer mode of the queue. */
    void applyDefinition() {
        active.applyDefinition();
        subscribers.values().forEach(this::updateKeys);
    }

    void verify() {
        active.verify();
        departed.verify();
    }

    /** Writes the consumers that have not left. In a snapshot, the pull receives precede the departed ones. */
    void write(StateWriter out) {
        out.varint(subscribers.size());
        subscribers.values().forEach(subscriber -> subscriber.write(out));
        active.write(out);
    }

    void writeDeparted(StateWriter out) {
        departed.write(out);
    }

    /**
     * Reads the consumers that have not left, with their leases. Returns a read-only view of them, for the later parts
     * of the snapshot that refer to consumers by their client keys.
     */
    Map<ClientKey, Subscriber> read(StateReader in) {
        long queueId = parts.totals().definition().queueId();
        for (int left = in.count(); left > 0; left--) {
            Subscriber subscriber =
                    Subscriber.read(in, queueId, parts.returned().subscriptionId());
            subscribers.put(subscriber.client(), subscriber);
            parts.checkedOut().restore(subscriber);
        }
        active.read(in);
        return Collections.unmodifiableMap(subscribers);
    }

    void readDeparted(StateReader in) {
        departed.read(in);
    }
}
