package io.sluice.connect.mirror;

import java.util.stream.IntStream;

/**
 * Where the readers of a stream begin. A reader at the oldest message of a full, busy stream would be passed by the
 * retention at its first pause. So a partition that may choose its beginning leaves out what retention is about to
 * remove.
 *
 * @param earlier the source a moment before {@code later}
 */
record HeadStart(StreamInfo earlier, StreamInfo later) {
    private static final long SAMPLE_MS = 250;
    private static final long LEAD_MS = 2_000;

    /** Waits only if retention has removed messages of such a partition. */
    static HeadStart measure(SourceStream source, StreamPosition position, StreamInfo seen)
            throws InterruptedException {
        if (IntStream.range(0, position.count())
                .noneMatch(index ->
                        position.of(index).beginBy() > 0 && seen.range(index).first() > 1)) {
            return new HeadStart(seen, seen);
        }
        StreamInfo earlier = source.describe(position);
        Thread.sleep(SAMPLE_MS);
        return new HeadStart(earlier, source.describe(position));
    }

    /** Returns how many offsets the readers leave out that the source still has. */
    long omittedCount(StreamPosition position) {
        return IntStream.range(0, position.count())
                .filter(index -> position.of(index).beginBy() > 0)
                .mapToLong(index -> Math.max(
                        0,
                        offset(index, position.of(index))
                                - Math.max(
                                        position.of(index).next(),
                                        later.range(index).first())))
                .sum();
    }

    long offset(int partition, PartitionPosition at) {
        if (at.beginBy() == 0) {
            return at.next();
        }
        StreamInfo.Range range = later.range(partition);
        // One removal shows no rate: the next may be hours away.
        long removedCount = range.first() - earlier.range(partition).first() - 1;
        long leadCount = Math.min(removedCount * LEAD_MS / SAMPLE_MS, (range.stable() - range.first()) / 2);
        return leadCount > 0 ? Math.max(at.next(), Math.min(at.beginBy(), range.first() + leadCount)) : at.next();
    }
}
