package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.shard.stats.StuckItem.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the stuck items that most deserve a metric series. Urgent items come before all others. Among the urgent
 * items, and among the others, tenants are served in rotation. Within one tenant or one rotation, neglected items
 * come first, then those that already have a series, and then the oldest.
 *
 * <p><em>Invariants:</em> it never contains more than twice the number of items that it may select. Not thread-safe.
 */
final class Shortlist {
    private final int max;
    private final Set<Key> shown;
    private final Map<Long, Long> leftOut;
    private final List<StuckItem> items = new ArrayList<>();

    private record Turn(StuckItem item, int number) {}

    /** @param shown the items that have series @param leftOut gains, by tenant, the urgent items that were dropped */
    Shortlist(int max, Set<Key> shown, Map<Long, Long> leftOut) {
        this.max = max;
        this.shown = shown;
        this.leftOut = leftOut;
    }

    void add(StuckItem item) {
        items.add(item);
        if (items.size() > 2 * max) {
            cut();
        }
    }

    /** The best first. */
    List<StuckItem> best() {
        cut();
        return List.copyOf(items);
    }

    private void cut() {
        items.sort(Comparator.comparing((StuckItem item) -> !item.isUrgent())
                .thenComparing(item -> !item.isNeglected())
                .thenComparing(item -> !shown.contains(item.key()))
                .thenComparingLong(item -> -item.oldestAgeMs()));
        Map<Long, Integer> taken = new HashMap<>();
        List<Turn> turns = new ArrayList<>();
        items.forEach(item -> turns.add(new Turn(item, taken.merge(item.tenantId(), 1, Integer::sum))));
        turns.sort(Comparator.comparing((Turn turn) -> !turn.item.isUrgent()).thenComparingInt(Turn::number));
        items.clear();
        for (Turn turn : turns) {
            if (items.size() < max) {
                items.add(turn.item);
            } else if (turn.item.isUrgent()) {
                leftOut.merge(turn.item.tenantId(), 1L, Long::sum);
            }
        }
    }
}
