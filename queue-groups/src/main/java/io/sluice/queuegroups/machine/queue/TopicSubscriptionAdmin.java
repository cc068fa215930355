package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.queue.topic.SoftDeletedSubscriptions;
import io.sluice.queuegroups.machine.queue.topic.SubscriptionMatches;
import io.sluice.queuegroups.machine.queue.topic.TopicMaintenance;
import io.sluice.queuegroups.machine.queue.topic.TopicSessions;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link NamedSubscriptions} of a {@link TopicQueue}: lists, pauses, purges, seeks and deletes them. */
final class TopicSubscriptionAdmin implements NamedSubscriptions {
    private final TopicSubscriptions subscriptions;
    private final SoftDeletedSubscriptions softDeleted;
    private final @Nullable TopicSessions sessions;
    private final TopicMaintenance maintenance;

    TopicSubscriptionAdmin(
            TopicSubscriptions subscriptions,
            SoftDeletedSubscriptions softDeleted,
            @Nullable TopicSessions sessions,
            TopicMaintenance maintenance) {
        this.subscriptions = subscriptions;
        this.softDeleted = softDeleted;
        this.sessions = sessions;
        this.maintenance = maintenance;
    }

    @Override
    public int subscriptionCount() {
        return subscriptions.weightedCount();
    }

    @Override
    public TopicSubscriptions topicSubscriptions() {
        return subscriptions;
    }

    @Override
    public @Nullable TopicSessions sessions() {
        return sessions;
    }

    /** Returns the id of the subscription, or -1 if it does not exist. */
    @Override
    public long idOf(String name) {
        TopicSubscription found = subscriptions.find(name);
        return found == null ? -1 : found.id();
    }

    @Override
    public List<SubscriptionStats> stats(String after, int max) {
        return subscriptions
                .namedAfter(after)
                .limit(max)
                .map(TopicSubscription::stats)
                .toList();
    }

    @Override
    public boolean purge(String name) {
        TopicSubscription purged = subscriptions.find(name);
        if (purged != null) {
            purged.purge();
            maintenance.trim(purged.list);
            subscriptions.scheduleDispatch(purged);
        }
        return purged != null;
    }

    @Override
    public boolean pause(String name, boolean paused) {
        TopicSubscription found = subscriptions.find(name);
        if (found != null) {
            found.pause(paused);
            subscriptions.scheduleDispatch(found);
        }
        return found != null;
    }

    @Override
    public boolean delete(String name, Consumer<Subscription> closing) {
        TopicSubscription found = subscriptions.find(name);
        if (found != null) {
            closing.accept(found.subscription());
            found.subscription().close("subscription " + name + " was deleted");
            subscriptions.remove(found);
            maintenance.trim(found.list);
        }
        return found != null;
    }

    @Override
    public void seek(String name, StartPosition to, BiConsumer<ErrorCode, String> refuse) {
        subscriptions.seek(name, to, refuse);
    }

    /** Makes an existing subscription non-durable. Returns null on success, or else the reason why it must stay. */
    @Override
    public @Nullable String endWithConsumer(long id) {
        TopicSubscription found = Objects.requireNonNull(subscriptions.find(id));
        String obstacle = found.abandon();
        subscriptions.floors().update(found);
        return obstacle;
    }

    @Override
    public SoftDeletedSubscriptions softDeleted() {
        return softDeleted;
    }

    @Override
    public SubscriptionMatches matches() {
        return subscriptions.matches(maintenance);
    }
}
