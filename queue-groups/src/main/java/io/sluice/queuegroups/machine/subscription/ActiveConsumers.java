package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the {@link SubscriptionConsumers} get messages. In the consumer mode {@code shared} all do. In the
 * other modes one consumer is active, and the others stand by. The active one stays so until it leaves or is stopped,
 * even while it is detached. A <em>stopped</em> consumer only settles its remaining messages, and stands by in every
 * mode.
 *
 * <p><em>Invariants:</em> outside the mode {@code shared}, exactly one consumer is active if any is not stopped.
 */
final class ActiveConsumers {
    private final GroupContext context;
    private final QueueTotals totals;
    private final Collection<Subscriber> all;
    private final Consumer<Subscriber> markReady;
    private int stoppedCount;

    /**
     * Creates an instance that reads the subscription's own collection of consumers.
     *
     * @param all a live view of the consumers, in the order in which they subscribed or last resumed
     * @param markReady called for a consumer that becomes active, and so may have credit
     */
    ActiveConsumers(
            GroupContext context, QueueTotals totals, Collection<Subscriber> all, Consumer<Subscriber> markReady) {
        this.context = context;
        this.totals = totals;
        this.all = all;
        this.markReady = markReady;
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

    /** Returns the number of consumers that are not stopped. */
    int count() {
        return all.size() - stoppedCount;
    }

    private Stream<Subscriber> notStopped() {
        return all.stream().filter(subscriber -> !subscriber.stopped);
    }

    /** Counts the stopped consumers again, after the consumers were restored or cleared. */
    void recount() {
        stoppedCount = all.size() - (int) notStopped().count();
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
            emit.accept(client, new ShardEvent.RoleChanged(client.sender(), subscriber.epoch(), role));
        }
    }

    /**
     * Makes a new consumer stand by if the mode is not {@code shared} and another consumer is active. Must be called
     * before the consumer is added to the collection.
     */
    void join(Subscriber subscriber) {
        subscriber.standsBy = mode() != ConsumerMode.SHARED && count() > 0;
    }

    /**
     * Sets the subscription's last-use time to now, and activates a successor if the consumer was the single active
     * one. Must be called after the consumer was removed from the collection.
     */
    void leave(Subscriber previous) {
        totals.markUsed();
        stoppedCount -= previous.stopped ? 1 : 0;
        activateSuccessor(previous);
    }

    /**
     * Activates a successor if the given consumer was the single active one. That is the first attached consumer in
     * {@link #all} that is not stopped. A detached one may never resume, so it is chosen only if there is no other.
     */
    private void activateSuccessor(Subscriber previous) {
        if (mode() != ConsumerMode.SHARED && !previous.standsBy) {
            Subscriber next = first(notStopped().filter(Subscriber::attached));
            activate(next == null ? first(notStopped()) : next);
        }
    }

    private static @Nullable Subscriber first(Stream<Subscriber> subscribers) {
        return subscribers.findFirst().orElse(null);
    }

    private void activate(@Nullable Subscriber next) {
        if (next != null && next.standsBy) {
            next.standsBy = false;
            markReady.accept(next);
            announceRole(next, context::emit);
        }
    }

    /**
     * Applies a changed consumer mode. Outside the mode {@code shared}, the first active consumer in {@link #all} stays
     * active. A consumer that now stands by keeps its unacked messages until it settles them.
     */
    void applyDefinition() {
        if (mode() == ConsumerMode.SHARED) {
            notStopped().forEach(this::activate);
            return;
        }
        Subscriber active = first(all.stream().filter(subscriber -> !subscriber.standsBy));
        all.forEach(subscriber -> subscriber.standsBy = subscriber != active);
    }

    void verify() {
        long active = all.stream().filter(subscriber -> !subscriber.standsBy).count();
        Check.same(
                mode() == ConsumerMode.SHARED ? count() : Math.min(1, count()),
                active,
                "consumers that do not stand by");
    }
}
