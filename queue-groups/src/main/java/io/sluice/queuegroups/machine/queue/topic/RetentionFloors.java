package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the retention of a stream with {@code keepUnacked} from removing what durable subscriptions need (ADR 0277).
 * Each of them has a <em>floor</em> in its message list, at the lowest position that it has not read or not settled.
 * Retention removes only the messages before the lowest floor.
 *
 * <p>The floors are derived from the subscriptions, so no snapshot has them. The consumer groups of Kafka and
 * RocketMQ share one further floor, the {@link PlacedFloor}. This class has no state of its own.
 *
 * <p><em>Invariants:</em> between two commands, every floor is exact; otherwise a replica that has read a snapshot
 * would remove other messages. Within a command, a floor may be too low, but never too high while messages are removed.
 * It never rises past a message that its subscription still needs, since the {@link AckedRange} records each rise.
 *
 * @param due receives the time at which a list needs a tick, whenever its lowest floor changes
 */
public record RetentionFloors(TopicSubscriptions subscriptions, TopicMessageLists lists, DueTimes due) {
    /** The position of a subscription without a floor, and the lowest floor of a list that has none. */
    static final long NONE = DueTimes.NEVER;

    /** The heap of one floor. */
    static final int HEAP_BYTES = 80;

    /** Must follow each change of the subscription's cursor, of its unsettled messages and of its durability. */
    public void update(TopicSubscription subscription) {
        set(subscription, positionOf(subscription));
    }

    /** Removes the floor of a subscription that ends, or that is about to leave its list. */
    void release(TopicSubscription subscription) {
        set(subscription, NONE);
    }

    private void set(TopicSubscription subscription, long position) {
        TopicMessageList list = subscription.list;
        if (list.extras.acked() != null) {
            // Unlike the floors, the acked range is part of a snapshot.
            lists.beforeChange(list);
        }
        long before = list.extras.lowestFloor();
        long ofSubscriptions = list.extras.lowestSubscriptionFloor();
        list.extras.setFloor(subscription.id(), position);
        if (list.extras.lowestFloor() != before || list.extras.lowestSubscriptionFloor() != ofSubscriptions) {
            due.set(list.id, list.nextDueMs());
        }
    }

    private static long positionOf(TopicSubscription subscription) {
        if (!subscription.isDurable() || !subscription.list.definition().keepsUnacked()) {
            return NONE;
        }
        long unread = subscription.listCursor().position();
        return subscription.isDormant()
                ? unread
                : Math.min(unread, subscription.subscription().lowestUnsettledPosition());
    }

    /** Returns how many messages from the start of the list's first run no subscription needs. */
    static int removableCount(TopicMessageList list, Run first) {
        return (int) Math.max(0, Math.min(first.count(), list.extras.lowestFloor() - first.position()));
    }

    /** Returns how many of the list's ready messages are before the position of a floor. */
    static long countBefore(TopicMessageList list, long position) {
        MessageList ready = list.ready;
        if (position <= ready.headPosition()) {
            return 0;
        }
        return ready.messages() - (position >= ready.end() ? 0 : ready.countFrom(position));
    }

    /** Returns how many messages retention may remove at most, in all lists. Changes nothing. */
    public long removableCount() {
        return lists.readOnly().stream()
                .mapToLong(list -> countBefore(list, list.extras.lowestFloor()))
                .sum();
    }

    /**
     * Returns how many messages that the slowest durable subscription needs have entered by that time. It does not use
     * the floors, since one change can set both the TTL and {@code keepUnacked}. Changes nothing.
     */
    public long countHeldBy(long timeMs) {
        Map<Long, Long> lowestByList = new TreeMap<>();
        for (TopicSubscription each : subscriptions.readOnly()) {
            if (each.isDurable()) {
                lowestByList.merge(each.list.id, each.listCursor().position(), Math::min);
                if (!each.isDormant()) {
                    each.subscription().forEachRun(run -> lowestByList.merge(each.list.id, run.position(), Math::min));
                }
            }
        }
        return lists.readOnly().stream()
                .filter(TopicMessageList::retains)
                .mapToLong(list -> {
                    long passed = countBefore(list, lowestByList.getOrDefault(list.id, NONE));
                    return Math.max(0, countBefore(list, list.ready.positionAt(timeMs + 1)) - passed);
                })
                .sum();
    }

    /** Returns what the slowest reader of each list keeps beyond the retention. Changes nothing. */
    public List<ExcessRetention> ofSlowest(long nowMs) {
        return lists.readOnly().stream()
                .filter(list -> list.extras.lowestFloor() != NONE)
                .map(list -> list.extras.lowestFloor() < list.extras.lowestSubscriptionFloor()
                        ? excessOfGroup(list, nowMs)
                        : excessOf(subscriptions.get(list.extras.slowestSubscriptionId()), countBeyond(list, nowMs)))
                .toList();
    }

    /** Returns what the slowest consumer group of a stream keeps beyond the retention. Changes nothing. */
    public static ExcessRetention excessOfGroup(TopicMessageList list, long nowMs) {
        GroupFloor floor = list.extras.groupFloor();
        return floor.offset() == NONE
                ? ExcessRetention.NONE
                : excessOf(list, floor.holder(), floor.offset(), countBeyond(list, nowMs));
    }

    /** Returns the slowest consumer group of a stream as if it were a subscription. The stream must have one. */
    public static SubscriptionStats statsOfGroup(TopicMessageList list) {
        GroupFloor floor = list.extras.groupFloor();
        long lag = list.ready.messages() - countBefore(list, floor.offset());
        return new SubscriptionStats(
                floor.holder(),
                /* filter= */ "",
                /* durable= */ true,
                /* paused= */ false,
                /* consumers= */ 0,
                lag,
                estimateBytes(list, lag),
                /* oldestAgeMs= */ 0,
                /* unacked= */ 0,
                /* missed= */ 0);
    }

    /** Returns what these subscriptions keep beyond the retention, by name, without those that keep nothing there. */
    public Map<String, ExcessRetention> of(List<TopicSubscription> some, long nowMs) {
        Map<Long, Long> beyondByList = new TreeMap<>();
        Map<String, ExcessRetention> found = new TreeMap<>();
        for (TopicSubscription each : some) {
            ExcessRetention excess =
                    excessOf(each, beyondByList.computeIfAbsent(each.list.id, id -> countBeyond(each.list, nowMs)));
            if (excess.messages() > 0) {
                found.put(each.name, excess);
            }
        }
        return found;
    }

    private static ExcessRetention excessOf(TopicSubscription subscription, long beyondCount) {
        TopicMessageList list = subscription.list;
        return excessOf(list, subscription.name, list.extras.floorOf(subscription.id()), beyondCount);
    }

    private static ExcessRetention excessOf(TopicMessageList list, String holder, long floor, long beyondCount) {
        long count = beyondCount == 0 ? 0 : beyondCount - countBefore(list, floor);
        return count <= 0 ? ExcessRetention.NONE : new ExcessRetention(holder, count, estimateBytes(list, count));
    }

    private static long estimateBytes(TopicMessageList list, long count) {
        return Math.round((double) list.ready.bytes() * count / list.ready.messages());
    }

    /** Returns how many of the list's ready messages its retention would remove without the floors. */
    private static long countBeyond(TopicMessageList list, long nowMs) {
        QueueDefinition stream = list.definition();
        Run first = list.ready.first();
        if (first == null) {
            return 0;
        }
        long count =
                QueueSurvey.countOverLimits(stream.maxMessages(), stream.maxBytes(), list.messages(), list.bytes());
        long enteredMs = MessageList.enteredMs(first);
        long expiryMs = stream.ttl().queueExpiryMs(enteredMs);
        if (expiryMs <= nowMs) {
            // The first message's lifetime includes the time that lockouts have given back.
            count = Math.max(count, countBefore(list, list.ready.positionAt(nowMs - (expiryMs - enteredMs) + 1)));
        }
        return Math.min(count, list.ready.messages());
    }

    void verify() {
        int count = 0;
        for (TopicSubscription each : subscriptions.all()) {
            long expected = positionOf(each);
            Check.same(expected, each.list.extras.floorOf(each.id()), "hold of a subscription");
            count += expected == NONE ? 0 : 1;
        }
        Check.same(
                count,
                lists.readOnly().stream()
                        .mapToInt(list -> list.extras.floorCount())
                        .sum(),
                "holds of a stream");
    }
}
