package io.sluice.queuegroups.machine;

import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.queuegroups.api.DefinedStream;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Repairs Kafka's consumer groups in a restore or a recovery, which may have lost records. New records will reuse the
 * lost offsets, and a consumer group must not skip them.
 *
 * <p>This changes the machines without log entries, so the caller must write new snapshots. <em>Confined to:</em> one
 * thread, while no node runs.
 */
public record OfflineConsumerGroups(List<ShardMachine> shards) {
    /** Identifies a stream as a committed offset refers to it. */
    private record StreamKey(long homeGroupId, long lastingId) {}

    /**
     * Removes the members of all consumer groups. A member that still runs must then rejoin, and uses the committed
     * offsets instead of its own positions. Returns false if members remain because their queue group is held for a
     * move; those in the other groups are removed anyway.
     */
    public boolean removeMembers() {
        List<String> remaining = new ArrayList<>();
        new OfflineStreams(shards).forEachGroup((shard, group) -> {
            // A group must not change while its image is being copied to another shard.
            if (group.held()) {
                group.sessionStates().changeConsumerGroups((id, stored) -> {
                    remaining.addAll(stored.withoutMembers(id).keySet());
                    return new LinkedHashMap<>();
                });
            } else {
                group.sessionStates().changeConsumerGroups((id, stored) -> stored.withoutMembers(id));
                shard.mutableGroups().changed(group);
            }
        });
        return remaining.isEmpty();
    }

    /**
     * Lowers each committed offset that is beyond the end of its partition to that end, which is 0 for a lost
     * partition. Offsets of streams that are not in the list stay. Call it after {@link ShardAlignment#align}, so that
     * no group is moving. Returns a line for the operator about each changed consumer group.
     */
    public List<String> clampOffsets(List<DefinedStream> streams) {
        Map<StreamKey, DefinedStream> byKey = new LinkedHashMap<>();
        streams.forEach(stream -> byKey.put(new StreamKey(stream.homeGroupId(), stream.lastingId()), stream));
        Map<Long, Long> ends = new OfflineStreams(shards).endsByQueueId();
        List<String> lines = new ArrayList<>();
        new OfflineStreams(shards).forEachGroup((shard, group) -> {
            ToLongFunction<CommittedOffset> endOf = offset -> {
                DefinedStream stream = byKey.get(new StreamKey(group.groupId(), offset.topicId()));
                // The offset of an erased stream has no effect, and stays. A lost or undefined partition will start
                // empty. Kafka counts offsets from 0.
                return stream == null
                        ? Long.MAX_VALUE
                        : ends.getOrDefault(stream.queueIds().get(offset.partition()), 1L) - 1;
            };
            group.sessionStates().changeConsumerGroups((id, stored) -> {
                Map<String, String> change = clamp(stored, endOf);
                if (!change.isEmpty()) {
                    lines.add("consumer group " + id + " of " + group.name() + " is beyond the end in " + change.size()
                            + " of its partitions: it continues at their ends");
                }
                return change;
            });
            shard.mutableGroups().changed(group);
        });
        return lines;
    }

    private static Map<String, String> clamp(StoredConsumerGroup stored, ToLongFunction<CommittedOffset> endOf) {
        Map<String, String> change = new LinkedHashMap<>();
        for (CommittedOffset old : stored.offsets()) {
            long end = endOf.applyAsLong(old);
            if (old.offset() > end) {
                CommittedOffset moved = new CommittedOffset(
                        old.queue(),
                        old.partition(),
                        old.topicId(),
                        end,
                        old.leaderEpoch(),
                        old.committedMs(),
                        old.brokerId(),
                        old.metadata());
                change.put(moved.name(), moved.value());
            }
        }
        return change;
    }
}
