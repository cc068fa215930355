package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the single active consumer of a subscription among those with the highest priority (ADR 0298).
 *
 * <p>A <em>member</em> is a consumer whose client reads all partitions of the queue, and has the same id in each.
 * Partition {@code p} sorts its {@code n} members by their ids, and chooses number {@code p mod n}. So the partitions
 * divide themselves evenly without communicating.
 */
record ActiveChoice(GroupContext context, QueueTotals totals) {
    /** Looking at this many members counts as one touched run in the work of a command. */
    private static final int MEMBERS_PER_TOUCHED_RUN = 16;

    boolean dividesPartitions() {
        return totals.definition().partitions() > 1 && context.shard().has(FormatFeature.CONSUMER_PRIORITIES);
    }

    /**
     * Returns the consumer that should be active, or null if all are stopped. Among equal priorities, the active
     * consumer stays so unless members divide the partitions. Without either, the first one is chosen.
     *
     * @param all the consumers, in the order in which they subscribed or last resumed
     */
    @Nullable
    Subscriber choose(Collection<Subscriber> all, @Nullable Subscriber active) {
        List<Subscriber> best = new ArrayList<>();
        for (Subscriber subscriber : all) {
            int order = best.isEmpty() ? 0 : compare(subscriber, best.get(0));
            if (!subscriber.stopped && order >= 0) {
                if (order > 0) {
                    best.clear();
                }
                best.add(subscriber);
            }
        }
        Subscriber incumbent = active != null && best.contains(active) ? active : null;
        if (dividesPartitions() && (incumbent == null || isMember(incumbent))) {
            List<Subscriber> members = best.stream()
                    .filter(ActiveChoice::isMember)
                    .sorted(Comparator.comparingLong(this::memberId))
                    .toList();
            context.shard().countTouchedRuns(members.size() / MEMBERS_PER_TOUCHED_RUN);
            if (!members.isEmpty()) {
                return members.get(context.partition() % members.size());
            }
        }
        return incumbent != null || best.isEmpty() ? incumbent : best.get(0);
    }

    /** Returns a positive number if the first consumer is preferred, and 0 if neither is. */
    private static int compare(Subscriber one, Subscriber other) {
        int order = Boolean.compare(isAvailable(one), isAvailable(other));
        if (order == 0 && !isAvailable(one)) {
            // A slow consumer may recover, so it gains nothing to move the role to another one that cannot work.
            order = Boolean.compare(other.standsBy, one.standsBy);
        }
        return order != 0 ? order : Integer.compare(one.priority(), other.priority());
    }

    /**
     * A detached consumer may never resume. It keeps the active role, but gets it only if there is no other. A consumer
     * that has timed out also loses the role.
     */
    private static boolean isAvailable(Subscriber subscriber) {
        return !subscriber.timedOut && (subscriber.attached() || !subscriber.standsBy);
    }

    private static boolean isMember(Subscriber subscriber) {
        return subscriber.isPart() || subscriber.rank.memberId() != 0;
    }

    /** The parts of a merged consumer have consecutive sender numbers, so the first one identifies them all. */
    private long memberId(Subscriber member) {
        return member.isPart() ? member.client().sender() - context.partition() : member.rank.memberId();
    }
}
