package io.sluice.tenantmanager.lag;

import io.sluice.metrics.Meters;
import io.sluice.protocol.MappedNames;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The Prometheus series for the lag of one consumer group in one topic. Immutable.
 *
 * @param labels alternating names and values, without the tenant
 * @param values one for each of {@link #COLUMNS}
 */
public record LagSeries(String tenant, List<String> labels, List<Double> values) {
    public static final List<Meters.Column> COLUMNS = List.of(
            new Meters.Column("sluice_consumer_group_lag", "Stored offsets that a consumer group has not committed"),
            new Meters.Column(
                    "sluice_consumer_group_missed", "Offsets that were deleted before a consumer group committed them"),
            new Meters.Column("sluice_consumer_group_offset", "Sum of a consumer group's committed offsets"),
            new Meters.Column("sluice_consumer_group_members", "Members of a consumer group"));

    private static final int MAX_ID_CHARS = 200;

    static LagSeries of(String tenant, String home, ConsumerLags.Group group, TopicLag topic) {
        double offset = topic.partitions().stream()
                .mapToDouble(TopicLag.Position::offset)
                .sum();
        return new LagSeries(
                tenant,
                List.of("queue", home + "/" + topic.queue(), "consumer_group", label(group.id())),
                List.of((double) topic.lag(), (double) topic.missed(), offset, (double) group.memberCount()));
    }

    /**
     * Returns the id as a label. A long id is shortened and ends with a hash, because two equal labels would fail a
     * whole scrape.
     */
    static String label(String id) {
        return id.codePointCount(0, id.length()) <= MAX_ID_CHARS
                ? id
                : id.substring(0, id.offsetByCodePoints(0, MAX_ID_CHARS)) + "~"
                        + HexFormat.of().formatHex(MappedNames.sha256(id));
    }

    /** Returns the series with the greatest lag, in descending order. */
    static List<LagSeries> furthestBehind(List<LagSeries> all, int max) {
        return all.stream()
                .sorted(Comparator.comparingDouble(each -> -each.values.get(0)))
                .limit(max)
                .toList();
    }

    Meters.Row row() {
        return new Meters.Row(
                Stream.concat(Stream.of("tenant", tenant), labels.stream()).toList(), values);
    }
}
