package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the {@link SubscriptionConsumers} get messages. In the consumer mode {@code shared} all do. In the
 * other modes one consumer is active, and the others stand by. The active one stays so, even while it is detached,
 * until it leaves, is stopped, or is <em>demoted</em> because {@link ActiveChoice} prefers another. A <em>stopped</em>
 * consumer only settles its remaining messages, and stands by in every mode.
 *
 * <p><em>Invariants:</em> outside the mode {@code shared}, exactly one consumer is active if any is not stopped.
 */
final class ActiveConsumers {
    /**
     * How long a successor waits for a demoted consumer that settles nothing, if the queue has no ack timeout. That
     * consumer may ack only full batches, and so needs further messages.
     */
    static final long HANDOVER_MS = 60_000;

    /** Estimated heap of a consumer's rank, and of its priority in {@link ReadyConsumers}. */
    private static final int RANK_HEAP_BYTES = 140;

    private final GroupContext context;
    private final QueueTotals totals;
    private final Collection<Subscriber> all;
    private final Dispatcher dispatcher;
    private final Consumer<Subscriber> update;
    private int stoppedCount;
    /** The number of consumers whose rank is not the default. */
    private int rankedCount;
    /** When the demoted consumer gets its role back, unless it settles a message before. */
    private long handoverEndMs;
    /** The consumer that got its role back. It hands over when it next has no unacked message. */
    private @Nullable Subscriber reinstated;

    /**
     * Creates an instance that reads the subscription's own collection of consumers.
     *
     * @param all a live view of the consumers, in the order in which they subscribed or last resumed
     * @param update called for both consumers when one is demoted in favour of another
     */
    ActiveConsumers(
            GroupContext context,
            QueueTotals totals,
            Collection<Subscriber> all,
            Dispatcher dispatcher,
            Consumer<Subscriber> update) {
        this.context = context;
        this.totals = totals;
        this.all = all;
        this.dispatcher = dispatcher;
        this.update = update;
    }

    private ConsumerMode mode() {
        return totals.order().consumerMode();
    }

    /**
     * Returns whether one more consumer may subscribe. None may beside a consumer that is exclusive, by its own option
     * or by the consumer mode, or at the maximum number of consumers. Stopped consumers count only towards that
     * maximum.
     *
     * @param refuse receives the error code and the text if none may
     */
    boolean admitsAnother(BiConsumer<ErrorCode, String> refuse) {
        if (displaceable() != null) {
            return true;
        }
        if (mode() == ConsumerMode.EXCLUSIVE && count() > 0) {
            refuse.accept(
                    ErrorCode.ALREADY_EXISTS, "there is a consumer, and the queue has consumerMode \"exclusive\"");
        } else if (hasExclusive()) {
            refuse.accept(ErrorCode.ALREADY_EXISTS, "the subscription has an exclusive consumer: wait until that ends");
        } else if (all.size() >= context.limits().maxConsumersPerQueue()) {
            refuse.accept(ErrorCode.QUOTA_EXCEEDED, "the queue has reached its limit of consumers: close some");
        } else {
            return true;
        }
        return false;
    }

    /** Returns whether a consumer that is not stopped has subscribed as exclusive, whatever the consumer mode. */
    boolean hasExclusive() {
        return count() == 1 && notStopped().anyMatch(only -> only.exclusive);
    }

    /** Returns the exclusive consumer if it has timed out, so that a new consumer may take its place; or null. */
    @Nullable
    Subscriber displaceable() {
        Subscriber only = count() == 1 ? first(notStopped()) : null;
        return only != null && only.timedOut && (only.exclusive || mode() == ConsumerMode.EXCLUSIVE) ? only : null;
    }

    /** Returns the number of consumers that are not stopped. */
    int count() {
        return all.size() - stoppedCount;
    }

    private Stream<Subscriber> notStopped() {
        return all.stream().filter(subscriber -> !subscriber.stopped);
    }

    /** Counts the stopped and the ranked consumers again, after the consumers were restored or cleared. */
    void recount() {
        stoppedCount = all.size() - (int) notStopped().count();
        rankedCount = (int) all.stream().filter(each -> !each.rank.isDefault()).count();
    }

    long rankHeapBytes() {
        return (long) RANK_HEAP_BYTES * rankedCount;
    }

    /** Makes the consumer stand by for good, and activates a successor if it was the single active consumer. */
    void stop(Subscriber subscriber) {
        if (!subscriber.stopped) {
            subscriber.stopped = true;
            stoppedCount++;
            activateSuccessor(subscriber);
            subscriber.standsBy = true;
            announceRole(subscriber, context::emit);
        }
    }

    ConsumerRole roleOf(Subscriber subscriber) {
        if (!totals.order().isStrict()) {
            return ConsumerRole.NONE;
        }
        if (subscriber.stopped) {
            return ConsumerRole.STOPPED;
        }
        return subscriber.standsBy ? ConsumerRole.STANDBY : ConsumerRole.ACTIVE;
    }

    /** Tells the consumer's gateway its role, if it has one. Changes no state. */
    void announceRole(Subscriber subscriber, BiConsumer<ClientKey, Effect> emit) {
        ConsumerRole role = roleOf(subscriber);
        if (role != ConsumerRole.NONE) {
            ClientKey client = subscriber.client();
            emit.accept(
                    client,
                    new ShardEvent.RoleChanged(client.sender(), subscriber.epoch(), role, subscriber.demotions));
        }
    }

    /**
     * Makes a new consumer stand by if the mode is not {@code shared} and another consumer is active. Must be called
     * before the consumer is added to the collection.
     */
    void join(Subscriber subscriber) {
        subscriber.standsBy = mode() != ConsumerMode.SHARED && count() > 0;
        rankedCount += subscriber.rank.isDefault() ? 0 : 1;
    }

    /**
     * Sets the subscription's last-use time to now, and activates a successor if the consumer was the single active
     * one. Must be called after the consumer was removed from the collection.
     */
    void leave(Subscriber previous) {
        totals.markUsed();
        reinstated = previous == reinstated ? null : reinstated;
        stoppedCount -= previous.stopped ? 1 : 0;
        rankedCount -= previous.rank.isDefault() ? 0 : 1;
        activateSuccessor(previous);
    }

    /**
     * Reassigns the active role after a consumer has left or was stopped. One that stood by matters only to the
     * division of partitions.
     */
    private void activateSuccessor(Subscriber previous) {
        if (mode() != ConsumerMode.SHARED && !previous.standsBy) {
            activate(choice().choose(all, null));
        } else if (choice().dividesPartitions()) {
            reassign(null);
        }
    }

    /**
     * Moves the active role if another consumer should have it now. The successor gets no message until the present
     * active consumer has settled its own.
     *
     * @param opening a consumer whose role goes into the response to its request, and not into an event; or null
     */
    void reassign(@Nullable Subscriber opening) {
        Subscriber active = mode() == ConsumerMode.SHARED ? null : findActive();
        Subscriber next = active == null ? null : choice().choose(all, active);
        if (active != null && next != null && next != active && !postponesHandover(active)) {
            moveRole(active, next, opening);
        }
    }

    private boolean postponesHandover(Subscriber active) {
        return active == reinstated && !active.timedOut && active.unackedMessages() > 0;
    }

    private void moveRole(Subscriber active, Subscriber next, @Nullable Subscriber opening) {
        reinstated = null;
        active.standsBy = true;
        active.demotions++;
        next.standsBy = false;
        dispatcher.forgetDemoted(next);
        if (!dispatcher.awaitsDemoted()) {
            dispatcher.demoted = active;
            handoverEndMs = context.nowMs() + HANDOVER_MS;
        }
        for (Subscriber changed : List.of(active, next)) {
            update.accept(changed);
            if (changed != opening) {
                announceRole(changed, context::emit);
            }
        }
    }

    /** Gives a demoted consumer more time, or completes a handover that was postponed. */
    void onSettled(Subscriber subscriber) {
        if (subscriber == dispatcher.demoted) {
            handoverEndMs = context.nowMs() + HANDOVER_MS;
        } else if (subscriber == reinstated && subscriber.unackedMessages() == 0) {
            reinstated = null;
            reassign(null);
        }
    }

    /** Returns when {@link #postponeStalledHandover} has work, or {@link Run#NEVER}. */
    long nextDueMs() {
        Subscriber demoted = dispatcher.demoted;
        return demoted != null
                        && dispatcher.awaitsDemoted()
                        && demoted.attached()
                        && !demoted.stopped
                        && !demoted.timedOut
                        && totals.definition().ackTimeoutMs() == 0
                ? handoverEndMs
                : Run.NEVER;
    }

    /** Gives the role back to a demoted consumer that has settled nothing for {@link #HANDOVER_MS}. */
    void postponeStalledHandover() {
        Subscriber demoted = dispatcher.demoted;
        if (demoted != null && nextDueMs() <= context.nowMs()) {
            moveRole(Objects.requireNonNull(findActive()), demoted, null);
            reinstated = demoted;
        }
    }

    private ActiveChoice choice() {
        return new ActiveChoice(context, totals);
    }

    private @Nullable Subscriber findActive() {
        return first(all.stream().filter(subscriber -> !subscriber.standsBy));
    }

    private static @Nullable Subscriber first(Stream<Subscriber> subscribers) {
        return subscribers.findFirst().orElse(null);
    }

    private void activate(@Nullable Subscriber next) {
        if (next != null && next.standsBy) {
            next.standsBy = false;
            dispatcher.forgetDemoted(next);
            dispatcher.markReady(next);
            announceRole(next, context::emit);
        }
    }

    /**
     * Applies a changed consumer mode. Outside the mode {@code shared}, the first active consumer in {@link #all} stays
     * active, unless it is demoted. A consumer that now stands by keeps its unacked messages until it settles them.
     */
    void applyDefinition() {
        if (mode() == ConsumerMode.SHARED) {
            dispatcher.demoted = null;
            notStopped().forEach(this::activate);
            return;
        }
        Subscriber active = findActive();
        all.forEach(subscriber -> subscriber.standsBy = subscriber != active);
        reassign(null);
    }

    /** Writes the ranks and the demotions of the consumers, after the consumers themselves. */
    void write(StateWriter out) {
        if (out.has(FormatFeature.CONSUMER_PRIORITIES)) {
            for (Subscriber subscriber : all) {
                out.i32(subscriber.priority());
                out.i64(subscriber.rank.memberId());
                out.varint(subscriber.demotions);
                out.bool(subscriber == reinstated);
                out.bool(subscriber == dispatcher.demoted);
                if (subscriber == dispatcher.demoted) {
                    out.i64(handoverEndMs);
                }
            }
        }
    }

    void read(StateReader in) {
        if (in.has(FormatFeature.CONSUMER_PRIORITIES)) {
            for (Subscriber subscriber : all) {
                ConsumerRank rank = new ConsumerRank(in.i32(), in.i64());
                subscriber.rank = rank.isDefault() ? ConsumerRank.DEFAULT : rank;
                subscriber.demotions = (int) in.varint();
                reinstated = in.bool() ? subscriber : reinstated;
                if (in.bool()) {
                    dispatcher.demoted = subscriber;
                    handoverEndMs = in.i64();
                }
            }
        }
        recount();
    }

    void verify() {
        long active = all.stream().filter(subscriber -> !subscriber.standsBy).count();
        Check.same(
                mode() == ConsumerMode.SHARED ? count() : Math.min(1, count()),
                active,
                "consumers that do not stand by");
    }
}
