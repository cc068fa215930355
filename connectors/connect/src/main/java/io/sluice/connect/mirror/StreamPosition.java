package io.sluice.connect.mirror;

import io.sluice.connect.settings.ConnectorProblem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The value of a stream's checkpoint. Later releases must read its text.
 *
 * @param startedMs when the copy began
 */
record StreamPosition(long startedMs, List<PartitionPosition> partitions) {
    private static final String LAYOUT = "mirror1";

    /** Begins with the oldest messages that the source has. */
    static StreamPosition start(StreamInfo source) {
        return new StreamPosition(
                System.currentTimeMillis(),
                source.partitions().stream()
                        .map(range -> PartitionPosition.start(1).fromOldest(range))
                        .toList());
    }

    static StreamPosition parse(String text) {
        List<String> parts = List.of(text.split(","));
        if (!parts.get(0).equals(LAYOUT)) {
            throw new ConnectorProblem("the mirror's position was stored by a newer release: run that release");
        }
        return new StreamPosition(
                Long.parseLong(parts.get(1)),
                parts.stream().skip(2).map(PartitionPosition::parse).toList());
    }

    int count() {
        return partitions.size();
    }

    PartitionPosition of(int partition) {
        return partitions.get(partition);
    }

    StreamPosition with(int partition, PartitionPosition position) {
        List<PartitionPosition> changed = new ArrayList<>(partitions);
        changed.set(partition, position);
        return new StreamPosition(startedMs, changed);
    }

    /** Added partitions begin at offset 1, so that the removal of their first messages is noticed. */
    StreamPosition grownTo(int count) {
        List<PartitionPosition> grown = new ArrayList<>(partitions);
        grown.addAll(Collections.nCopies(count - count(), PartitionPosition.start(1)));
        return new StreamPosition(startedMs, grown);
    }

    /** Returns how many readable or aborted offsets of the source are not copied. */
    long lagCount(StreamInfo source) {
        return IntStream.range(0, source.partitions().size())
                .mapToLong(partition -> lagCount(source, partition))
                .sum();
    }

    long lagCount(StreamInfo source, int partition) {
        StreamInfo.Range range = source.range(partition);
        return Math.max(0, range.stable() - (partition < count() ? of(partition).neededFrom(range) : 1));
    }

    /** Returns a short text that differs for each position, so that a person's consent applies only once. */
    String token() {
        return UUID.nameUUIDFromBytes(toString().getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }

    @Override
    public String toString() {
        return LAYOUT + "," + startedMs + ","
                + partitions.stream().map(PartitionPosition::toString).collect(Collectors.joining(","));
    }
}
