package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.machine.ConsumerBacklog;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.subscription.OldestUnacked;
import io.sluice.queuegroups.shard.stats.StuckItem.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the hung consumers of one shard, by comparing their oldest unacked messages between the walks of
 * {@link BacklogWalk}. A consumer makes <em>progress</em> when another message becomes its oldest, and it has acked or
 * discarded something. A part of a merged consumer also makes progress when its gateway reports that. A consumer is
 * <em>hung</em> after {@link #HUNG_MS} without progress. A running ack timeout or lease does not count until it has
 * ended without progress, since the queue's owner has allowed that time.
 *
 * <p>A mark is <em>unseen</em> while its consumer has no unacked message, as during a redelivery delay or after a
 * disconnect. That time does not count. A consumer without a mark may <em>inherit</em> an unseen one, because the shard
 * cannot recognize a client that has reconnected.
 *
 * <p><em>Invariants:</em> a consumer's mark is removed at its progress, so that consumers beyond the limit of marks
 * get one in a later walk. <em>Confined to:</em> the reader of the machine.
 */
final class HungConsumers {
    static final long HUNG_MS = 60_000;

    /** How long an unseen mark is kept, unless its tenant has used up its marks. */
    private static final long MAX_UNSEEN_MS = 15 * 60_000;

    private static final int MAX_MARKS_OF_A_TENANT = 1_000;

    /** The limit of a tenant while the shard has used up its marks. */
    private static final int MIN_MARKS_OF_A_TENANT = 10;

    private final IntSupplier maxMarks;
    private final Map<Key, Map<ConsumerKey, Mark>> marks = new HashMap<>();
    private final Map<Long, Integer> markCounts = new HashMap<>();
    private int markCount;
    private long walkNumber;

    /** @param client null for pull receives */
    private record ConsumerKey(
            long subscriptionId, @Nullable ClientKey client) {
        static ConsumerKey of(OldestUnacked oldest) {
            return new ConsumerKey(oldest.subscriptionId(), oldest.pulled() ? null : oldest.client());
        }
    }

    /** What earlier walks saw of a consumer that has made no progress. */
    private static final class Mark {
        final long tenantId;
        OldestUnacked oldest;
        /** The time for which the consumer had earlier messages as its oldest. */
        long earlierMs;
        /** The time for which it has had the present one. */
        long presentMs;
        /** The result of the last walk that saw the consumer; 0 if it was not hung. */
        long hungMs;
        /** The value of {@link #hungMs} when the consumer inherited the mark. */
        long inheritedMs;
        /** The backlog's count of consumed messages at {@link #seenMs}. */
        long consumed;

        long seenMs;
        long walkNumber;

        Mark(long tenantId, OldestUnacked oldest, long nowMs) {
            this.tenantId = tenantId;
            this.oldest = oldest;
            this.seenMs = nowMs;
        }

        boolean hasProgressed(OldestUnacked now) {
            return now.reportCount() != oldest.reportCount()
                    || (now.tag() != oldest.tag() && now.finishCount() != oldest.finishCount());
        }

        /** Whether the consumer of this unseen mark has probably left its messages unfinished. */
        boolean isInheritable(ConsumerBacklog backlog) {
            return !oldest.pulled() && (backlog.consumed() == consumed || hungMs - inheritedMs >= HUNG_MS);
        }

        void see(OldestUnacked now, ConsumerBacklog backlog, long walk, long nowMs) {
            if (walkNumber == walk - 1) {
                presentMs += nowMs - seenMs;
            }
            if (now.tag() != oldest.tag()) {
                earlierMs += presentMs;
                presentMs = 0;
            }
            // The finish count stays, so that an ack counts when the oldest message changes later.
            oldest = oldest.withTag(now.tag());
            long limitMs = HUNG_MS + (now.part() ? SettleCommand.PROGRESS_INTERVAL_MS : 0);
            boolean overdue = !now.pulled() && presentMs - limitMs >= backlog.ackTimeoutMs();
            long countedMs = earlierMs + (overdue ? presentMs : 0);
            hungMs = countedMs < limitMs ? 0 : countedMs;
            consumed = backlog.consumed();
            seenMs = nowMs;
            walkNumber = walk;
        }
    }

    /** @param maxMarks the shard's share of the node's marks */
    HungConsumers(IntSupplier maxMarks) {
        this.maxMarks = maxMarks;
    }

    /**
     * Returns the longest time for which a consumer of the backlog has been without progress if it is hung, or 0. An
     * unseen mark keeps its result while messages wait and none is consumed, so that a gap does not restart an alert.
     *
     * @param waits whether messages are ready or delayed
     */
    long hungMs(long tenantId, Key key, ConsumerBacklog backlog, boolean waits, long nowMs) {
        if (backlog.oldestUnacked().isEmpty() && !marks.containsKey(key)) {
            return 0;
        }
        Map<ConsumerKey, Mark> ofBacklog = marks.computeIfAbsent(key, any -> new HashMap<>(2));
        List<OldestUnacked> unmarked = new ArrayList<>();
        for (OldestUnacked oldest : backlog.oldestUnacked()) {
            ConsumerKey consumerKey = ConsumerKey.of(oldest);
            Mark mark = ofBacklog.get(consumerKey);
            if (mark == null) {
                unmarked.add(oldest);
            } else if (mark.hasProgressed(oldest)) {
                ofBacklog.remove(consumerKey);
                uncount(mark);
            } else {
                mark.see(oldest, backlog, walkNumber, nowMs);
            }
        }
        addMarks(tenantId, ofBacklog, unmarked, backlog, nowMs);
        long longestMs = 0;
        for (Mark mark : ofBacklog.values()) {
            if (mark.walkNumber == walkNumber || (waits && mark.consumed == backlog.consumed())) {
                longestMs = Math.max(longestMs, mark.hungMs);
            }
        }
        return longestMs;
    }

    /** Gives each consumer an inherited mark, or else a new one if the tenant has capacity. */
    private void addMarks(
            long tenantId,
            Map<ConsumerKey, Mark> ofBacklog,
            List<OldestUnacked> unmarked,
            ConsumerBacklog backlog,
            long nowMs) {
        ArrayDeque<Mark> inheritable = new ArrayDeque<>();
        for (Mark mark : ofBacklog.values()) {
            if (mark.walkNumber != walkNumber && mark.isInheritable(backlog)) {
                inheritable.add(mark);
            }
        }
        for (OldestUnacked oldest : unmarked) {
            Mark mark = inheritable.peek();
            if (mark != null && mayInherit(oldest, mark)) {
                inheritable.remove();
                ofBacklog.remove(ConsumerKey.of(mark.oldest));
                // The time of the present message continues, so a redeployment does not end an ack timeout.
                mark.oldest = oldest;
                mark.inheritedMs = mark.hungMs;
            } else if (hasCapacity(tenantId)) {
                mark = new Mark(tenantId, oldest, nowMs);
                markCounts.merge(tenantId, 1, Integer::sum);
                markCount++;
            } else {
                continue;
            }
            ofBacklog.put(ConsumerKey.of(oldest), mark);
            mark.see(oldest, backlog, walkNumber, nowMs);
        }
    }

    /** Whether the consumer has never made progress, or may be the mark's consumer after a resume. */
    private static boolean mayInherit(OldestUnacked heir, Mark mark) {
        return !heir.pulled()
                && ((heir.finishCount() == 0 && heir.reportCount() == 0)
                        || (heir.tag() == mark.oldest.tag() && !mark.hasProgressed(heir)));
    }

    private boolean hasCapacity(long tenantId) {
        int max = markCount < maxMarks.getAsInt() ? MAX_MARKS_OF_A_TENANT : MIN_MARKS_OF_A_TENANT;
        return markCounts.getOrDefault(tenantId, 0) < max;
    }

    private void uncount(Mark mark) {
        markCounts.computeIfPresent(mark.tenantId, (any, count) -> count == 1 ? null : count - 1);
        markCount--;
    }

    /** Removes the marks that have been unseen for too long, and the unseen marks of tenants without capacity. */
    void endWalk(long nowMs) {
        Set<Long> full =
                markCounts.keySet().stream().filter(id -> !hasCapacity(id)).collect(Collectors.toSet());
        for (Map<ConsumerKey, Mark> ofBacklog : marks.values()) {
            for (var each = ofBacklog.values().iterator(); each.hasNext(); ) {
                Mark mark = each.next();
                if (mark.walkNumber != walkNumber
                        && (nowMs - mark.seenMs > MAX_UNSEEN_MS || full.contains(mark.tenantId))) {
                    each.remove();
                    uncount(mark);
                }
            }
        }
        marks.values().removeIf(Map::isEmpty);
        walkNumber++;
    }

    void clear() {
        marks.clear();
        markCounts.clear();
        markCount = 0;
    }
}
