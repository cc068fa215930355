package io.sluice.connect.mirror;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares both ends of a stream with its position. The source must end with the message that the position names. The
 * target must have as many messages as it counts, so none is still on its way to another shard.
 */
record StreamComparison(SourceStream source, TargetStream target) {
    /** Returns the first difference, or null. @param stored reads the position */
    @Nullable
    String difference(Supplier<@Nullable StreamPosition> stored) {
        if (target.describe(source.describe()) == null) {
            return "the target lacks the stream";
        }
        StreamPosition position = stored.get();
        if (position == null) {
            return "the mirror has no position for the stream";
        }
        // After the position, so that a running mirror is not ahead of what the source shows.
        StreamInfo original = source.describe(position);
        StreamInfo copied = target.describe(original);
        int count = original.partitions().size();
        if (copied == null || copied.partitions().size() < count || position.count() < count) {
            return "the target lacks some of the stream's partitions";
        }
        SourceStream.Break found = source.findBreak(position, original);
        if (found != null) {
            return found.cause();
        }
        for (int partition = 0; partition < count; partition++) {
            StreamInfo.Range range = original.range(partition);
            PartitionPosition at = position.of(partition);
            if (range.stable() < range.next()) {
                return "partition " + partition + " has an open Kafka transaction";
            }
            long last = source.probe(partition).lastReadable(range);
            if (last >= at.next()) {
                return "the copy of partition " + partition + " does not end with the source's offset " + last;
            }
            long arrivedCount = copied.range(partition).next() - 1;
            if (arrivedCount != at.writtenCount()) {
                return "the copy of partition " + partition + " has received " + arrivedCount
                        + " messages, but the position counts " + at.writtenCount();
            }
        }
        return null;
    }
}
