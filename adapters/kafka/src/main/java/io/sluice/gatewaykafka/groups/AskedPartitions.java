package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.MappedNames;
import java.util.List;

/** One topic of an OffsetFetch or OffsetDelete. */
record AskedPartitions(String topic, List<Integer> partitions) {
    static AskedPartitions read(KafkaReader in) {
        return new AskedPartitions(in.string(), in.array(in::int32));
    }

    /** The names of their stored offsets, in the order of the partitions. */
    List<String> entryNames() {
        String queue = MappedNames.queue(topic);
        return partitions.stream()
                .map(partition -> ConsumerGroupEntries.offsetName(queue, partition))
                .toList();
    }
}
