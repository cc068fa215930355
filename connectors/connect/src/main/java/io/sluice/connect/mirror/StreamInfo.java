package io.sluice.connect.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/** The definition of a stream and the offsets of its partitions, as the admin API has just shown them. */
record StreamInfo(JsonNode definition, List<Range> partitions) {
    /**
     * The offsets of one partition.
     *
     * @param first all earlier messages were removed by retention or a purge, never by compaction
     * @param stable readers stop before this offset, which is {@code next} unless a Kafka transaction is open
     */
    record Range(long first, long stable, long next) {}

    /** @param name of the stream, for errors */
    static StreamInfo of(JsonNode view, String name) {
        int count = view.path("partitions").asInt(1);
        List<Range> partitions = new ArrayList<>();
        for (int partition = 0; partition < count; partition++) {
            JsonNode figures = count == 1 ? view : view.path("partitionFigures").path(partition);
            if (!figures.has("nextOffset")) {
                throw new SluiceException(
                        ErrorCode.UNAVAILABLE, "partition " + partition + " of the " + name + " does not respond");
            }
            long next = figures.path("nextOffset").asLong();
            partitions.add(new Range(
                    figures.path("firstOffset").asLong(),
                    figures.path("stableOffset").asLong(next),
                    next));
        }
        return new StreamInfo(view, partitions);
    }

    Range range(int partition) {
        return partitions.get(partition);
    }
}
