package io.sluice.gatewaykafka.groups.epochs;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the target of each member. Topics with the same subscribers form a <em>pool</em>. Most groups have one pool,
 * so the work grows with members plus partitions, and not with their product. Use it once.
 */
final class TargetAssignment {
    /** No further round of balancing begins after so many steps. One pool needs only one round. */
    private static final int MAX_STEPS = 200_000;

    /** Static members come first and by instance, so that they keep their ranges through restarts. */
    private static final Comparator<EpochMember> RANK = Comparator.comparing(
                    (EpochMember member) -> member.identity.instanceId() == null)
            .thenComparing(member -> Objects.requireNonNullElse(member.identity.instanceId(), member.id()));

    private final List<EpochMember> members;
    private final List<Pool> pools = new ArrayList<>();

    /** By the rank of the member. */
    private final int[] loads;

    private final Comparator<Integer> byLoad;
    private long stepCount;

    /** Members are named by their ranks. @param topics the number of partitions by id */
    private record Pool(BitSet subscribers, Map<Long, Integer> topics, Map<Integer, Deque<AssignedPartition>> shares) {}

    private TargetAssignment(Collection<EpochMember> all) {
        this.members = all.stream().sorted(RANK).toList();
        this.loads = new int[members.size()];
        this.byLoad = Comparator.<Integer>comparingInt(rank -> loads[rank]).thenComparingInt(rank -> rank);
    }

    /** Replaces the targets. Returns a measure of the work. */
    static long compute(Collection<EpochMember> members) {
        TargetAssignment assignment = new TargetAssignment(members);
        assignment.formPools();
        if (ServerAssignor.electedBy(members) == ServerAssignor.RANGE) {
            assignment.pools.forEach(assignment::cutIntoRanges);
        } else {
            assignment.spread();
        }
        assignment.setTargets();
        return assignment.stepCount + members.size();
    }

    private void formPools() {
        Map<TopicInterest, BitSet> byInterest = new LinkedHashMap<>();
        for (int rank = 0; rank < members.size(); rank++) {
            byInterest
                    .computeIfAbsent(members.get(rank).interest, any -> new BitSet())
                    .set(rank);
        }
        Map<Long, BitSet> subscribers = new TreeMap<>();
        Map<Long, Integer> sizes = new HashMap<>();
        byInterest.forEach((interest, ranks) -> interest.topics.forEach((id, size) -> {
            subscribers.computeIfAbsent(id, any -> new BitSet()).or(ranks);
            sizes.merge(id, size, Math::max);
            stepCount++;
        }));
        Map<BitSet, Pool> bySubscribers = new LinkedHashMap<>();
        subscribers.forEach((id, ranks) -> bySubscribers
                .computeIfAbsent(ranks, any -> new Pool(ranks, new TreeMap<>(), new HashMap<>()))
                .topics
                .put(id, sizes.getOrDefault(id, 0)));
        pools.addAll(bySubscribers.values());
        pools.sort(Comparator.comparingInt(pool -> pool.subscribers.cardinality()));
    }

    private void cutIntoRanges(Pool pool) {
        int memberCount = pool.subscribers.cardinality();
        pool.topics.forEach((id, size) -> {
            int index = 0;
            int rank = -1;
            for (int place = 0; index < size; place++) {
                rank = pool.subscribers.nextSetBit(rank + 1);
                for (int left = size / memberCount + (place < size % memberCount ? 1 : 0); left > 0; left--) {
                    give(pool, rank, new AssignedPartition(id, index++));
                }
            }
        });
    }

    private void spread() {
        Map<AssignedPartition, Integer> former = new HashMap<>();
        for (int rank = 0; rank < members.size(); rank++) {
            for (AssignedPartition partition : members.get(rank).target) {
                former.put(partition, rank);
            }
        }
        List<List<AssignedPartition>> free =
                pools.stream().map(pool -> keep(pool, former)).toList();
        for (int i = 0; i < pools.size(); i++) {
            handOut(pools.get(i), free.get(i));
        }
        boolean moved;
        do {
            moved = false;
            for (Pool pool : pools) {
                moved |= balance(pool);
            }
        } while (moved && stepCount < MAX_STEPS);
    }

    /** Leaves partitions with their former members. Returns the others, topic by topic. */
    private List<AssignedPartition> keep(Pool pool, Map<AssignedPartition, Integer> former) {
        List<AssignedPartition> free = new ArrayList<>();
        Map<AssignedPartition, Integer> kept = new TreeMap<>();
        pool.topics.forEach((id, size) -> {
            for (int index = 0; index < size; index++) {
                AssignedPartition partition = new AssignedPartition(id, index);
                Integer rank = former.get(partition);
                if (rank != null && pool.subscribers.get(rank)) {
                    kept.put(partition, rank);
                } else {
                    free.add(partition);
                }
            }
        });
        // In this order, a member that must give up partitions loses some of each topic.
        kept.forEach((partition, rank) -> give(pool, rank, partition));
        return free;
    }

    private void handOut(Pool pool, List<AssignedPartition> free) {
        NavigableSet<Integer> takers = leastLoaded(pool, free.size());
        for (AssignedPartition partition : free) {
            int rank = takers.first();
            takers.remove(rank);
            give(pool, rank, partition);
            takers.add(rank);
        }
    }

    /** Moves partitions to subscribers that have at least two fewer. Returns whether it moved one. */
    private boolean balance(Pool pool) {
        NavigableSet<Integer> takers = leastLoaded(
                pool, pool.shares.values().stream().mapToInt(Deque::size).sum());
        NavigableSet<Integer> givers = new TreeSet<>(byLoad);
        givers.addAll(pool.shares.keySet());
        boolean moved = false;
        while (!givers.isEmpty() && loads[givers.last()] > loads[takers.first()] + 1) {
            int giver = givers.last();
            int taker = takers.first();
            givers.remove(giver);
            AssignedPartition partition =
                    Objects.requireNonNull(pool.shares.get(giver)).pollLast();
            if (partition != null) {
                List<Integer> both = List.of(giver, taker);
                both.forEach(takers::remove);
                givers.remove(taker);
                loads[giver]--;
                give(pool, taker, partition);
                takers.addAll(both);
                givers.addAll(both);
                moved = true;
            }
        }
        return moved;
    }

    /**
     * Returns the {@code count} subscribers with the fewest partitions. No more than that can get one of {@code count}
     * partitions.
     */
    private NavigableSet<Integer> leastLoaded(Pool pool, int count) {
        NavigableSet<Integer> min = new TreeSet<>(byLoad);
        int bound = count == 0 ? 0 : Integer.MAX_VALUE;
        BitSet all = pool.subscribers;
        for (int rank = all.nextSetBit(0); rank >= 0 && bound > 0; rank = all.nextSetBit(rank + 1)) {
            stepCount++;
            if (loads[rank] < bound) {
                min.add(rank);
                if (min.size() > count) {
                    min.pollLast();
                    bound = loads[min.last()];
                }
            }
        }
        return min;
    }

    private void give(Pool pool, int rank, AssignedPartition partition) {
        pool.shares.computeIfAbsent(rank, any -> new ArrayDeque<>(2)).add(partition);
        loads[rank]++;
        stepCount++;
    }

    private void setTargets() {
        members.forEach(member -> member.target = new HashSet<>());
        pools.forEach(pool ->
                pool.shares.forEach((rank, share) -> members.get(rank).target.addAll(share)));
    }
}
