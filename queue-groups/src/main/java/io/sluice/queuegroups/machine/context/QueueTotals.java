package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PositionSet;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.Storage;
import io.sluice.queuegroups.machine.store.Ttl;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The accounts of a queue: its definition, the sums of its present messages and bytes, and counters of how messages
 * have arrived and left. Methods that add or remove a run also update the references to it in the {@link Storage},
 * unless their comments say otherwise.
 *
 * <p>A work queue shares one instance with its subscription. In a topic, each active subscription has its own instance
 * for the messages that it has taken from its list. That instance also passes its last-use time, and its counts of
 * messages that left, were dropped or were dead-lettered, to the instance of the topic. It does not pass on its sums.
 */
public final class QueueTotals {
    /**
     * Once this many names have unreported dead letters, all further dead letters are reported under the empty name.
     */
    private static final int MAX_UNREPORTED_SUBSCRIPTIONS = 100;

    private final GroupContext context;
    private Storage storage;
    /** The totals of the topic, if these are the totals of one of its subscriptions; else null. */
    private @Nullable QueueTotals topicTotals;

    /** Receives the number of messages that leave; null unless {@link #assignToSubscription} has set it. */
    private @Nullable LongConsumer onLeft;
    /** Passes a run to the queue's dead-letter exchange; null unless a work queue has set it. */
    private @Nullable BiConsumer<Run, DeadLetterReason> onDeadLetter;

    /** Null unless these are the totals of a work queue. */
    private @Nullable BooleanSupplier keepsExpired;

    private boolean workPaused;
    private String subscription = "";
    /**
     * In a topic: the dead letters of each subscription since {@link #takeDeadLetters}, or null if there are none. Not
     * replicated state.
     */
    private @Nullable Map<String, Long> unreportedDeadLetters;

    /** The publishes that found the queue full since {@link #takeFullRejections}. Not replicated state. */
    private long unreportedFullCount;

    /** The positions of a subscription's messages; null unless {@link #positions} has been called. Derived state. */
    private @Nullable PositionSet positions;

    private QueueDefinition definition;
    /** The mode of a topic's subscription, which stores it. */
    private SubscriptionMode mode = SubscriptionMode.DEFAULT;

    private long messages;
    private long bytes;
    private long acceptedCount;
    private long leftCount;
    private long lastUseMs;
    private long deadLetteredCount;
    /** Only for metrics, and not replicated. */
    private @Nullable DeadLetterReason lastExchangeReason;

    private long deadLettersRefusedCount;
    private final long[] droppedCounts = new long[DropReason.values().length];

    public QueueTotals(GroupContext context, QueueDefinition definition) {
        this(context, context.ledger(), definition, null);
    }

    /**
     * @param topicTotals the totals of the topic, if these are for one of its subscriptions; else null
     */
    public QueueTotals(
            GroupContext context, Storage storage, QueueDefinition definition, @Nullable QueueTotals topicTotals) {
        this.context = context;
        this.storage = storage;
        this.definition = definition;
        this.topicTotals = topicTotals;
        this.lastUseMs = topicTotals == null ? context.lastUseClock().initial() : 0;
    }

    /** Turns the totals of a work queue into those of a topic's subscription. The topic takes over the counters. */
    public void joinTopic(Storage shared, QueueTotals topic) {
        topic.copyCounters(this);
        copyCounters(new QueueTotals(context, definition));
        storage = shared;
        topicTotals = topic;
        keepsExpired = null;
    }

    /** Reverses {@link #joinTopic}: turns the totals of a subscription into those of a work queue. */
    public void leaveTopic() {
        QueueTotals topic = Objects.requireNonNull(topicTotals);
        copyCounters(topic);
        storage = topic.storage;
        onLeft = null;
        positions = null;
        topicTotals = null;
    }

    /** Overwrites the counters with those of the other totals, and keeps the later last-use time. The sums stay. */
    public void copyCounters(QueueTotals from) {
        acceptedCount = from.acceptedCount;
        leftCount = from.leftCount;
        lastUseMs = Math.max(lastUseMs, from.lastUseMs);
        deadLetteredCount = from.deadLetteredCount;
        deadLettersRefusedCount = from.deadLettersRefusedCount;
        System.arraycopy(from.droppedCounts, 0, droppedCounts, 0, droppedCounts.length);
    }

    /** Adjusts the sums for stored messages that move here, or away if the amounts are negative. No counter changes. */
    public void adjustSums(long moreMessages, long moreBytes) {
        messages += moreMessages;
        bytes += moreBytes;
    }

    public QueueDefinition definition() {
        return definition;
    }

    public DeliveryOrder order() {
        return new DeliveryOrder(definition, mode);
    }

    public void setMode(SubscriptionMode newMode) {
        mode = newMode;
    }

    public boolean expired(Run run, long nowMs) {
        return deliveryTtl().expired(run, nowMs);
    }

    /** Returns whether the leader has paused the queue's own work, such as the sorting into lanes. */
    public boolean isWorkPaused() {
        return workPaused;
    }

    public void setWorkPaused(boolean paused) {
        workPaused = paused;
    }

    public void keepExpiredWhile(BooleanSupplier condition) {
        keepsExpired = condition;
    }

    /** Returns whether a dispatch must not take expired messages from the source, because their expiry is paused. */
    public boolean keepsExpired() {
        return keepsExpired != null && keepsExpired.getAsBoolean();
    }

    /**
     * Returns the TTL of messages on their way to a consumer. In a stream with {@code keepUnacked}, messages expire
     * only at the head of their list.
     */
    public Ttl deliveryTtl() {
        return definition.keepsUnacked() ? Ttl.NEVER : definition.ttl();
    }

    /**
     * Returns the positions of the messages, for a subscription of a stream with {@code keepUnacked}. From the first
     * call on, they are tracked until the queue loses that option.
     *
     * @param current supplies the positions at the first call
     */
    public PositionSet positions(Supplier<PositionSet> current) {
        if (positions == null) {
            positions = current.get();
        }
        return positions;
    }

    /** Returns the result of {@link #positions}, or null if they are not tracked. */
    public @Nullable PositionSet trackedPositions() {
        return positions;
    }

    /**
     * Returns whether a newer message with the same message key has replaced the run's message in a state queue; see
     * {@link Storage#supersede}. If so, the caller must {@link #release} the run, and the subscription's listener
     * receives a negative count that offsets this release.
     */
    public boolean supersede(Run run) {
        boolean outdated = storage.supersede(run);
        if (outdated) {
            // The message counts as missed, so its release must not also count it as having left.
            notifyLeft(-run.count());
        }
        return outdated;
    }

    /**
     * Assigns these totals to a subscription of a topic.
     *
     * @param listener receives the number of messages that leave the subscription
     */
    public void assignToSubscription(String subscriptionName, LongConsumer listener) {
        subscription = subscriptionName;
        onLeft = listener;
    }

    /**
     * Passes the count to the subscription's listener, if there is one, as messages that have left. Changes no counter
     * here or in the topic.
     */
    public void notifyLeft(long count) {
        if (onLeft != null) {
            onLeft.accept(count);
        }
    }

    public void redefine(QueueDefinition newDefinition) {
        definition = newDefinition;
        positions = newDefinition.keepsUnacked() ? positions : null;
    }

    /** Returns how many messages were published or moved to the queue since it was created, even if dropped at once. */
    public long acceptedCount() {
        return acceptedCount;
    }

    /**
     * Returns how many messages have left a work queue since it was created, for whatever reason. Messages that were
     * {@linkplain #dropOnArrival dropped on arrival} are not included until {@link #rebalanceCounters} runs. In a
     * topic, a message counts once for each subscription that took it and has since removed it.
     */
    public long leftCount() {
        return leftCount;
    }

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    /** Counts newly published messages, and takes a reference to them. */
    public void publish(Run run) {
        countAccepted(run.count());
        addStored(run);
    }

    /**
     * Counts one new message as accepted and as dropped. It gets no reference, and does not count as having left, since
     * no subscription has finished it. For a work queue, the caller must then {@link #rebalanceCounters}.
     */
    public void dropOnArrival(DropReason reason) {
        countAccepted(1);
        countDropped(1, reason);
    }

    /**
     * Corrects the counters of a work queue, so that each accepted message counts as having left unless it is in the
     * queue or waits for its refill. Does nothing for other queue types, which count differently.
     *
     * @param refillingCount the number of messages that wait in the queue's outbox for the refill
     */
    public void rebalanceCounters(long refillingCount) {
        if (definition.form() == GroupForm.WORK) {
            acceptedCount = Math.max(acceptedCount, messages + refillingCount);
            leftCount = acceptedCount - messages - refillingCount;
        }
    }

    /**
     * Counts new messages as accepted, without adding them to the sums or taking a reference. Updates the last-use
     * time, unless the count is 0.
     */
    public void countAccepted(int count) {
        acceptedCount += count;
        if (count > 0) {
            markUsed();
        }
    }

    /**
     * Sets the last-use time, here and in the topic, to now. Arriving messages, pull receives, reads by offset and a
     * leaving consumer call for that.
     */
    public void markUsed() {
        lastUseMs = context.lastUseClock().now();
        if (topicTotals != null) {
            topicTotals.lastUseMs = lastUseMs;
        }
    }

    /** Returns when the queue or subscription was last used. See {@link LastUseClock}. */
    public long lastUseMs() {
        return lastUseMs;
    }

    /** Counts messages from another queue of the group, and takes over that queue's reference to them. */
    public void acceptMovedIn(Run run) {
        countAccepted(run.count());
        addToSums(run);
    }

    /**
     * Adds messages to the sums and takes a reference, without counting them as accepted. They come from a snapshot, or
     * a subscription gets them from its topic: from its list, as retained messages, or by a redrive.
     */
    public void addStored(Run run) {
        addToSums(run);
        storage.acquire(run);
    }

    private void addToSums(Run run) {
        messages += run.count();
        bytes += run.bytes();
        if (positions != null) {
            positions.add(run);
        }
    }

    /** Subtracts messages from the sums, and counts them as having left. The caller must release or transfer them. */
    public void removeWithoutRelease(Run run) {
        if (positions != null) {
            positions.remove(run);
        }
        removeWithoutRelease(run.count(), run.bytes());
    }

    public void removeWithoutRelease(long leavingMessages, long leavingBytes) {
        messages -= leavingMessages;
        bytes -= leavingBytes;
        countLeft(leavingMessages);
    }

    private void countLeft(long count) {
        leftCount += count;
        notifyLeft(count);
        if (topicTotals != null) {
            topicTotals.countLeft(count);
        }
    }

    /** Subtracts messages from the sums, counts them as having left, and releases the reference to them. */
    public void release(Run run) {
        removeWithoutRelease(run);
        storage.release(run);
    }

    /** Sets the callback that passes a work queue's dead letters to its dead-letter exchange. */
    public void onDeadLetter(BiConsumer<Run, DeadLetterReason> listener) {
        onDeadLetter = listener;
    }

    /**
     * Puts messages into the outbox for the dead-letter exchange, counts them as dead letters, and releases them here.
     */
    public void deadLetterToExchange(Run run, DeadLetterReason reason) {
        emitDeparture(run, true, reason.name());
        Objects.requireNonNull(onDeadLetter).accept(run, reason);
        lastExchangeReason = reason;
        countDeadLetters(run.count());
        release(run);
    }

    /**
     * Releases messages without an ack, and counts them as dropped. If the queue has a dead-letter exchange, messages
     * that expired or overflowed go to that exchange, and count as dead letters instead.
     */
    public void drop(Run run, DropReason reason) {
        boolean expired = reason == DropReason.EXPIRED;
        if ((expired || reason == DropReason.OVERFLOW) && onDeadLetter != null && definition.hasDeadLetterExchange()) {
            deadLetterToExchange(run, expired ? DeadLetterReason.EXPIRED : DeadLetterReason.OVERFLOW);
            return;
        }
        if (reason != DropReason.PURGED) {
            emitDeparture(run, false, reason.name());
        }
        countDropped(run.count(), reason);
        release(run);
    }

    /**
     * Emits an effect for messages that are dropped or dead-lettered, if the receiver of effects has requested that. A
     * delay queue emits none.
     */
    private void emitDeparture(Run run, boolean deadLetter, String reason) {
        if (context.shard().reportsDepartures() && !definition.isDelayQueue()) {
            Effect departed = new Effect.Departed(
                    context.tenantId(),
                    context.groupId(),
                    definition.name(),
                    run.index(),
                    run.ordinal(),
                    run.count(),
                    deadLetter,
                    reason);
            context.shard().emit(context.groupId(), 0, departed);
        }
    }

    /** Counts messages as dropped, here and in the topic. Changes neither the sums nor any reference. */
    public void countDropped(long count, DropReason reason) {
        droppedCounts[reason.ordinal()] += count;
        if (topicTotals != null) {
            topicTotals.countDropped(count, reason);
        }
    }

    /**
     * Removes messages that the dead-letter queue has taken over: counts them as dead letters that have left, emits
     * their {@linkplain #emitDeparture departure}, and transfers the reference to that queue.
     */
    public void transferDeadLetters(Run run, DeadLetterReason reason) {
        emitDeparture(run, true, reason.name());
        countDeadLetters(run.count());
        removeWithoutRelease(run);
        storage.transfer(run);
    }

    /** Counts dead letters here and in the topic, which also records them for {@link #takeDeadLetters}. */
    public void countDeadLetters(long count) {
        deadLetteredCount += count;
        if (topicTotals != null) {
            topicTotals.countDeadLetters(count);
            topicTotals.unreportedDeadLetters = topicTotals.unreportedDeadLetters == null
                    ? new LinkedHashMap<>()
                    : topicTotals.unreportedDeadLetters;
            topicTotals.unreportedDeadLetters.merge(
                    topicTotals.unreportedDeadLetters.size() < MAX_UNREPORTED_SUBSCRIPTIONS ? subscription : "",
                    count,
                    Long::sum);
        }
    }

    /** Returns why the last message went to the dead-letter exchange, or null if this replica has seen none go. */
    public @Nullable DeadLetterReason lastExchangeReason() {
        return lastExchangeReason;
    }

    public void countFullRejection() {
        unreportedFullCount++;
    }

    /** Returns the number of publishes that found the queue full since the last call. */
    public long takeFullRejections() {
        long taken = unreportedFullCount;
        unreportedFullCount = 0;
        return taken;
    }

    /** Returns the number of dead letters that each subscription of a topic has produced since the last call. */
    public Map<String, Long> takeDeadLetters() {
        Map<String, Long> taken = unreportedDeadLetters == null ? Collections.emptyMap() : unreportedDeadLetters;
        unreportedDeadLetters = null;
        return taken;
    }

    /**
     * Counts messages for which the dead-letter queue had no capacity. They stay here, and count again at each refusal.
     */
    public void countRefusedDeadLetters(int count) {
        deadLettersRefusedCount += count;
        if (topicTotals != null) {
            topicTotals.countRefusedDeadLetters(count);
        }
    }

    public QueueCounters counters() {
        return new QueueCounters(
                droppedCounts[DropReason.EXPIRED.ordinal()],
                droppedCounts[DropReason.OVERFLOW.ordinal()],
                droppedCounts[DropReason.PURGED.ordinal()],
                droppedCounts[DropReason.DISCARDED.ordinal()],
                droppedCounts[DropReason.UNROUTED.ordinal()],
                deadLetteredCount,
                deadLettersRefusedCount);
    }

    /** Writes the counters. The definition is written elsewhere, and the sums are rebuilt as messages are restored. */
    public void write(StateWriter out) {
        out.varint(acceptedCount);
        out.varint(leftCount);
        out.varint(deadLetteredCount);
        out.varint(deadLettersRefusedCount);
        for (long count : droppedCounts) {
            out.varint(count);
        }
        LastUseClock.write(out, lastUseMs);
    }

    public void read(StateReader in) {
        acceptedCount = in.varint();
        leftCount = in.varint();
        deadLetteredCount = in.varint();
        deadLettersRefusedCount = in.varint();
        for (int i = 0; i < droppedCounts.length; i++) {
            droppedCounts[i] = in.varint();
        }
        lastUseMs = LastUseClock.read(in);
    }
}
