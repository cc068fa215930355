package io.sluice.queuegroups.machine;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Retain;
import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.context.ChangeTracker;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.topic.AbsentBacklog;
import io.sluice.queuegroups.machine.queue.topic.AckedRange;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.state.StateHeap;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Provides queries about single queues, and lists the queues that have changed. The shard uses them for statistics, for
 * admin requests, and to decide whether to log a command. Changes no replicated state.
 *
 * <p>A queue that is soft-deleted, alone or with its group, counts as missing, except in {@link #isSoftDeleted}.
 * {@link #isBlockedByRunLimit} and {@link #backlogs} also see the queues of a soft-deleted group.
 */
public final class QueueQueries {
    private final ShardContext shardContext;
    private final Groups groups;

    QueueQueries(ShardContext shardContext, Groups groups) {
        this.shardContext = shardContext;
        this.groups = groups;
    }

    /** Returns the statistics of a queue, or null if the queue does not exist. */
    public @Nullable QueueStats stats(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue == null ? null : queue.reportedStats();
    }

    /**
     * Returns the statistics together with details that take longer to compute, or null if the queue does not exist.
     */
    public @Nullable QueueDetails details(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        if (queue == null) {
            return null;
        }
        WorkBacklog backlog = queue.backlog();
        QueueDetails details = backlog == null
                ? queue.addDetails(new QueueDetails(queue.reportedStats(), List.of(), null))
                : backlog.details();
        if (retainsMessages(groupId, queueId)) {
            details = BacklogQueries.Slowest.of(queue).addTo(details);
        }
        if (shardContext.has(FormatFeature.VALUES_IN_FORCE)) {
            details = details.with("madeBeforeFormat4", queue.definition().createdSinceFormat4() ? 0 : 1);
        }
        if (BacklogQueries.onlyDelays(queue)) {
            details = details.with(QueueDetails.ONLY_DELAYS, 1);
        }
        GroupMachine group = groups.find(groupId);
        details = new DeferredQueries(groups).counts(groupId, queueId).addTo(details, shardContext.nowMs());
        return group == null ? details : OutboxQueries.withStats(details, group.queues(), queue.definition());
    }

    /**
     * Adds what a stream with {@code keepUnacked} stores beyond its retention to its {@link #details}.
     *
     * @param nowMs the present time; the machine's time stands still while nothing is due
     */
    public QueueDetails withExcessRetention(QueueDetails details, long groupId, long queueId, long nowMs) {
        Queue queue = queue(groupId, queueId);
        NamedSubscriptions named =
                queue == null || !queue.definition().keepsUnacked() ? null : queue.namedSubscriptions();
        QueueDetails all = details;
        if (named != null) {
            for (ExcessRetention held : named.topicSubscriptions().floors().ofSlowest(nowMs)) {
                all = held.addTo(all);
            }
        }
        return all;
    }

    /**
     * Returns the statistics with the backlog and oldest age of the slowest named subscription, or 0 if there is none.
     * That applies to a stream or state queue, which also retains messages that all subscriptions have read. For any
     * other queue, returns {@code stats} unchanged.
     */
    public QueueStats backlogStats(long groupId, long queueId, QueueStats stats) {
        Queue queue = queue(groupId, queueId);
        if (queue == null || !retainsMessages(groupId, queueId)) {
            return stats;
        }
        BacklogQueries.Slowest slowest = BacklogQueries.Slowest.of(queue);
        return stats.withBacklog(slowest.ready(), Math.max(0, slowest.oldestAgeMs()));
    }

    /** Returns the backlog queries for one pass over a group's queues, or null if the group does not exist. */
    public @Nullable BacklogQueries backlogs(long groupId) {
        GroupMachine group = groups.find(groupId);
        return group == null ? null : new BacklogQueries(group);
    }

    /**
     * Returns the number of dead letters that each subscription of a topic has produced since the last call, by name,
     * and resets those counts. If there are very many names, the rest is summed under the empty name.
     */
    public Map<String, Long> takeDeadLetters(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue == null ? Collections.emptyMap() : queue.totals().takeDeadLetters();
    }

    /** Returns the evictable messages of a stream with {@code evictAcked}, or null for any other queue. */
    public @Nullable AckedRange ackedRange(long groupId, long queueId) {
        return queue(groupId, queueId) instanceof TopicQueue stream ? stream.ackedRange() : null;
    }

    /** Returns what waits for the absent sessions of an MQTT topic, or null for any other queue. */
    public @Nullable AbsentBacklog absentBacklog(long groupId, long queueId) {
        return queue(groupId, queueId) instanceof TopicQueue topic
                ? topic.maintenance().absentBacklog()
                : null;
    }

    /**
     * Whether a LIMIT_ABSENT_SESSIONS may drop messages of the queue now. It may not while the group is stopped or its
     * tenant is locked out, since no session can return then.
     */
    public boolean mayDropForAbsentSessions(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        Queue queue = queue(groupId, queueId);
        return group != null
                && queue != null
                && !group.isStopped()
                && !group.deleted()
                && !group.isSuspended()
                && queue.definition().dropsForAbsentSessions();
    }

    /** Returns the number of publishes that found the queue full since the last call. */
    public long takeFullRejections(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue == null ? 0 : queue.totals().takeFullRejections();
    }

    /**
     * Returns the client's original name for the queue if it had to be mapped to a valid name; otherwise an empty
     * string.
     */
    public String alias(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue == null ? "" : queue.definition().options().get(QueueOption.ALIAS);
    }

    /** Whether the queue exists to delay messages. They leave it in the same way as dead letters. */
    public boolean onlyDelays(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && BacklogQueries.onlyDelays(queue);
    }

    /** Whether the queue has a dead-letter exchange, and no filters or keys for which it could drop a message. */
    public boolean onlyDeadLettersLackRoutes(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null
                && queue.definition().hasDeadLetterExchange()
                && queue.definition().form() == GroupForm.WORK;
    }

    /** Returns messages without delivering them, or null if the queue does not exist. */
    public @Nullable List<StoredMessage> peek(Peek peek) {
        Queue queue = queue(peek.groupId(), peek.queueId());
        return queue == null ? null : queue.peek(peek.part(), peek.after(), peek.most());
    }

    /** Returns the statistics of a topic's named subscriptions whose names follow {@code after}, sorted by name. */
    public List<SubscriptionStats> subscriptions(long groupId, long queueId, String after, int max) {
        Queue queue = queue(groupId, queueId);
        NamedSubscriptions named = queue == null ? null : queue.namedSubscriptions();
        return named == null ? List.of() : named.stats(after, max);
    }

    /**
     * Returns {@code tenant/group/queue} for display. If the queue does not exist, returns only {@code tenant/group},
     * or the group's id if that does not exist either.
     */
    public String queueAddress(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        GroupMachine found = groups.find(groupId);
        String group = found == null ? String.valueOf(groupId) : found.name();
        return queue == null ? group : group + "/" + queue.definition().name();
    }

    /** Whether the queue is soft-deleted, either by itself or with its group. */
    public boolean isSoftDeleted(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        return group != null && group.queues().findEvenIfDeleted(queueId) != null && queue(groupId, queueId) == null;
    }

    /** Whether the limit on unsettled runs currently blocks deliveries from the queue. */
    public boolean isBlockedByRunLimit(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        Queue queue = group == null || group.isStopped() ? null : group.queues().find(queueId);
        return queue != null
                && queue.subscriptions().stream()
                        .anyMatch(each -> each.dispatcher().isBlockedByRunLimit());
    }

    /** Whether the queue's messages remain after they are acked, as in a stream or state queue. */
    public boolean retainsMessages(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null
                && (queue.definition().isStream() || queue.definition().isState());
    }

    /** Whether an operator has put the queue's expiry on hold. A pause for another reason does not count. */
    public boolean hasExpiryHold(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && queue.definition().ttl().pause().isHeld();
    }

    /** Whether the queue is one of several partitions, which includes partition 0. */
    public boolean isPartition(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && queue.definition().partitions() > 1;
    }

    /**
     * Whether the queue may use heap for each message, because of its message key, its deduplication id or filters, and
     * not just for each run of messages. That is so for state queues, topics and queues that deduplicate.
     */
    public boolean mayUseHeapPerMessage(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null
                && (queue.definition().isState()
                        || queue.definition().dedupes()
                        || queue.definition().form() == GroupForm.TOPIC);
    }

    /**
     * Whether consumers have removed all that they can from the queue, or the queue does not exist. Such a queue
     * accepts one forwarded message even if its tenant lacks heap.
     *
     * <p>Consumers cannot remove MQTT's retained messages or a work queue's delayed messages. So those are ignored,
     * unless the arriving message would be one more of them.
     *
     * @param message the arriving message, at the buffer's position
     */
    public boolean isDrainedFor(long groupId, long queueId, ByteBuffer message) {
        Queue queue = queue(groupId, queueId);
        if (queue == null) {
            return true;
        }
        int at = message.position();
        boolean delays =
                queue.definition().delayMs() > 0 || (MessageFormat.flags(message, at) & MessageFormat.HAS_DELAY) != 0;
        long delayedCount = delays || queue.backlog() == null ? 0 : scheduledCount(queue);
        long retainedCount = Retain.isSet(message, at) ? 0 : queue.retainedCount();
        return queue.storedMessages() == delayedCount + retainedCount;
    }

    /**
     * Counts the messages that were published with a delay and still wait for it. Those that a consumer requeued with a
     * delay are left out, because any arriving message could add to them.
     */
    private static long scheduledCount(Queue queue) {
        long requeuedCount = queue.subscriptions().stream()
                .mapToLong(subscription -> subscription.redeliveries().delayedMessages())
                .sum();
        return queue.stats().delayed() - requeuedCount;
    }

    private boolean isStateQueue(long groupId, long queueId) {
        Queue queue = queue(groupId, queueId);
        return queue != null && queue.definition().isState();
    }

    /**
     * Whether this is a state queue whose new messages are applied immediately, without waiting in an outbox for a
     * refill. A message that deletes a key then frees heap at once.
     */
    public boolean deletesKeysAtOnce(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        return group != null
                && isStateQueue(groupId, queueId)
                && !group.queues().outboxes().has(queueId);
    }

    /**
     * Passes up to {@code max} changed queues and groups to the visitor, the queues first, and marks them as reported.
     * After a restore from a snapshot, all of them count as changed.
     *
     * @return whether unreported changes remain
     */
    public boolean reportChanges(int max, ChangeVisitor visitor) {
        return shardContext.changes().drain(max, source -> report(source, visitor));
    }

    /**
     * Returns the machine time since which there have been unreported changes without a break, or the current machine
     * time if there are none.
     */
    public long firstChangeMs() {
        return shardContext.changes().oldestChangeMs(shardContext.nowMs());
    }

    private void report(ChangeTracker.TrackedItem source, ChangeVisitor visitor) {
        Queue queue = queue(source.groupId(), source.queueId());
        if (source.queueId() == 0) {
            visitor.group(source.tenantId(), source.groupId());
        } else if (queue == null) {
            visitor.queue(source.tenantId(), source.groupId(), source.queueId(), null, StateHeap.NONE);
        } else {
            GroupMachine group = Objects.requireNonNull(groups.find(source.groupId()));
            StateHeap heap = queue.heap()
                    .plus(StateHeap.ofBacklog(group.queues().deferred().heapBytes(source.queueId())));
            visitor.queue(source.tenantId(), source.groupId(), source.queueId(), queue.reportedStats(), heap);
        }
    }

    private @Nullable Queue queue(long groupId, long queueId) {
        GroupMachine group = groups.find(groupId);
        return group == null || group.queues().softDeleted().isWholeGroup()
                ? null
                : group.queues().find(queueId);
    }
}
