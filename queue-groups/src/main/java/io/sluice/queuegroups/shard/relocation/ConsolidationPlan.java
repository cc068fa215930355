package io.sluice.queuegroups.shard.relocation;

import io.sluice.config.LogSettings;
import io.sluice.queuegroups.machine.history.DueLine;
import io.sluice.queuegroups.machine.history.LineId;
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
 * Decides when a round of consolidation begins, and in which order its lines are served.
 *
 * <p>Under load, a round waits until it has much to copy. Its copies then fill segments of their own, and the segments
 * with the originals become free as a whole. Copies between the originals would keep both on disk.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class ConsolidationPlan {
    private static final int ROUND_SEGMENTS = 4;

    private final LogSettings settings;
    /** The lines of the round in their order, each with the position at which it goes on. */
    private final LinkedHashMap<LineId, Long> round = new LinkedHashMap<>();

    ConsolidationPlan(LogSettings settings) {
        this.settings = settings;
    }

    /** A line's turn. @param from the position at which it goes on */
    record Turn(LineId line, long from) {}

    /**
     * Adds the lines that are to be served now.
     *
     * @param idle whether hardly anything was logged of late
     * @param urgent the tenants that must not wait for a round
     */
    void offer(List<DueLine> due, boolean idle, LongPredicate urgent) {
        // With the default, these runs take 1.5 MB of heap.
        long roundRuns = (long) settings.consolidateRuns() * settings.consolidateRuns();
        boolean all = idle
                || due.stream().mapToLong(DueLine::runs).sum() >= roundRuns
                || due.stream().mapToLong(DueLine::bytes).sum() >= (long) ROUND_SEGMENTS * settings.segmentBytes();
        // Of lines that share messages, the first one gets them. Tenants take turns, so that none seems to flood.
        List<DueLine> longestFirst = due.stream()
                .filter(each -> all || urgent.test(each.id().tenantId()))
                .sorted(Comparator.comparingLong(DueLine::runs).reversed())
                .toList();
        Map<Long, Integer> counts = new HashMap<>();
        Map<LineId, Integer> ranks = new HashMap<>();
        longestFirst.forEach(each -> ranks.put(each.id(), counts.merge(each.id().tenantId(), 1, Integer::sum)));
        longestFirst.stream()
                .map(DueLine::id)
                .sorted(Comparator.comparing(ranks::get))
                .forEach(line -> round.putIfAbsent(line, 0L));
    }

    /** Takes the next lines out of the round, each of another queue. */
    List<Turn> next(int maxCount) {
        List<Turn> turns = new ArrayList<>();
        Set<LineId> queues = new HashSet<>();
        Iterator<Map.Entry<LineId, Long>> lines = round.entrySet().iterator();
        while (lines.hasNext() && turns.size() < maxCount) {
            Map.Entry<LineId, Long> each = lines.next();
            LineId line = each.getKey();
            if (queues.add(new LineId(line.tenantId(), line.groupId(), line.queueId(), 0))) {
                turns.add(new Turn(line, each.getValue()));
                lines.remove();
            }
        }
        return turns;
    }

    /** The line gets another turn after all others. */
    void resume(LineId line, long from) {
        round.put(line, from);
    }

    /** Takes the lines of all other tenants out of the round. */
    void retain(LongPredicate tenants) {
        round.keySet().removeIf(line -> !tenants.test(line.tenantId()));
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
