package io.sluice.queuegroups.shard.figures;

import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.shard.figures.StuckItem.Key;
import io.sluice.queuegroups.shard.figures.StuckItem.Signs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Chooses which stuck queues and subscriptions get series, among those of the shards that lead on this node.
 *
 * <p><em>Invariants:</em> no tenant gets a further series while another one with fewer lacks one. An item keeps its
 * series while it is stuck, unless that rule takes it away. Safe for any thread.
 */
public final class StuckItems {
    private static final List<Meters.Column> LEFT_OUT = List.of(new Meters.Column(
            "sluice_stuck_left_out",
            "Queues and subscriptions that are stuck or have dead letters, and have no series"));

    private final TenantLookup tenants;
    private final Map<Integer, Found> byShard = new ConcurrentHashMap<>();
    private final Choice queues = new Choice(false);
    private final Choice subscriptions = new Choice(true);

    /**
     * The result of one walk.
     *
     * @param leftOut by tenant, how many more there are
     * @param byQueue the signs of each queue, together with those of its subscriptions
     */
    record Found(List<StuckItem> items, Map<Long, Long> leftOut, Map<Long, Signs> byQueue) {
        Found(List<StuckItem> items, Map<Long, Long> leftOut) {
            this(
                    items,
                    leftOut,
                    items.stream()
                            .collect(Collectors.toMap(item -> item.key().queueId(), StuckItem::signs, Signs::plus)));
        }
    }

    private record Turn(StuckItem item, int number) {}

    StuckItems(TenantLookup tenants) {
        this.tenants = tenants;
    }

    void show(Meters meters) {
        meters.table(LEFT_OUT, this::leftOut);
    }

    void found(int shard, Found found) {
        byShard.put(shard, found);
    }

    void following(int shard) {
        byShard.remove(shard);
    }

    List<StuckItem> queues(int most) {
        return queues.of(most, new HashMap<>());
    }

    List<StuckItem> subscriptions(int most) {
        return subscriptions.of(most, new HashMap<>());
    }

    /** Adds what the last walk found in a queue, for its tenant's own metrics. */
    public QueueDetails addTo(QueueDetails details, long queueId) {
        Signs signs = Signs.NONE;
        for (Found found : byShard.values()) {
            signs = found.byQueue.getOrDefault(queueId, signs);
        }
        QueueDetails all = signs.stuck() ? details.with(QueueDetails.STUCK, 1) : details;
        return signs.unattended() ? all.with(QueueDetails.UNATTENDED, 1) : all;
    }

    private List<Meters.Row> leftOut(int most) {
        Map<Long, Long> counts = new HashMap<>();
        byShard.values().forEach(found -> found.leftOut.forEach((id, count) -> counts.merge(id, count, Long::sum)));
        queues.of(most, counts);
        subscriptions.of(most, counts);
        return counts.entrySet().stream()
                .filter(each -> isWatched(each.getKey()))
                .map(each -> new Meters.Row(
                        List.of("tenant", tenants.name(each.getKey())), List.of((double) each.getValue())))
                .toList();
    }

    /** A suspended tenant cannot consume. */
    private boolean isWatched(long tenantId) {
        return !tenants.name(tenantId).isEmpty() && !tenants.isSuspended(tenantId);
    }

    /** Among queues, or among subscriptions. */
    private final class Choice {
        private final boolean ofSubscriptions;
        private Set<Key> shown = Set.of();

        Choice(boolean ofSubscriptions) {
            this.ofSubscriptions = ofSubscriptions;
        }

        /** @param leftOut gains, by tenant, the number of items that were not chosen */
        synchronized List<StuckItem> of(int most, Map<Long, Long> leftOut) {
            List<Turn> turns = turns();
            int count = Math.min(most, turns.size());
            turns.subList(count, turns.size()).forEach(turn -> leftOut.merge(turn.item.tenantId(), 1L, Long::sum));
            List<StuckItem> chosen =
                    turns.subList(0, count).stream().map(Turn::item).toList();
            shown = chosen.stream().map(StuckItem::key).collect(Collectors.toSet());
            return chosen;
        }

        /** The first item of each tenant, then the second of each, and so on. */
        private List<Turn> turns() {
            // While a group moves, two shards have its queues.
            Set<Key> seen = new HashSet<>();
            Map<Long, Integer> taken = new HashMap<>();
            List<Turn> turns = new ArrayList<>();
            byShard.values().stream()
                    .flatMap(found -> found.items.stream())
                    .filter(item -> (item.subscription() != null) == ofSubscriptions)
                    .filter(item -> isWatched(item.tenantId()) && seen.add(item.key()))
                    .sorted(Comparator.comparing((StuckItem item) -> !shown.contains(item.key()))
                            .thenComparingLong(item -> -item.oldestAgeMs()))
                    .forEachOrdered(item -> turns.add(new Turn(item, taken.merge(item.tenantId(), 1, Integer::sum))));
            turns.sort(Comparator.comparingInt(Turn::number));
            return turns;
        }
    }
}
