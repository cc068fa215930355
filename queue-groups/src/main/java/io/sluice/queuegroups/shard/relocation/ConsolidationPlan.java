package io.sluice.queuegroups.shard.relocation;

import io.sluice.config.LogSettings;
import io.sluice.queuegroups.machine.history.ConsolidationCandidate;
import io.sluice.queuegroups.machine.history.MessageListId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Decides when a round of consolidation begins, and in which order its message lists are served.
 *
 * <p>Under load, a round waits until it has much to copy. Its copies then fill segments of their own, and the segments
 * with the originals become entirely free. Copies that lay between the originals would keep both on disk.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class ConsolidationPlan {
    private static final int ROUND_SEGMENTS = 4;

    private final LogSettings settings;
    /** The message lists of the round in their order, each with the position at which its consolidation continues. */
    private final LinkedHashMap<MessageListId, Long> round = new LinkedHashMap<>();

    ConsolidationPlan(LogSettings settings) {
        this.settings = settings;
    }

    /**
     * One slice of work on a message list.
     *
     * @param from the position at which its consolidation continues
     */
    record Turn(MessageListId list, long from) {}

    /**
     * Adds the message lists that should be consolidated now to the round.
     *
     * @param idle whether hardly anything was logged recently
     * @param urgent selects the tenants that must not wait for a round
     */
    void offer(List<ConsolidationCandidate> due, boolean idle, LongPredicate urgent) {
        // With the default, these runs take 1.5 MB of heap.
        long roundRuns = (long) settings.consolidateRuns() * settings.consolidateRuns();
        boolean all = idle
                || due.stream().mapToLong(ConsolidationCandidate::runs).sum() >= roundRuns
                || due.stream().mapToLong(ConsolidationCandidate::bytes).sum()
                        >= (long) ROUND_SEGMENTS * settings.segmentBytes();
        // If message lists share messages, the first list gets them. Tenants are served in rotation, so that none of
        // them appears heavy.
        List<ConsolidationCandidate> longestFirst = due.stream()
                .filter(each -> all || urgent.test(each.id().tenantId()))
                .sorted(Comparator.comparingLong(ConsolidationCandidate::runs).reversed())
                .toList();
        Map<Long, Integer> counts = new HashMap<>();
        Map<MessageListId, Integer> ranks = new HashMap<>();
        longestFirst.forEach(each -> ranks.put(each.id(), counts.merge(each.id().tenantId(), 1, Integer::sum)));
        longestFirst.stream()
                .map(ConsolidationCandidate::id)
                .sorted(Comparator.comparing(ranks::get))
                .forEach(list -> round.putIfAbsent(list, 0L));
    }

    /** Removes and returns the next message lists of the round, at most one for each topic. */
    List<Turn> next(int maxCount) {
        List<Turn> turns = new ArrayList<>();
        Set<MessageListId> queues = new HashSet<>();
        Iterator<Map.Entry<MessageListId, Long>> lists = round.entrySet().iterator();
        while (lists.hasNext() && turns.size() < maxCount) {
            Map.Entry<MessageListId, Long> each = lists.next();
            MessageListId list = each.getKey();
            if (list.isLane() || queues.add(new MessageListId(list.tenantId(), list.groupId(), list.queueId(), 0))) {
                turns.add(new Turn(list, each.getValue()));
                lists.remove();
            }
        }
        return turns;
    }

    /** Adds the message list to the round again, after all others. */
    void resume(MessageListId list, long from) {
        round.put(list, from);
    }

    /** Removes the message lists of all tenants that do not match from the round. */
    void retain(LongPredicate tenants) {
        round.keySet().removeIf(list -> !tenants.test(list.tenantId()));
    }

    boolean isEmpty() {
        return round.isEmpty();
    }

    int size() {
        return round.size();
    }

    void clear() {
        round.clear();
    }
}
