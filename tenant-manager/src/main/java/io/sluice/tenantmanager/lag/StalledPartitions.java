package io.sluice.tenantmanager.lag;

import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.lag.UncommittedPartitions.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the <em>stalled</em> partitions of Kafka consumer groups: the group has members and records wait, but its
 * committed offset has not advanced for a minute. The sums of {@link LagSeries} hide such a partition while other
 * partitions advance. A partition without a committed offset can stall too; see {@link UncommittedPartitions}.
 *
 * <p>An instance serves one round of {@link LagWatch}. It stores a <em>mark</em> for each partition with lag, which is
 * the offset and the time at which it was first seen, and passes the marks to the next round.
 *
 * <p><em>Confined to:</em> one round, which calls it for one tenant at a time.
 */
final class StalledPartitions {
    static final List<Meters.Column> COLUMNS = List.of(new Meters.Column(
            "sluice_consumer_group_stalled_seconds",
            "Time for which a consumer group has not advanced in a partition"));

    private static final int NONE = -1;
    private static final long STALLED_MS = 60_000;
    private static final int MAX_MARKS_OF_A_TENANT = 2_000;

    /** Once all tenants together have so many marks, each further tenant gets {@link #MIN_MARKS_OF_A_TENANT}. */
    private static final int MAX_MARKS = 20_000;

    private static final int MIN_MARKS_OF_A_TENANT = 50;

    /** When each partition that had lag in the round before was first seen at its offset. */
    private final Map<Position, Long> earlier;

    private final Map<Position, Long> marks = new HashMap<>();
    private final Map<String, Integer> markCounts = new HashMap<>();
    private final Map<String, List<Stall>> stalls = new HashMap<>();

    /** For a group without offsets, {@code queue} is its queue group and the partition is {@link #NONE}. */
    private record Position(String tenant, String queue, String group, int partition, long offset) {}

    private record Stall(Position at, long ms) {
        static final Comparator<Stall> LONGEST_FIRST = Comparator.comparingLong(stall -> -stall.ms);

        /**
         * Returns whether the group has no committed offsets. Such a group may store them elsewhere, and its stall then
         * grows for ever.
         */
        boolean lacksOffsets() {
            return at.partition == NONE;
        }

        Meters.Row row() {
            List<String> labels = new ArrayList<>(List.of("tenant", at.tenant, "consumer_group", at.group));
            labels.addAll(
                    at.partition == NONE
                            ? List.of("group", at.queue)
                            : List.of("queue", at.queue, "partition", Integer.toString(at.partition)));
            return new Meters.Row(labels, List.of(ms / 1e3));
        }
    }

    /** @param rank the stall's place among those of its tenant */
    private record Ranked(Stall stall, int rank) {}

    StalledPartitions() {
        this(Map.of());
    }

    private StalledPartitions(Map<Position, Long> earlier) {
        this.earlier = earlier;
    }

    StalledPartitions nextRound() {
        return new StalledPartitions(marks);
    }

    /**
     * Compares the group's offsets with those of the previous round, and records its longest stall in each topic.
     *
     * @param home the queue group of the consumer group
     * @param uncommitted the group's partitions without a committed offset in which records wait
     * @param unassigned the streams in which the group's offsets remain, although no member reads them
     * @param nowMs by a monotonic clock
     */
    void compare(
            String tenant,
            String home,
            ConsumerLags.Group group,
            List<Partition> uncommitted,
            Set<String> unassigned,
            long nowMs) {
        if (group.memberCount() == 0) {
            return;
        }
        String id = LagSeries.label(group.id());
        if (group.topics().isEmpty()) {
            markAll(
                    uncommitted.stream().limit(1).map(any -> new Position(tenant, home, id, NONE, /* offset= */ 0)),
                    nowMs);
            return;
        }
        List<Position> waiting = new ArrayList<>();
        for (TopicLag topic : group.topics()) {
            if (unassigned.contains(topic.queue())) {
                continue;
            }
            String queue = home + "/" + topic.queue();
            topic.partitions().stream()
                    .filter(each -> each.lag() > 0)
                    .forEach(each -> waiting.add(new Position(tenant, queue, id, each.partition(), each.offset())));
        }
        uncommitted.forEach(
                each -> waiting.add(new Position(tenant, home + "/" + each.queue(), id, each.number(), NONE)));
        waiting.stream()
                .collect(Collectors.groupingBy(Position::queue))
                .values()
                .forEach(ofTopic -> markAll(ofTopic.stream(), nowMs));
    }

    /** Marks the positions, and records the longest stall among them. */
    private void markAll(Stream<Position> positions, long nowMs) {
        positions
                .map(at -> mark(at, nowMs))
                .filter(stall -> stall.ms >= STALLED_MS)
                .min(Stall.LONGEST_FIRST)
                .ifPresent(stall -> stalls.computeIfAbsent(stall.at.tenant, any -> new ArrayList<>())
                        .add(stall));
    }

    private Stall mark(Position at, long nowMs) {
        long sinceMs = earlier.getOrDefault(at, nowMs);
        int max = marks.size() < MAX_MARKS ? MAX_MARKS_OF_A_TENANT : MIN_MARKS_OF_A_TENANT;
        if (markCounts.merge(at.tenant, 1, Integer::sum) <= max) {
            marks.put(at, sinceMs);
        }
        return new Stall(at, nowMs - sinceMs);
    }

    /**
     * Returns one row for each consumer group and topic. Groups without offsets come last. Within each of the two
     * classes, tenants are served in rotation, with their longest stalls first.
     */
    List<Meters.Row> rows(int maxOfATenant, int max) {
        List<Ranked> all = new ArrayList<>();
        for (List<Stall> ofTenant : stalls.values()) {
            ofTenant.sort(Comparator.comparing(Stall::lacksOffsets).thenComparing(Stall.LONGEST_FIRST));
            for (int rank = 0; rank < Math.min(maxOfATenant, ofTenant.size()); rank++) {
                all.add(new Ranked(ofTenant.get(rank), rank));
            }
        }
        return all.stream()
                .sorted(Comparator.comparing((Ranked each) -> each.stall.lacksOffsets())
                        .thenComparingInt(Ranked::rank)
                        .thenComparing(Ranked::stall, Stall.LONGEST_FIRST))
                .limit(max)
                .map(each -> each.stall.row())
                .toList();
    }
}
