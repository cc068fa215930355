package io.sluice.connect.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /** Returns the option by which this copy keeps fewer messages than its source, or null. */
    @Nullable
    String tighterOption(StreamInfo source) {
        for (String option : List.of("maxMessages", "maxBytes", "maxAgeMs")) {
            if (limit(option) < source.limit(option)) {
                return option;
            }
        }
        // The mirror's headers take room too, which matters once the copy is full.
        if (limit("maxBytes") != Long.MAX_VALUE
                && limit("maxBytes") == source.limit("maxBytes")
                && definition.path("bytes").asLong() > limit("maxBytes") / 2
                && partitions.stream().anyMatch(range -> range.first() > 1)) {
            return "maxBytes";
        }
        return null;
    }

    /** Includes the effect of a policy. */
    private long limit(String option) {
        long value = definition
                .path("policyOptions")
                .path(option)
                .asLong(definition.path(option).asLong());
        return value == 0 ? Long.MAX_VALUE : value;
    }
}
