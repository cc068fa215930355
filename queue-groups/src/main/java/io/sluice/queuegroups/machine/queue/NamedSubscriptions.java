package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.queue.topic.SoftDeletedSubscriptions;
import io.sluice.queuegroups.machine.queue.topic.SubscriptionMatches;
import io.sluice.queuegroups.machine.queue.topic.TopicSessions;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of a topic, stream or state queue, which operators list and change by name. After a change, the
 * caller must touch the queue.
 */
public interface NamedSubscriptions {
    /** Returns the number of subscriptions, named or not. One with a large selector counts several times. */
    int subscriptionCount();

    /**
     * Returns the object that stores the subscriptions. It also has their expiry times, which are on the group's idle
     * clock and are not included in {@link Queue#nextDueMs}.
     */
    TopicSubscriptions topicSubscriptions();

    /** Returns the soft-deleted subscriptions. */
    SoftDeletedSubscriptions softDeleted();

    /** Returns the object that changes the filters and selectors of the subscriptions. */
    SubscriptionMatches matches();

    /** Returns the id of the subscription, or -1 if it does not exist. */
    long idOf(String name);

    /** Returns the statistics of up to {@code max} named subscriptions whose names sort after the given one. */
    List<SubscriptionStats> stats(String after, int max);

    /**
     * Drops the subscription's unread messages and those that wait for redelivery. Delayed messages and those that
     * consumers have checked out stay. Returns false if the subscription does not exist.
     */
    boolean purge(String name);

    /** Pauses or resumes the subscription. Returns false if it does not exist. */
    boolean pause(String name, boolean paused);

    /**
     * Removes the subscription, releases its messages, and closes its consumers. Returns false if it does not exist.
     * For a soft deletion, the caller first saves it in {@link #softDeleted}.
     *
     * @param closing receives the subscription before its consumers are closed
     */
    boolean delete(String name, Consumer<Subscription> closing);

    /**
     * Moves the cursor of a stream's subscription, and removes its unsettled messages without requeueing them.
     *
     * @param refuse receives the error if that is not possible
     */
    default void seek(String name, StartPosition to, BiConsumer<ErrorCode, String> refuse) {
        refuse.accept(ErrorCode.FORBIDDEN, "only a subscription of a stream can seek");
    }

    /**
     * Makes a subscription, which must exist, non-durable, so that it ends with its only consumer. That fails if the
     * queue's options declare the subscription, or if other clients use it.
     *
     * @return null on success, or else a text for the user that says why the subscription must stay
     */
    @Nullable
    String endWithConsumer(long id);

    /** Returns the MQTT sessions, or null unless the queue is an MQTT topic. */
    default @Nullable TopicSessions sessions() {
        return null;
    }
}
