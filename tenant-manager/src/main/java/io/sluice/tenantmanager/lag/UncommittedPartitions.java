package io.sluice.tenantmanager.lag;

import io.sluice.protocol.ConsumerGroupEntries;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the partitions that are assigned to members of a Kafka consumer group, but have no committed offset. They have
 * no lag to report, so {@link StalledPartitions} would otherwise miss a consumer that hangs before its first commit.
 * Only a group's coordinator has the assignments, so they are requested for up to 20 groups of each tenant every 30
 * seconds, in rotation.
 *
 * <p>Records <em>wait</em> in such a partition only if one has arrived since the partition was found. Older records do
 * not count, because a consumer may begin at the end, and some clients commit only after their first record.
 *
 * <p>The same requests show the topics in which a group has offsets, but no assigned partition.
 *
 * <p>Safe for any thread.
 */
final class UncommittedPartitions {
    private static final long INTERVAL_MS = 30_000;
    private static final int MAX_GROUPS_AT_ONCE = 20;
    private static final int MAX_OF_A_TENANT = 1_000;

    /** Once all tenants together have so many partitions, each further tenant gets {@link #MIN_OF_A_TENANT}. */
    private static final int MAX_PARTITIONS = 20_000;

    private static final int MIN_OF_A_TENANT = 50;

    private final Source source;
    private final Map<String, OfTenant> tenants = new HashMap<>();
    private int partitionCount;

    /** Reads the uncommitted partitions of one consumer group. */
    @FunctionalInterface
    interface Source {
        /** Fails if the assignments or the ends are unknown at the moment. */
        Future<Reading> read(String tenant, String home, ConsumerLags.Group group, int max);
    }

    /** @param assignedQueues the streams of which a member has a partition, with or without a committed offset */
    record Reading(List<TopicLag> uncommitted, Set<String> assignedQueues) {}

    /** @param queue the name of the topic's stream */
    record Partition(String queue, int number) {}

    private record GroupKey(String home, String id) {}

    /** @param firstEnd the partition's end when it was found */
    private record Ends(long firstEnd, TopicLag.Position last) {}

    private static final class OfTenant {
        final Map<GroupKey, Map<Partition, Ends>> groups = new HashMap<>();
        /** The streams in which each group has offsets, but no assigned partition. Each counts as one partition. */
        final Map<GroupKey, Set<String>> unassigned = new HashMap<>();

        int partitionCount;
        /** The index of the first group of the next request, among the tenant's groups with consumers. */
        int nextIndex;

        long dueMs = Long.MIN_VALUE;
    }

    UncommittedPartitions(Source source) {
        this.source = source;
    }

    /** One pass through the consumer groups of a tenant. <em>Confined to:</em> one {@link LagWalk}. */
    final class Pass {
        private final String tenant;
        private final long nowMs;
        private final List<GroupKey> visited = new ArrayList<>();
        private int requestCount;

        private Pass(String tenant, long nowMs) {
            this.tenant = tenant;
            this.nowMs = nowMs;
        }

        /** Returns the group's uncommitted partitions in which records wait, and reads them again if that is due. */
        List<Partition> waiting(String home, ConsumerLags.Group group) {
            if (group.memberCount() == 0
                    || !ConsumerGroupEntries.shownType(group.protocolType())
                            .equals(ConsumerGroupEntries.CONSUMER_TYPE)) {
                return List.of();
            }
            GroupKey key = new GroupKey(home, group.id());
            if (requestCount < MAX_GROUPS_AT_ONCE && isDue(tenant, visited.size(), nowMs)) {
                requestCount++;
                source.read(tenant, home, group, MAX_OF_A_TENANT).onSuccess(read -> store(tenant, key, group, read));
            }
            visited.add(key);
            return findWaiting(tenant, key, group);
        }

        /** Returns the streams in which the group has offsets, and is known to have no assigned partition. */
        Set<String> unassigned(String home, ConsumerLags.Group group) {
            return findUnassigned(tenant, new GroupKey(home, group.id()));
        }

        /** Removes the groups that no longer have consumers, and schedules the next requests. */
        void end() {
            endPass(this);
        }
    }

    /** @param nowMs by a monotonic clock */
    Pass begin(String tenant, long nowMs) {
        return new Pass(tenant, nowMs);
    }

    /** Removes all other tenants. */
    synchronized void retain(Set<String> names) {
        tenants.keySet().retainAll(names);
        partitionCount =
                tenants.values().stream().mapToInt(each -> each.partitionCount).sum();
    }

    private synchronized boolean isDue(String tenant, int index, long nowMs) {
        OfTenant state = tenants.computeIfAbsent(tenant, any -> new OfTenant());
        return nowMs >= state.dueMs && index >= state.nextIndex;
    }

    private synchronized void endPass(Pass pass) {
        OfTenant state = tenants.get(pass.tenant);
        if (state == null) {
            return;
        }
        Set<GroupKey> visited = Set.copyOf(pass.visited);
        List.copyOf(state.groups.keySet()).stream()
                .filter(key -> !visited.contains(key))
                .forEach(key -> remove(state, key));
        if (pass.nowMs >= state.dueMs) {
            state.dueMs = pass.nowMs + INTERVAL_MS;
            int nextIndex = state.nextIndex + pass.requestCount;
            state.nextIndex = nextIndex < pass.visited.size() ? nextIndex : 0;
        }
    }

    private Map<Partition, Ends> remove(OfTenant state, GroupKey key) {
        Map<Partition, Ends> removed = state.groups.getOrDefault(key, Map.of());
        state.groups.remove(key);
        int count =
                removed.size() + state.unassigned.getOrDefault(key, Set.of()).size();
        state.unassigned.remove(key);
        state.partitionCount -= count;
        partitionCount -= count;
        return removed;
    }

    private synchronized void store(String tenant, GroupKey key, ConsumerLags.Group group, Reading reading) {
        OfTenant state = tenants.get(tenant);
        if (state == null) {
            return;
        }
        Map<Partition, Ends> earlier = remove(state, key);
        int capacity = (partitionCount < MAX_PARTITIONS ? MAX_OF_A_TENANT : MIN_OF_A_TENANT) - state.partitionCount;
        Map<Partition, Ends> found = new HashMap<>();
        for (TopicLag topic : reading.uncommitted) {
            for (TopicLag.Position at : topic.partitions()) {
                Partition partition = new Partition(topic.queue(), at.partition());
                Ends before = earlier.get(partition);
                if (at.isKnown() && found.size() < capacity) {
                    found.put(partition, new Ends(before == null ? at.end() : before.firstEnd, at));
                }
            }
        }
        Set<String> unassigned = group.topics().stream()
                .map(TopicLag::queue)
                .filter(queue -> !reading.assignedQueues.contains(queue))
                .limit(Math.max(0, capacity - found.size()))
                .collect(Collectors.toUnmodifiableSet());
        int count = found.size() + unassigned.size();
        if (count > 0) {
            state.groups.put(key, found);
            state.unassigned.put(key, unassigned);
            state.partitionCount += count;
            partitionCount += count;
        }
    }

    private synchronized Set<String> findUnassigned(String tenant, GroupKey key) {
        OfTenant state = tenants.get(tenant);
        return state == null ? Set.of() : state.unassigned.getOrDefault(key, Set.of());
    }

    private synchronized List<Partition> findWaiting(String tenant, GroupKey key, ConsumerLags.Group group) {
        OfTenant state = tenants.get(tenant);
        Map<Partition, Ends> found = state == null ? Map.of() : state.groups.getOrDefault(key, Map.of());
        Map<String, Set<Integer>> committed = new HashMap<>();
        return found.entrySet().stream()
                .filter(each -> each.getValue().last.lag() > 0)
                .filter(each -> each.getValue().last.end() > each.getValue().firstEnd)
                .map(Map.Entry::getKey)
                .filter(each -> !committed
                        .computeIfAbsent(each.queue, group::committedIn)
                        .contains(each.number))
                .toList();
    }
}
