package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.Policies;
import io.sluice.queuegroups.machine.exchange.RemovedRoutes;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes one {@link UsePage}, which shows whether the queues, subscriptions or routes that a change affects are in
 * use. The admin API requests it through {@link GroupQueries#use} before it applies the change. The query's subject
 * selects the kind of object. The page includes rows for unused objects too. The work is bounded, and no state changes.
 */
record UsePages(GroupMachine group, long nowMs) {
    private static final int MAX_ROWS = 500;

    /** A page ends once the consumers of this many subscriptions have been counted. */
    private static final int MAX_SUBSCRIPTIONS = 5_000;

    private static final int MAX_PATTERN_STEPS = 500_000;
    private static final String LONGEST_NAME = "x".repeat(255);

    UsePage page(UsePage.Query query) {
        Queue queue = group.queues().find(query.queueId());
        NamedSubscriptions named = queue == null ? null : queue.namedSubscriptions();
        return switch (query.subject()) {
            case QUEUES ->
                query.queueId() == 0
                        ? queuesAfter(query.afterId(), group.queues()::after, MAX_ROWS, this::row)
                        : singlePage(Stream.ofNullable(queue).map(this::row));
            case SUBSCRIPTION ->
                singlePage(Stream.ofNullable(
                                named == null
                                        ? null
                                        : named.topicSubscriptions().find(query.name()))
                        .map(this::row));
            case OTHER_SUBSCRIPTIONS -> named == null ? UsePage.EMPTY : others(named.topicSubscriptions(), query);
            case ROUTING -> routing(query);
            case DEAD_LETTERS -> deadLetters(query, queue);
        };
    }

    private static UsePage singlePage(Stream<UsePage.Row> rows) {
        return new UsePage(rows.toList(), 0);
    }

    /**
     * Returns a row without a name for the routes that the change or the queue's deletion would remove, followed by the
     * queues that depend on them.
     */
    private UsePage routing(UsePage.Query query) {
        RoutingChange change = query.queueId() == 0 ? query.decodedChange() : null;
        RemovedRoutes search = new RemovedRoutes(group.queues().exchanges(), nowMs);
        RemovedRoutes.Found found = change == null ? search.removedWith(query.queueId()) : search.removedBy(change);
        UsePage queues = change != null && change.feature() == FormatFeature.POLICIES
                ? ofPolicy(query.afterId(), change, found.queueIds())
                : queuesAfter(query.afterId(), id -> next(found.queueIds(), id), MAX_ROWS, this::rowOfRoutedQueue);
        UsePage.Row own = new UsePage.Row("", /* streamId= */ 0, /* consumers= */ 0, found.idleMs());
        return new UsePage(Stream.concat(Stream.of(own), queues.rows().stream()).toList(), queues.nextId());
    }

    /**
     * Returns the queues whose dead letters may no longer reach a queue, or an empty page if no route is lost. A row
     * without a name comes first, and is {@link UsePage#UNKNOWN} if the search is incomplete.
     *
     * @param removed the queue that the query would delete; null for a routing change, or if that queue is missing
     */
    private UsePage deadLetters(UsePage.Query query, @Nullable Queue removed) {
        RemovedRoutes search = new RemovedRoutes(group.queues().exchanges(), nowMs);
        if (query.queueId() == 0) {
            search.removedBy(query.decodedChange());
        } else if (removed != null) {
            search.removedWith(query.queueId());
        }
        if (!search.losesAny()) {
            return UsePage.EMPTY;
        }
        UsePage sources = queuesAfter(query.afterId(), group.queues()::after, MAX_ROWS, queue -> {
            QueueDefinition source = queue.definition();
            boolean loses = source.queueId() != query.queueId()
                    && !source.isDelayQueue()
                    && losesDeadLetters(source, search, query.queueId());
            return loses ? rowOfRoutedQueue(queue) : null;
        });
        UsePage.Row own = new UsePage.Row(
                "", /* streamId= */ 0, /* consumers= */ 0, search.isIncomplete() ? UsePage.UNKNOWN : UsePage.UNUSED);
        return new UsePage(
                Stream.concat(Stream.of(own), sources.rows().stream()).toList(), sources.nextId());
    }

    private boolean losesDeadLetters(QueueDefinition source, RemovedRoutes search, long removedQueueId) {
        String exchange = source.options().get(QueueOption.DEAD_LETTER_EXCHANGE);
        if (source.hasDeadLetterExchange() && !exchange.equals(ExchangeSpec.DEFAULT_NAME)) {
            return search.leadsToLoss(exchange);
        }
        String name = source.options()
                .get(source.hasDeadLetterExchange() ? QueueOption.DEAD_LETTER_KEY : QueueOption.DEAD_LETTER_QUEUE);
        Queue target = name.isEmpty() ? null : group.queues().findByName(name);
        return target != null && target.definition().queueId() == removedQueueId;
    }

    private @Nullable Queue next(NavigableSet<Long> queueIds, long afterId) {
        return queueIds.tailSet(afterId, false).stream()
                .map(group.queues()::find)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Lists the queues that a policy change affects: those behind an alternate exchange that it removes, and those
     * whose dead-letter route it changes.
     */
    private UsePage ofPolicy(long afterId, RoutingChange change, Set<Long> behindAlternates) {
        Policies policies = group.queues().exchanges().policies();
        if (policies.isEmpty()) {
            return UsePage.EMPTY;
        }
        var choice = policies.choiceAfter(change);
        int steps = policies.maxSteps(LONGEST_NAME);
        int max = Math.max(1, Math.min(MAX_ROWS, MAX_PATTERN_STEPS / steps));
        return queuesAfter(afterId, group.queues()::after, max, queue -> {
            QueueDefinition current = queue.definition();
            boolean loses = behindAlternates.contains(current.queueId());
            if (!loses
                    && !current.options().get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty()) {
                QueueDefinition own = group.queues().policies().withoutPolicy(current);
                PolicySpec policy = group.queues().policies().choose(own, choice, change);
                QueueOptions after = policy == null ? own.options() : policy.over(own.options());
                loses = Stream.of(QueueOption.DEAD_LETTER_EXCHANGE, QueueOption.DEAD_LETTER_KEY)
                        .anyMatch(option ->
                                !after.get(option).equals(current.options().get(option)));
            }
            return loses ? rowOfRoutedQueue(queue) : null;
        });
    }

    /**
     * Returns the row of a queue whose route would be removed. If the queue is unused here, but has other partitions or
     * may have Kafka readers, the row says that the caller must check those too.
     */
    private UsePage.Row rowOfRoutedQueue(Queue queue) {
        QueueDefinition definition = queue.definition();
        UsePage.Row row = row(queue);
        boolean mayBeUsedElsewhere =
                definition.partitions() > 1 || definition.isStream() && !LocalQueueIds.isLocal(definition.queueId());
        return row.isUnused() && mayBeUsedElsewhere
                ? new UsePage.Row(definition.name(), row.streamId(), 0, UsePage.UNUSED_HERE)
                : row;
    }

    /**
     * Returns the rows of up to {@code max} queues after an id, without soft-deleted ones. Skipped queues count towards
     * {@code max}, so a page may be empty although more follow.
     *
     * @param after returns the queue with the next greater id, or null at the end
     * @param rowOf returns null to skip a queue
     */
    private UsePage queuesAfter(
            long afterId, LongFunction<@Nullable Queue> after, int max, Function<Queue, UsePage.@Nullable Row> rowOf) {
        List<UsePage.Row> rows = new ArrayList<>();
        long lastId = afterId;
        int subscriptions = 0;
        for (int i = 0; i < max && subscriptions < MAX_SUBSCRIPTIONS; i++) {
            Queue queue = after.apply(lastId);
            if (queue == null) {
                return new UsePage(rows, 0);
            }
            lastId = queue.definition().queueId();
            UsePage.Row row = group.queues().softDeleted().has(lastId) ? null : rowOf.apply(queue);
            if (row != null) {
                rows.add(row);
                subscriptions += queue.subscriptions().size();
            }
        }
        return new UsePage(rows, lastId);
    }

    /** Returns a page of all subscriptions except the one that the query names. */
    private UsePage others(TopicSubscriptions all, UsePage.Query query) {
        List<UsePage.Row> rows = new ArrayList<>();
        long lastId = query.afterId() - 1;
        for (int i = 0; i < MAX_ROWS; i++) {
            TopicSubscription next = all.nextById(lastId);
            if (next == null) {
                return new UsePage(rows, 0);
            }
            lastId = next.id();
            if (!next.subscriptionName().equals(query.name())) {
                rows.add(row(next));
            }
        }
        // The next id is shifted by one, because 0 ends the search, and the subscription of a former work queue has the
        // id 0.
        return new UsePage(rows, lastId + 1);
    }

    private UsePage.Row row(Queue queue) {
        QueueDefinition definition = queue.definition();
        String alias = definition.options().get(QueueOption.ALIAS);
        return new UsePage.Row(
                alias.isEmpty() ? definition.name() : alias,
                definition.isStream() ? definition.queueId() : 0,
                queue.stats().consumers(),
                idleMs(queue.totals().lastUseMs()));
    }

    private UsePage.Row row(TopicSubscription subscription) {
        return new UsePage.Row(
                subscription.subscriptionName(), 0, subscription.stats().consumers(), idleMs(subscription.lastUseMs()));
    }

    private long idleMs(long lastUseMs) {
        return group.context().lastUseClock().idleMs(lastUseMs, nowMs);
    }
}
