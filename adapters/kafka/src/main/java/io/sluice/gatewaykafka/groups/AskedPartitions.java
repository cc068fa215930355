package io.sluice.gatewaykafka.groups;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.MappedNames;
import java.util.List;

/** One topic of an OffsetFetch or OffsetDelete. */
record AskedPartitions(TopicName topic, List<Integer> partitions) {
    /** The names of their stored offsets, in the order of the partitions. None for an unknown id. */
    List<String> entryNames() {
        String name = topic.name();
        if (name == null) {
            return List.of();
        }
        String queue = MappedNames.queue(name);
        return partitions.stream()
                .map(partition -> ConsumerGroupEntries.offsetName(queue, partition))
                .toList();
    }
}
