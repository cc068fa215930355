package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.topic.TopicSessions;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.subscription.Subscriber;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the session states that own each subscription, and deletes a subscription with its messages when it loses its
 * last owner, unless the queue's definition lists it. {@link SessionAccess} decides who becomes an owner. The counts
 * are derived from {@link SessionStates}, which owns the instance.
 */
final class OwnedSubscriptions {
    private final Queues queues;
    private final Consumers consumers;
    private final Map<Owned, Integer> ownerCounts = new LinkedHashMap<>();

    /**
     * Identifies an owned subscription.
     *
     * @param id distinguishes the subscription from a later one with the same name; negative in a lookup for a name
     *     that has no subscription
     */
    record Owned(long queueId, long id, String name) {
        void write(StateWriter out) {
            out.varint(queueId);
            out.varint(id);
            out.string(name);
        }

        static Owned read(StateReader in) {
            return new Owned(in.queueId(in.varint()), in.varint(), in.string());
        }
    }

    OwnedSubscriptions(Queues queues, Consumers consumers) {
        this.queues = queues;
        this.consumers = consumers;
    }

    boolean hasOwner(Owned owned) {
        return ownerCounts.containsKey(owned);
    }

    void addOwner(Owned owned) {
        ownerCounts.merge(owned, 1, Integer::sum);
    }

    /**
     * Reports to the leader how many messages are lost, if the subscription will be deleted with its owner. Call it
     * before removing an expired owner.
     */
    void reportExpiry(Owned owned, String clientId) {
        NamedSubscriptions topic = ownerCounts.getOrDefault(owned, 0) == 1 ? topic(owned) : null;
        if (topic != null && !isDeclared(owned)) {
            topic.topicSubscriptions().reportExpiry(owned.id, clientId);
        }
    }

    /** Returns the number of messages that would be lost if the subscription lost one owner. */
    long messagesOf(Owned owned) {
        NamedSubscriptions topic = ownerCounts.getOrDefault(owned, 0) == 1 ? topic(owned) : null;
        if (topic == null || isDeclared(owned)) {
            return 0;
        }
        SubscriptionStats stats = Objects.requireNonNull(
                        topic.topicSubscriptions().find(owned.id))
                .stats();
        return stats.lag() + stats.unacked();
    }

    /**
     * Removes one owner. If that was the last, deletes the subscription with its messages, unless it
     * {@link #isDeclared}.
     */
    void removeOwner(Owned owned) {
        boolean last = ownerCounts.computeIfPresent(owned, (same, count) -> count == 1 ? null : count - 1) == null;
        NamedSubscriptions topic = last ? topic(owned) : null;
        if (topic != null && !isDeclared(owned)) {
            topic.delete(owned.name, consumers::unregisterAll);
            queues.scheduler().touch(owned.queueId);
        }
    }

    /**
     * Whether the queue's definition lists the subscription, which then outlives its owners. The admin API may have
     * added it after its creation.
     */
    private boolean isDeclared(Owned owned) {
        QueueDefinition definition =
                Objects.requireNonNull(queues.findEvenIfDeleted(owned.queueId)).definition();
        return definition.defaultSubscription().equals(owned.name)
                || definition.options().get(QueueOption.SUBSCRIPTIONS).entries().containsKey(owned.name);
    }

    boolean exists(Owned owned) {
        return topic(owned) != null;
    }

    /**
     * Returns the subscriptions of the queue, even a soft-deleted one, or null if they do not include this name and id.
     */
    private @Nullable NamedSubscriptions topic(Owned owned) {
        Queue queue = queues.findEvenIfDeleted(owned.queueId);
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        return topic != null && topic.idOf(owned.name) == owned.id ? topic : null;
    }

    /**
     * Closes the consumers of the subscription if it exists and has exactly one owner. Their unacked messages are
     * requeued, and do not count as failed.
     */
    void closeConsumers(Owned owned, String why) {
        Queue queue = exists(owned) && ownerCounts.getOrDefault(owned, 0) == 1
                ? queues.findEvenIfDeleted(owned.queueId)
                : null;
        Subscription subscription = queue == null ? null : queue.subscription(owned.id);
        if (subscription != null) {
            for (Subscriber subscriber : List.copyOf(subscription.subscribers())) {
                consumers.remove(subscriber);
                subscription.announceClosed(subscriber, ErrorCode.FORBIDDEN, why);
            }
        }
    }

    /**
     * Creates a missing subscription of an MQTT session, or a shared subscription, with its own message list. For any
     * other subscription this does nothing, and the topic creates it as usual.
     *
     * @param wanted the subscription that has the requested name; its id is negative if there is none
     * @param refuse receives the reason for a refusal
     * @return false if the consumer was refused
     */
    boolean openSession(
            SessionState sessionState, Owned wanted, SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        TopicSessions sessions = sessions(wanted);
        if (sessions == null || spec.hasOptions() || spec.sessionProblem() != null) {
            return true;
        }
        if (!spec.filter().isEmpty()) {
            return wanted.id >= 0 || sessions.openShared(spec, refuse);
        }
        if (!wanted.name.equals(SessionEntries.subscription(sessionState.id))
                || sessionState.subscriptions.contains(wanted)) {
            return true;
        }
        if (wanted.id >= 0) {
            refuse.accept(
                    ErrorCode.ALREADY_EXISTS,
                    "subscription " + wanted.name + " was not created by this session: delete it");
            return false;
        }
        List<String> names = sessionState.subscriptions.stream()
                .filter(each -> each.queueId == wanted.queueId && exists(each))
                .map(Owned::name)
                .toList();
        return sessions.open(sessionState.id, sessionState.copyOfEntries(), names, refuse);
    }

    /** Passes the changed entries of an MQTT session state on to the session's subscription. */
    void updateSessionSubscription(SessionState sessionState, Map<String, String> entries) {
        String name = SessionEntries.subscription(sessionState.id);
        for (Owned each : sessionState.subscriptions) {
            TopicSessions sessions = each.name.equals(name) ? sessions(each) : null;
            if (sessions != null) {
                sessions.applyEntries(each.id, entries);
                queues.scheduler().touch(each.queueId);
            }
        }
    }

    private @Nullable TopicSessions sessions(Owned owned) {
        NamedSubscriptions topic = topic(owned);
        return topic == null ? null : topic.sessions();
    }
}
