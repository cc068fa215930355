package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.NeededFloors.Partition;
import io.sluice.queuegroups.api.PlacedFloors;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes one page of the floors that consumer groups need, and reads the floors that streams have (ADR 0300). Changes
 * no state.
 *
 * <p>A consumer group needs a partition from its committed offset on, and from each offset that an open transaction has
 * staged. If it subscribes to a stream, it needs the whole of each partition in which it has not committed yet. Its
 * subscriptions are stored only while a stream has {@code keepUnacked}. So an offset counts as a subscription too,
 * unless the group has no protocol type: Kafka's clients then choose their partitions themselves.
 */
final class FloorQueries {
    /** A page ends with the consumer group at which it has visited so many entries and partitions. */
    private static final int MAX_WORK = 4_000;

    private final NeededFloors.Query query;
    private final Map<Long, Integer> partitionCounts = new LinkedHashMap<>();
    private final Map<Partition, GroupFloor> floors = new LinkedHashMap<>();
    private int work;

    FloorQueries(NeededFloors.Query query) {
        this.query = query;
        query.topics().forEach(topic -> partitionCounts.put(topic.topicId(), topic.partitions()));
    }

    NeededFloors needed(SessionStates states, long nowMs) {
        if (!query.onlyId().isEmpty()) {
            SessionState only = states.findConsumerGroup(ConsumerGroupEntries.clientId(query.onlyId()));
            if (only != null) {
                add(only);
            }
            return page(nowMs, "");
        }
        SessionState next = states.nextConsumerGroup(query.after());
        while (next != null) {
            add(next);
            if (work >= MAX_WORK) {
                return page(nowMs, next.clientId);
            }
            next = states.nextConsumerGroup(next.clientId);
        }
        return page(nowMs, "");
    }

    private void add(SessionState group) {
        StoredConsumerGroup stored = group.asConsumerGroup();
        String name = GroupFloor.displayName(ConsumerGroupEntries.groupId(group.clientId, stored.entries()));
        work += 1 + group.entryCount();
        Set<Partition> committed = new LinkedHashSet<>();
        Set<Long> subscribed = new LinkedHashSet<>(stored.subscriptions().values());
        ConsumerGroupEntries.Head head = stored.head();
        boolean hasProtocol = head != null && !head.protocolType().isEmpty();
        for (CommittedOffset offset : stored.offsets()) {
            if (add(offset, name)) {
                committed.add(new Partition(offset.topicId(), offset.partition()));
                if (hasProtocol) {
                    subscribed.add(offset.topicId());
                }
            }
        }
        stored.stagedOffsets().forEach(offset -> add(offset, name));
        GroupFloor start = new GroupFloor(1, name);
        for (long topicId : subscribed) {
            for (int number = partitionCounts.getOrDefault(topicId, 0) - 1; number >= 0; number--) {
                Partition partition = new Partition(topicId, number);
                if (!committed.contains(partition)) {
                    floors.merge(partition, start, GroupFloor::min);
                    work++;
                }
            }
        }
    }

    /** Returns false if the offset is of another stream, or is negative, which means that there is none. */
    private boolean add(CommittedOffset offset, String name) {
        if (offset.offset() < 0 || !partitionCounts.containsKey(offset.topicId())) {
            return false;
        }
        // Clients count from 0, and the greatest long stands for no floor.
        GroupFloor floor = new GroupFloor(Math.min(offset.offset(), Long.MAX_VALUE - 2) + 1, name);
        floors.merge(new Partition(offset.topicId(), offset.partition()), floor, GroupFloor::min);
        return true;
    }

    private NeededFloors page(long nowMs, String next) {
        List<NeededFloors.Row> rows = new ArrayList<>();
        floors.forEach((partition, floor) -> rows.add(new NeededFloors.Row(partition, floor)));
        return new NeededFloors(nowMs, rows, next);
    }

    static PlacedFloors placed(Queues queues, PlacedFloors.Query query) {
        List<PlacedFloors.Row> rows = new ArrayList<>();
        for (long id : query.queueIds()) {
            if (queues.find(id) instanceof TopicQueue stream
                    && stream.definition().isStream()) {
                GroupFloor floor =
                        stream.topicSubscriptions().openUnfilteredList().extras.groupFloor();
                rows.add(new PlacedFloors.Row(id, floor, stream.definition().keepsUnacked()));
            }
        }
        return new PlacedFloors(rows);
    }
}
