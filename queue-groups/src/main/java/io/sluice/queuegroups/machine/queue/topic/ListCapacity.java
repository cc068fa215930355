package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.work.AvailableMessages;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.ListEdits;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Enforces a topic's {@code maxMessages} and {@code maxBytes} on one {@link TopicMessageList}, in publishes and ticks.
 * It has no state of its own.
 *
 * <p>Capacity is freed in this order: messages that all subscriptions have read, then expired messages, then the oldest
 * ones if the overflow policy allows that. A stream's retained list only drops its oldest messages. An ordinary list
 * drops them before it adds new ones. The list of a stream or of an MQTT session adds first and drops afterwards, so it
 * can exceed its limits for a while.
 */
final class ListCapacity {
    /**
     * The time that a connected MQTT session has to read a message before the topic's limits may drop that message.
     * {@link #dropSessionExcess} does not wait so long.
     */
    private static final int BURST_MS = 30_000;

    private ListCapacity() {}

    /**
     * Returns how many more messages the limit allows, counting the delayed ones. The result is negative while the list
     * exceeds the limit, and huge if there is no limit.
     */
    static long remainingMessages(TopicMessageList list) {
        long max = list.definition().maxMessages();
        return max == 0 ? Long.MAX_VALUE / 2 : scaled(list, max) - list.messages();
    }

    /** As {@link #remainingMessages}, for bytes. */
    static long remainingBytes(TopicMessageList list) {
        long max = list.definition().maxBytes();
        return max == 0 ? Long.MAX_VALUE / 2 : scaled(list, max) - list.bytes();
    }

    private static long scaled(TopicMessageList list, long limit) {
        return ListLimits.scaled(limit, list.session, list.definition());
    }

    private static boolean isOverLimit(TopicMessageList list) {
        return remainingMessages(list) < 0 || remainingBytes(list) < 0;
    }

    /** Returns whether a full list drops its oldest messages, instead of refusing new ones. A stream always does. */
    static boolean dropsOldest(TopicMessageList list) {
        return list.definition().isStream() || list.definition().overflow() == OverflowPolicy.DROP_OLDEST;
    }

    /**
     * Frees capacity for the run by releasing read messages and dropping expired ones, which changes replicated state.
     * Returns how many messages from the start of the run the list can then accept. If the list {@link #dropsOldest},
     * its ready messages count as free capacity, but only the publish drops them.
     */
    static int freeCapacityForRun(TopicMessageList list, NewRun newRun, ByteBuffer entry) {
        releaseUnneededFor(list, newRun.run().count(), newRun.run().bytes());
        return newRun.fitting(entry, acceptableMessages(list), acceptableBytes(list));
    }

    /** Frees capacity as {@link #freeCapacityForRun} does, and returns whether all of these messages then fit. */
    static boolean freeCapacityFor(TopicMessageList list, long messages, long bytes) {
        releaseUnneededFor(list, messages, bytes);
        return canAccept(list, messages, bytes);
    }

    /**
     * Releases messages that have expired or that all subscriptions have read, until the new messages fit or no such
     * message is left.
     */
    private static void releaseUnneededFor(TopicMessageList list, long messages, long bytes) {
        expireFor(list, messages, bytes, () -> true);
        while (!canAccept(list, messages, bytes) && list.hasReleasableMessages()) {
            list.trim();
        }
    }

    static boolean canAccept(TopicMessageList list, long messages, long bytes) {
        return messages <= acceptableMessages(list) && bytes <= acceptableBytes(list);
    }

    /** Returns the remaining capacity, plus the ready messages if new ones may replace them. */
    private static long acceptableMessages(TopicMessageList list) {
        return remainingMessages(list) + (dropsOldest(list) ? list.ready.messages() : 0);
    }

    private static long acceptableBytes(TopicMessageList list) {
        return remainingBytes(list) + (dropsOldest(list) ? list.ready.bytes() : 0);
    }

    /**
     * Frees capacity for so many new messages by releasing read messages, and expired ones from anywhere among the
     * ready messages. So no live message is dropped or refused while an expired ready one takes capacity. Does nothing
     * in a stream, or if the shard lacks {@link FormatFeature#EXPIRY_MAKES_ROOM}.
     *
     * @param mayStep called before each step; false ends the work
     */
    static void expireFor(TopicMessageList list, long messages, long bytes, BooleanSupplier mayStep) {
        long nowMs = list.context.nowMs();
        boolean more = list.context.shard().has(FormatFeature.EXPIRY_MAKES_ROOM)
                && !list.definition().isStream();
        while (more && (messages > remainingMessages(list) || bytes > remainingBytes(list)) && mayStep.getAsBoolean()) {
            Run first = list.ready.first();
            if (list.hasReleasableMessages()) {
                list.trim();
            } else if (first != null && list.totals.expired(first, nowMs)) {
                list.totals.countDropped(list.ready.drop(first.count()), DropReason.EXPIRED);
            } else {
                long count = ListEdits.expireSome(
                        list.ready, list.definition().ttl(), nowMs, () -> list.cursors.apply(list));
                list.totals.countDropped(Math.max(0, count), DropReason.EXPIRED);
                more = count >= 0;
            }
        }
    }

    /**
     * Drops the oldest ready messages until the run can be added within the limits. {@link #freeCapacityForRun} must
     * have allowed the whole run.
     */
    static void dropOldestFor(TopicMessageList list, Run run) {
        while (run.count() > remainingMessages(list) || run.bytes() > remainingBytes(list)) {
            Run first = list.ready.first();
            if (first == null) {
                throw new IllegalStateException("a line of a topic has no room for what fits");
            }
            int count = AvailableMessages.countToFree(
                    first, run.count() - remainingMessages(list), run.bytes() - remainingBytes(list));
            list.totals.countDropped(list.ready.drop(count), DropReason.OVERFLOW);
        }
    }

    /**
     * Returns when the topic's limits drop the oldest message of an MQTT session's list: now if the session is absent,
     * and otherwise {@link #BURST_MS} after that message became ready. Returns {@link Run#NEVER} for other lists,
     * within the limits, and if the list refuses new messages instead.
     */
    static long sessionOverflowMs(TopicMessageList list) {
        Run first = list.session != null && isOverLimit(list) && dropsOldest(list) ? list.ready.first() : null;
        if (first == null) {
            return Run.NEVER;
        }
        return list.isAbsent() ? list.context.nowMs() : MessageList.enteredMs(first) + BURST_MS;
    }

    /**
     * Returns whether the list exceeds a limit, and its oldest message must be dropped now. For an ordinary list of a
     * topic, that is so only while it shrinks to the limits of a new definition. It is never so while a
     * {@linkplain RetentionFloors floor} keeps that message.
     */
    static boolean hasOverflow(TopicMessageList list) {
        if (list.session != null) {
            return sessionOverflowMs(list) <= list.context.nowMs();
        }
        return (list.definition().isStream() || list.isShrinking())
                && list.ready.messages() > 0
                && isOverLimit(list)
                && list.firstUnheld() != null;
    }

    /** Drops the oldest messages while {@link #hasOverflow} is true and the budget lasts. Ticks drop the rest. */
    static void dropOverflow(TopicMessageList list, WorkBudget budget) {
        while (hasOverflow(list) && budget.take(1)) {
            Run first = Objects.requireNonNull(list.ready.first());
            int count = Math.min(
                    RetentionFloors.removableCount(list, first),
                    AvailableMessages.countToFree(first, -remainingMessages(list), -remainingBytes(list)));
            list.totals.countDropped(list.ready.drop(count), DropReason.OVERFLOW);
        }
    }

    /**
     * Drops the oldest messages of an absent or stalled MQTT session, within the budget; see
     * {@link SessionMessageList#excessMessages}. Only a publish to that list calls it, and no tick continues the work.
     */
    static void dropSessionExcess(TopicMessageList list, SessionMessageList session, WorkBudget budget) {
        for (Run first = list.ready.first(); first != null && budget.take(1); first = list.ready.first()) {
            int count = session.excessMessages(first, list.ready.bytes(), list.context.nowMs());
            if (count == 0) {
                return;
            }
            list.totals.countDropped(list.ready.drop(count), DropReason.OVERFLOW);
        }
    }
}
