package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.DeferredCounts;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.deferred.DeferredRuns;
import io.sluice.queuegroups.machine.queue.deferred.PreparedMessages;
import io.sluice.queuegroups.machine.queue.deferred.QueueDeferrals;
import io.sluice.queuegroups.machine.queue.deferred.RepeatingSchedule;
import io.sluice.queuegroups.machine.queue.deferred.WaitingMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Provides read-only queries about scheduled and prepared messages. Frozen queues count as missing. */
public final class DeferredQueries {
    private final Groups groups;

    /** A waiting message and its queue. */
    public record Found(long queueId, String queue, WaitingMessage message) {}

    DeferredQueries(Groups groups) {
        this.groups = groups;
    }

    private @Nullable Queues queuesOf(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.deleted() || group.isSoftDeleted() ? null : group.queues();
    }

    public DeferredCounts counts(long groupId, long queueId) {
        Queues queues = queuesOf(groupId);
        QueueDeferrals waiting = queues == null || queues.find(queueId) == null
                ? null
                : queues.deferred().find(queueId);
        if (waiting == null) {
            return DeferredCounts.NONE;
        }
        PreparedMessages prepared = waiting.prepared();
        return new DeferredCounts(
                waiting.scheduled().count(),
                prepared.count(),
                prepared.parkedCount(),
                prepared.oldestMs(),
                waiting.schedules().count());
    }

    /** Returns the messages of one page, or null if the group or the queue does not exist. */
    public @Nullable List<Found> page(DeferredPage.Query query, long nowMs) {
        Queues queues = queuesOf(query.groupId());
        int max = query.pageSize();
        if (queues == null) {
            return null;
        } else if (query.part() == DeferredPage.Part.OVERDUE) {
            return overdue(
                    queues,
                    DeferredRuns.ownerOf(query.keyName(), query.owner()),
                    nowMs,
                    max,
                    new TreeSet<>(query.skippedQueueIds()));
        }
        Queue queue = queues.find(query.queueId());
        QueueDeferrals waiting = queues.deferred().find(query.queueId());
        if (queue == null || waiting == null) {
            return queue == null ? null : List.of();
        }
        return of(
                queue,
                query.part() == DeferredPage.Part.SCHEDULED
                        ? waiting.scheduled().page(query.after(), max)
                        : waiting.prepared().page(query.after(), max));
    }

    /** Returns the repeating schedules of one page, or null if the group or the queue does not exist. */
    public @Nullable List<RepeatingSchedule> schedules(SchedulePage.Query query) {
        Queues queues = queuesOf(query.groupId());
        if (queues == null || queues.find(query.queueId()) == null) {
            return null;
        }
        QueueDeferrals waiting = queues.deferred().find(query.queueId());
        if (waiting == null) {
            return List.of();
        }
        return query.id().isEmpty()
                ? waiting.schedules().page(query.after().number(), query.pageSize())
                : Stream.ofNullable(waiting.schedules().find(DeferredRuns.hashOf(query.id(), false)))
                        .toList();
    }

    /** Returns the longest overdue messages of all queues. */
    private static List<Found> overdue(Queues queues, long owner, long nowMs, int max, Set<Long> skippedIds) {
        List<Found> found = new ArrayList<>();
        queues.deferred().forEach((waiting, queueId) -> {
            List<WaitingMessage> overdue = waiting.prepared().overdue(owner, nowMs, max);
            Queue queue = overdue.isEmpty() || skippedIds.contains(queueId) ? null : queues.find(queueId);
            if (queue != null) {
                found.addAll(of(queue, overdue));
                found.sort(Comparator.comparingLong(each -> each.message.run().readyMs()));
                found.subList(Math.min(max, found.size()), found.size()).clear();
            }
        });
        return found;
    }

    private static List<Found> of(Queue queue, List<WaitingMessage> messages) {
        QueueDefinition definition = queue.definition();
        return messages.stream()
                .map(each -> new Found(definition.queueId(), definition.name(), each))
                .toList();
    }
}
