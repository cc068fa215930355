package io.sluice.tenantmanager.balance;

import io.sluice.tenantmanager.usage.GroupLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Balances queue groups among a set of data shards for the {@link GroupPlanner}. It takes greedy steps that each move
 * one {@link GroupBundle}, which is a set of groups that move together. It first spreads the partitions of each queue
 * over the shards, and then evens out the <em>load</em>, which is traffic and stored bytes.
 *
 * <p><i>Invariants:</i> each step leaves fewer pairs of a queue's partitions in one shard, or as many pairs and a lower
 * sum of the squared loads. So it terminates, and finds no further step in its own result. <i>Confined to:</i> one
 * thread, used once.
 */
final class ShardPool {
    /** Differences below this share of a shard's load justify no step. */
    private static final double TOLERANCE = 0.05;
    /** All steps together must take this share of the load off some shard. Mere fluctuations stay below it. */
    private static final double MIN_RELIEF = 0.15;

    private final Map<Integer, Shard> shards = new TreeMap<>();
    private final List<Placed> placed = new ArrayList<>();
    private GroupLoad total = GroupLoad.NONE;

    /** The planned shard of a bundle. The reason matters only if the bundle moves. */
    record Placed(GroupBundle bundle, int shard, GroupPlanner.Reason reason) {}

    private enum Measure {
        TRAFFIC(1_000, GroupPlanner.Reason.BUSY),
        STORED(1 << 20, GroupPlanner.Reason.FULL);

        /** Less relief than this is not worth a move. */
        final long min;

        final GroupPlanner.Reason reason;

        Measure(long min, GroupPlanner.Reason reason) {
            this.min = min;
            this.reason = reason;
        }

        long of(GroupLoad load) {
            return this == TRAFFIC ? load.traffic() : load.storedBytes();
        }
    }

    private static final class Shard {
        final int number;
        final Map<String, Integer> spreadCounts = new HashMap<>();
        GroupLoad load = GroupLoad.NONE;
        int bundleCount;
        long roomBytes;

        Shard(int number) {
            this.number = number;
        }

        void count(GroupBundle bundle, int sign) {
            load = sign > 0 ? load.plus(bundle.load()) : load.minus(bundle.load());
            bundleCount += sign;
            bundle.spreads().forEach(name -> spreadCounts.merge(name, sign, Integer::sum));
            if (bundle.shard() != number) {
                roomBytes -= sign * bundle.load().storedBytes();
            }
        }

        /** Counts the bundles in this shard from which the given bundle should be apart, once for each shared set. */
        int clashes(GroupBundle bundle) {
            return bundle.spreads().stream()
                    .mapToInt(name -> spreadCounts.getOrDefault(name, 0))
                    .sum();
        }
    }

    ShardPool(List<Integer> numbers, List<GroupBundle> bundles, IntToLongFunction roomBytes) {
        numbers.forEach(number -> shards.computeIfAbsent(number, Shard::new).roomBytes = roomBytes.applyAsLong(number));
        for (GroupBundle bundle : bundles) {
            Shard shard = shards.get(bundle.shard());
            if (shard != null) {
                shard.count(bundle, 1);
                total = total.plus(bundle.load());
                placed.add(new Placed(bundle, bundle.shard(), GroupPlanner.Reason.PARTITIONS));
            }
        }
        placed.removeIf(each -> !each.bundle().movable());
        // The heaviest first, so that few groups move.
        placed.sort(Comparator.comparingDouble(each -> -cost(each.bundle(), total)));
    }

    /** Returns the bundles that move. Moves for load are included only if they relieve some shard enough. */
    List<Placed> balance() {
        List<Placed> spread = improve(false);
        List<GroupLoad> before = loads();
        List<Placed> even = improve(true);
        return Stream.of(Measure.values()).anyMatch(measure -> isRelieved(measure, before)) ? even : spread;
    }

    private List<Placed> improve(boolean byLoad) {
        boolean moved = true;
        while (moved) {
            moved = false;
            for (int i = 0; i < placed.size(); i++) {
                Placed next = step(placed.get(i), byLoad);
                moved |= placed.set(i, next).shard() != next.shard();
            }
        }
        return placed.stream()
                .filter(each -> each.shard() != each.bundle().shard())
                .toList();
    }

    private Placed step(Placed now, boolean byLoad) {
        GroupBundle bundle = now.bundle();
        Shard from = Objects.requireNonNull(shards.get(now.shard()));
        from.count(bundle, -1);
        int clashes = from.clashes(bundle);
        Predicate<Shard> spreads = to -> bundle.isSibling() && to.clashes(bundle) < clashes;
        Predicate<Shard> evens = to -> byLoad && relief(bundle, from, to) != null && to.clashes(bundle) <= clashes;
        Shard best = shards.values().stream()
                .filter(to -> to.roomBytes >= bundle.load().storedBytes())
                .filter(spreads.or(evens))
                .min(Comparator.comparingInt((Shard to) -> to.clashes(bundle))
                        .thenComparingDouble(to -> cost(bundle, to.load))
                        .thenComparingInt(to -> to.bundleCount))
                .orElse(from);
        Measure relieved = spreads.test(best) ? null : relief(bundle, from, best);
        best.count(bundle, 1);
        return best.number == from.number
                ? now
                : new Placed(bundle, best.number, relieved == null ? GroupPlanner.Reason.PARTITIONS : relieved.reason);
    }

    /**
     * Returns the measure in which the move relieves an overloaded shard, or null. The loads of both shards exclude the
     * bundle.
     */
    private @Nullable Measure relief(GroupBundle bundle, Shard from, Shard to) {
        if (cost(bundle, to.load) >= cost(bundle, from.load)) {
            return null;
        }
        for (Measure measure : Measure.values()) {
            long own = measure.of(bundle.load());
            long had = measure.of(from.load) + own;
            boolean tooMuch = had > Math.max((double) measure.min, (1 + TOLERANCE) * measure.of(total) / shards.size());
            if (own > 0 && tooMuch && measure.of(to.load) + own < (1 - TOLERANCE) * had) {
                return measure;
            }
        }
        return null;
    }

    /**
     * Returns a value that is proportional to the rise in the sum of the squared load shares, if the bundle joins that
     * load.
     */
    private double cost(GroupBundle bundle, GroupLoad beside) {
        double sum = 0;
        for (Measure measure : Measure.values()) {
            double all = (double) Math.max(measure.of(total), measure.min * shards.size());
            sum += measure.of(bundle.load()) / all * (measure.of(beside) / all);
        }
        return sum;
    }

    /**
     * Returns whether an overloaded shard is relieved enough. It compares the sorted loads before and after, and not
     * those of the same shard, because two shards that swap their loads gain nothing.
     */
    private boolean isRelieved(Measure measure, List<GroupLoad> before) {
        long[] was = before.stream().mapToLong(measure::of).sorted().toArray();
        long[] is = loads().stream().mapToLong(measure::of).sorted().toArray();
        return IntStream.range(0, was.length)
                .anyMatch(rank -> was[rank] * was.length > measure.of(total)
                        && was[rank] - is[rank] >= Math.max((double) measure.min, MIN_RELIEF * was[rank]));
    }

    private List<GroupLoad> loads() {
        return shards.values().stream().map(shard -> shard.load).toList();
    }
}
