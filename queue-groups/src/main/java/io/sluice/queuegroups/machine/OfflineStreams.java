package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.DefinedLink;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Reads the groups and streams of all shards in a restore or a recovery. <em>Confined to:</em> one thread. */
public record OfflineStreams(List<ShardMachine> shards) {
    /** Returns the offset that the next message of each stream's partition gets, by queue id. */
    public Map<Long, Long> endsByQueueId() {
        Map<Long, Long> ends = new LinkedHashMap<>();
        forEachGroup((shard, group) -> {
            for (Queue queue : group.queues().all()) {
                TopicMessageList list =
                        queue instanceof TopicQueue topic && topic.definition().isStream()
                                ? topic.topicSubscriptions().openUnfilteredList()
                                : null;
                if (list != null) {
                    ends.put(queue.definition().queueId(), list.ready.end());
                }
            }
        });
        return ends;
    }

    /**
     * Lowers each cursor of a link that is beyond the end of its source, since new messages will reuse the lost
     * offsets. Call it after {@link ShardAlignment#align}, and write new snapshots afterwards. Returns a line for the
     * operator about each such link.
     */
    public List<String> lowerLinkCursors(List<DefinedLink> links) {
        Map<Long, DefinedLink> byId = new LinkedHashMap<>();
        links.forEach(link -> byId.put(link.linkId(), link));
        Map<Long, Long> ends = endsByQueueId();
        Set<Long> lowered = new TreeSet<>();
        forEachGroup((shard, group) -> {
            lowered.addAll(group.linkCursors().lowerTo((linkId, partition) -> {
                DefinedLink link = byId.get(linkId);
                if (link == null) {
                    return 0;
                }
                Map<Integer, Long> queueIds = link.queueIds();
                // A lost or undefined partition will start empty.
                return queueIds == null ? Long.MAX_VALUE : ends.getOrDefault(queueIds.get(partition), 1L);
            }));
            shard.mutableGroups().changed(group);
        });
        return links.stream()
                .filter(link -> lowered.contains(link.linkId()))
                .map(link -> link.name() + " has copied messages that its source has lost: it continues at the"
                        + " source's end")
                .toList();
    }

    void forEachGroup(BiConsumer<ShardMachine, GroupMachine> visitor) {
        for (ShardMachine shard : shards) {
            for (GroupMachine group : List.copyOf(shard.mutableGroups().all())) {
                if (!group.deleted()) {
                    visitor.accept(shard, group);
                }
            }
        }
    }
}
