package io.sluice.connect.mirror;

import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.StartPosition;
import org.jspecify.annotations.Nullable;

/**
 * Compares the last messages of a stream and of its copy. It does not rely on the position, so it also notices messages
 * that are still on their way to another shard of the target.
 *
 * @param copy a client of the target
 */
record StreamComparison(SourceStream source, TargetStream target, SluiceClient copy) {
    /** Returns the first difference, or null. */
    @Nullable
    String difference() {
        StreamInfo original = source.describe();
        StreamInfo copied = target.describe(original);
        if (copied == null || copied.partitions().size() < original.partitions().size()) {
            return "the target lacks the stream, or some of its partitions";
        }
        for (int partition = 0; partition < original.partitions().size(); partition++) {
            StreamInfo.Range range = original.range(partition);
            if (range.stable() < range.next()) {
                return "partition " + partition + " has an open Kafka transaction";
            }
            Delivery last = last(source.probe(partition), range);
            PartitionProbe probe = new PartitionProbe(copy, target.api().address(target.name(), partition));
            if (last != null && !isCopy(last(probe, copied.range(partition)), last)) {
                return "the copy of partition " + partition + " does not end with the source's offset " + last.offset();
            }
        }
        return null;
    }

    private static @Nullable Delivery last(PartitionProbe probe, StreamInfo.Range range) {
        long offset = probe.lastReadable(range);
        return offset == 0 ? null : probe.first(StartPosition.offset(offset));
    }

    private static boolean isCopy(@Nullable Delivery copied, Delivery original) {
        // A message that had no room for the mirror's headers has only its own.
        return copied != null
                && PartitionPosition.checksum(copied) == PartitionPosition.checksum(original)
                && (Long.toString(original.offset()).equals(copied.headers().get(StreamWriter.OFFSET_HEADER))
                        || copied.headers().equals(original.headers()));
    }
}
