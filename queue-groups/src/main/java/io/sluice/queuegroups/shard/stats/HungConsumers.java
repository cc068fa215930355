package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.machine.ConsumerBacklog;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.subscription.OldestUnacked;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the hung consumers of one shard, by comparing their oldest unacked messages between the walks of
 * {@link BacklogWalk}. A consumer makes <em>progress</em> when another message becomes its oldest, and it has acked or
 * discarded something. It is <em>hung</em> after {@link #HUNG_MS} without progress. A running ack timeout or lease does
 * not count until it has ended without progress, since the queue's owner has allowed that time.
 *
 * <p><em>Invariants:</em> a consumer's mark is removed at its progress, so that consumers beyond the limit of marks
 * get one in a later walk. <em>Confined to:</em> the reader of the machine.
 */
final class HungConsumers {
    static final long HUNG_MS = 60_000;

    private static final int MAX_MARKS_OF_A_TENANT = 1_000;

    /** The limit of a tenant while the shard has used up its marks. */
    private static final int MIN_MARKS_OF_A_TENANT = 10;

    private final IntSupplier maxMarks;
    private final Map<Holder, Mark> marks = new HashMap<>();
    private final Map<Long, Integer> markCounts = new HashMap<>();
    private long walkNumber;

    /** @param client null for pull receives */
    private record Holder(
            long queueId, long subscriptionId, @Nullable ClientKey client) {}

    /** What earlier walks saw of a consumer that has made no progress since {@link #sinceMs}. */
    private static final class Mark {
        final long tenantId;
        final long sinceMs;
        long tag;
        final int finishCount;
        /** When the message with {@link #tag} became the oldest. */
        long tagMs;

        long walkNumber;

        Mark(long tenantId, OldestUnacked oldest, long nowMs) {
            this.tenantId = tenantId;
            this.sinceMs = nowMs;
            this.tag = oldest.tag();
            this.finishCount = oldest.finishCount();
            this.tagMs = nowMs;
        }
    }

    /** @param maxMarks the shard's share of the node's marks */
    HungConsumers(IntSupplier maxMarks) {
        this.maxMarks = maxMarks;
    }

    /** Returns the longest time for which a consumer of the backlog has been without progress if it is hung, or 0. */
    long hungMs(long tenantId, long queueId, ConsumerBacklog backlog, long nowMs) {
        long longestMs = 0;
        for (OldestUnacked oldest : backlog.oldestUnacked()) {
            Holder holder = new Holder(queueId, oldest.subscriptionId(), oldest.pulled() ? null : oldest.client());
            Mark mark = update(tenantId, holder, oldest, nowMs);
            if (mark != null) {
                boolean overdue = !oldest.pulled() && nowMs - mark.tagMs - HUNG_MS >= backlog.ackTimeoutMs();
                longestMs = Math.max(longestMs, (overdue ? nowMs : mark.tagMs) - mark.sinceMs);
            }
        }
        return longestMs < HUNG_MS ? 0 : longestMs;
    }

    /** Returns null if the consumer has made progress, or no mark is left for it. */
    private @Nullable Mark update(long tenantId, Holder holder, OldestUnacked oldest, long nowMs) {
        Mark mark = marks.get(holder);
        if (mark == null) {
            int max = marks.size() < maxMarks.getAsInt() ? MAX_MARKS_OF_A_TENANT : MIN_MARKS_OF_A_TENANT;
            if (markCounts.getOrDefault(tenantId, 0) >= max) {
                return null;
            }
            mark = new Mark(tenantId, oldest, nowMs);
            marks.put(holder, mark);
            markCounts.merge(tenantId, 1, Integer::sum);
        } else if (mark.tag != oldest.tag()) {
            if (mark.finishCount != oldest.finishCount()) {
                marks.remove(holder);
                uncount(mark);
                return null;
            }
            mark.tag = oldest.tag();
            mark.tagMs = nowMs;
        }
        mark.walkNumber = walkNumber;
        return mark;
    }

    private void uncount(Mark mark) {
        markCounts.computeIfPresent(mark.tenantId, (any, count) -> count == 1 ? null : count - 1);
    }

    /** Removes the marks of the consumers that the walk has not seen with unacked messages. */
    void endWalk() {
        for (var each = marks.values().iterator(); each.hasNext(); ) {
            Mark mark = each.next();
            if (mark.walkNumber != walkNumber) {
                each.remove();
                uncount(mark);
            }
        }
        walkNumber++;
    }

    void clear() {
        marks.clear();
        markCounts.clear();
    }
}
