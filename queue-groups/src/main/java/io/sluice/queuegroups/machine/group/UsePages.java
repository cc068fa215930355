package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.RouteUse;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Answers one {@link UsePage} within a bounded time. It has rows of unused parts too. Changes nothing. */
record UsePages(GroupMachine group, long nowMs) {
    private static final int MOST_ROWS = 500;

    UsePage answer(UsePage.Query query) {
        Queue queue = group.queues().find(query.queueId());
        NamedSubscriptions named = queue == null ? null : queue.named();
        return switch (query.subject()) {
            case QUEUES ->
                query.queueId() == 0
                        ? queuesAfter(query.afterId())
                        : whole(Stream.ofNullable(queue).map(this::row));
            case SUBSCRIPTION ->
                whole(Stream.ofNullable(named == null ? null : named.all().find(query.name()))
                        .map(this::row));
            case OTHER_SUBSCRIPTIONS -> named == null ? UsePage.EMPTY : others(named.all(), query);
            case ROUTING ->
                whole(new RouteUse(group.queues().exchanges(), this::consumersOf)
                        .removedBy(query.decodedChange(), nowMs).stream());
        };
    }

    private static UsePage whole(Stream<UsePage.Row> rows) {
        return new UsePage(rows.toList(), 0);
    }

    private long consumersOf(long queueId) {
        Queue queue = group.queues().find(queueId);
        return queue == null ? 0 : queue.stats().consumers();
    }

    private UsePage queuesAfter(long afterId) {
        List<UsePage.Row> rows = new ArrayList<>();
        long lastId = afterId;
        for (int i = 0; i < MOST_ROWS; i++) {
            Queue queue = group.queues().after(lastId);
            if (queue == null) {
                return new UsePage(rows, 0);
            }
            lastId = queue.definition().queueId();
            if (!group.queues().kept().has(lastId)) {
                rows.add(row(queue));
            }
        }
        return new UsePage(rows, lastId);
    }

    private UsePage others(TopicSubscriptions all, UsePage.Query query) {
        List<UsePage.Row> rows = new ArrayList<>();
        long lastId = query.afterId() - 1;
        for (int i = 0; i < MOST_ROWS; i++) {
            TopicSubscription next = all.next(lastId);
            if (next == null) {
                return new UsePage(rows, 0);
            }
            lastId = next.id();
            if (!next.subscriptionName().equals(query.name())) {
                rows.add(row(next));
            }
        }
        // The subscription that a work queue has brought along has the id 0.
        return new UsePage(rows, lastId + 1);
    }

    private UsePage.Row row(Queue queue) {
        QueueDefinition definition = queue.definition();
        String alias = definition.options().get(QueueOption.ALIAS);
        return new UsePage.Row(
                alias.isEmpty() ? definition.name() : alias,
                definition.isStream() ? definition.queueId() : 0,
                queue.stats().consumers(),
                idleMs(queue.totals().useStamp()));
    }

    private UsePage.Row row(TopicSubscription subscription) {
        return new UsePage.Row(
                subscription.subscriptionName(), 0, subscription.stats().consumers(), idleMs(subscription.useStamp()));
    }

    private long idleMs(long stamp) {
        return group.context().useClock().idleMs(stamp, nowMs);
    }
}
