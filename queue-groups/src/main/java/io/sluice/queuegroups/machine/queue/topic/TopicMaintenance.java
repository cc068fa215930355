package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.WorkBudget;
import org.jspecify.annotations.Nullable;

/**
 * Does the background work of one {@code TopicQueue}: trims its message lists, records when each list needs a tick, and
 * runs the ticks of lists, subscriptions and retained messages.
 *
 * <p>The due times are derived state. Every change of a list must be followed by {@link #noteDue} or {@link #trim}, so
 * that a replica that has read a snapshot has the same due times as the others.
 */
public final class TopicMaintenance {
    /** The runs that one LIMIT_ABSENT_SESSIONS may drop. */
    private static final int MAX_DROPPED_RUNS = 2_000;

    private final GroupContext context;
    private final TopicMessageLists lists;
    private final TopicSubscriptions subscriptions;
    /** Null unless it is an MQTT topic. */
    private final @Nullable RetainedMessages retainedMessages;

    /** The due times of lists and subscriptions, whose ids are distinct. {@link TopicSubscriptions} sets the latter. */
    private final DueTimes due;

    public TopicMaintenance(
            GroupContext context,
            TopicMessageLists lists,
            TopicSubscriptions subscriptions,
            @Nullable RetainedMessages retainedMessages,
            DueTimes due) {
        this.context = context;
        this.lists = lists;
        this.subscriptions = subscriptions;
        this.retainedMessages = retainedMessages;
        this.due = due;
    }

    /** Records when the list next needs a tick, and what it takes if it belongs to an absent session. */
    public void noteDue(TopicMessageList list) {
        list.recountSession();
        due.set(list.id, list.nextDueMs());
    }

    /** Returns null unless it is an MQTT topic. */
    public @Nullable AbsentBacklog absentBacklog() {
        return lists.sessions == null ? null : lists.sessions.absent;
    }

    /** Applies a LIMIT_ABSENT_SESSIONS. */
    public void limitAbsentSessions(long heapBytes) {
        if (lists.sessions != null) {
            lists.sessions.absent.setMaxHeapBytes(heapBytes);
            dropAbsentExcess(MAX_DROPPED_RUNS);
        }
    }

    /** Drops at most so many runs of absent MQTT sessions while these together exceed a limit. */
    public void dropAbsentExcess(int maxRuns) {
        for (int left = maxRuns; left > 0 && lists.sessions != null; left--) {
            AbsentBacklog.Excess excess = lists.sessions.nextExcess(lists::get);
            if (excess == null) {
                return;
            }
            TopicMessageList list = excess.list();
            list.totals.countDropped(list.ready.drop(excess.count()), DropReason.OVERFLOW);
            noteDue(list);
        }
    }

    /**
     * {@linkplain TopicMessageList#trim Trims} the list, removes it from the topic if it {@linkplain
     * TopicMessageList#isRemovable is removable}, and records when it next needs a tick.
     */
    public void trim(TopicMessageList list) {
        lists.beforeChange(list).trim();
        scheduleOrRemove(list);
    }

    private void scheduleOrRemove(TopicMessageList list) {
        boolean removable = list.isRemovable();
        if (removable) {
            lists.remove(list);
        }
        if (removable && context.shard().has(FormatFeature.UNSCHEDULED_LISTS)) {
            // A list without messages still reports work if its head is before a gap at its end.
            due.set(list.id, DueTimes.NEVER);
        } else {
            noteDue(list);
        }
    }

    /**
     * Deletes the subscriptions that were unused for too long, with their messages. Then ticks the retained messages
     * and each due list or subscription.
     */
    public void tick(WorkBudget budget) {
        subscriptions.expire(budget, this::trim);
        if (subscriptions.offsetAcks != null) {
            subscriptions.offsetAcks.tick();
        }
        if (retainedMessages != null) {
            retainedMessages.tick(budget);
        }
        for (long id : due.allDueInIdOrder(context.nowMs())) {
            TopicSubscription subscription = subscriptions.find(id);
            if (subscription != null) {
                subscription.subscription().sweep(budget);
                subscriptions.scheduleDispatch(subscription);
            } else if (context.shard().has(FormatFeature.UNSCHEDULED_LISTS) && !lists.contains(id)) {
                // The list was removed at an earlier format version, which left its due time.
                due.set(id, DueTimes.NEVER);
            } else {
                tick(lists.get(id), budget);
            }
        }
    }

    private void tick(TopicMessageList list, WorkBudget budget) {
        SubscriptionTtl.tick(list, subscriptions, budget);
        list.tick(budget);
        subscriptions.wakeIdleSubscriptions(list);
        scheduleOrRemove(list);
    }

    /**
     * Returns the machine time of the next tick. It leaves out the expiry of unused subscriptions, which follows the
     * idle clock; see {@link TopicSubscriptions#nextExpiryMs}.
     */
    public long nextDueMs() {
        OffsetAcks acks = subscriptions.offsetAcks;
        long dueMs = acks == null ? due.nextMs() : Math.min(due.nextMs(), acks.nextDueMs());
        return retainedMessages == null ? dueMs : Math.min(dueMs, retainedMessages.nextDueMs());
    }

    public void verify() {
        lists.allForChange().forEach(list -> due.verify(list.id, list.nextDueMs(), context.nowMs()));
    }
}
