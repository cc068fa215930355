package io.sluice.connect.mirror;

import io.sluice.client.Delivery;
import java.util.ArrayList;
import java.util.List;

/**
 * Since when each partition of a stream is behind, also while the mirror holds none of its messages.
 *
 * <p><em>Confined to:</em> the copier's thread.
 */
final class PartitionLags {
    /** For each partition, a time up to which its messages are copied. */
    private final List<Long> copiedUntilMs = new ArrayList<>();

    /** That time for a partition that is seen for the first time. */
    private long unseenSinceMs;

    /** @param behindSinceMs what earlier attempts knew about the stream */
    PartitionLags(long behindSinceMs) {
        this.unseenSinceMs = behindSinceMs;
    }

    /**
     * Returns the time from which messages are not copied, or {@link Long#MAX_VALUE} if all are.
     *
     * @param seenMs when the mirror asked for {@code seen}
     * @param readers added partitions that wait have none
     */
    long update(StreamPosition position, StreamInfo seen, long seenMs, List<PartitionReader> readers) {
        while (copiedUntilMs.size() < seen.partitions().size()) {
            copiedUntilMs.add(unseenSinceMs);
        }
        unseenSinceMs = seenMs;
        long oldestMs = Long.MAX_VALUE;
        for (int partition = 0; partition < seen.partitions().size(); partition++) {
            List<Delivery> held = partition < readers.size()
                    ? readers.get(partition).peek(position.of(partition).next(), 1, Long.MAX_VALUE)
                    : List.of();
            if (held.isEmpty() && position.lagCount(seen, partition) == 0) {
                copiedUntilMs.set(partition, seenMs);
                continue;
            }
            long lastCopiedMs =
                    partition < position.count() ? position.of(partition).timeMs() : 0;
            long sinceMs = held.isEmpty()
                    ? Math.max(copiedUntilMs.get(partition), lastCopiedMs)
                    : held.get(0).timestampMs();
            copiedUntilMs.set(partition, sinceMs);
            oldestMs = Math.min(oldestMs, sinceMs);
        }
        return oldestMs;
    }
}
