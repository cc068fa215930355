package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.protocol.Partitions;
import it.unimi.dsi.fastutil.HashCommon;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A partition, by the lasting id of its topic. The order alternates between topics. */
public record AssignedPartition(long topicId, int index) implements Comparable<AssignedPartition> {
    /** Topics have consecutive ids, which collide in a record's own hash. */
    @Override
    public int hashCode() {
        return Long.hashCode(HashCommon.mix(topicId * Partitions.MAX_COUNT + index));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AssignedPartition that && compareTo(that) == 0;
    }

    @Override
    public int compareTo(AssignedPartition other) {
        return index == other.index ? Long.compare(topicId, other.topicId) : Integer.compare(index, other.index);
    }

    /** The indexes by the id of their topic, both in ascending order. */
    public static Map<Long, List<Integer>> byTopic(Collection<AssignedPartition> partitions) {
        Map<Long, List<Integer>> topics = new TreeMap<>();
        partitions.forEach(each ->
                topics.computeIfAbsent(each.topicId, id -> new ArrayList<>()).add(each.index));
        topics.values().forEach(Collections::sort);
        return topics;
    }
}
