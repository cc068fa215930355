package io.sluice.tenantmanager.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StalledPartitionsTest {
    private StalledPartitions stalls = new StalledPartitions();

    /** The end of the partition 7, which is assigned to every group, and has no committed offset. */
    private long uncommittedEnd;

    private Set<String> assignedQueues = Set.of("t");
    private final List<String> requested = new ArrayList<>();
    private final UncommittedPartitions uncommitted = new UncommittedPartitions((tenant, home, group, max) -> {
        requested.add(group.id());
        var position = new TopicLag.Position(7, -1, 0, 0, uncommittedEnd);
        return Future.succeededFuture(
                new UncommittedPartitions.Reading(List.of(new TopicLag("t", "t", List.of(position))), assignedQueues));
    });

    /** Partition 0 advances with the time, 1 is at the offset, and 2 has no lag. */
    private static ConsumerLags.Group group(int memberCount, long nowMs, long offset) {
        List<TopicLag.Position> partitions = List.of(
                new TopicLag.Position(0, nowMs, nowMs, 0, nowMs + 100),
                new TopicLag.Position(1, offset, nowMs, 0, 10),
                new TopicLag.Position(2, 10, nowMs, 0, 10));
        return new ConsumerLags.Group("billing", "consumer", memberCount, List.of(new TopicLag("t", "t", partitions)));
    }

    private List<String> round(long nowMs, ConsumerLags.Group group) {
        stalls = stalls.nextRound();
        compare("acme", nowMs, List.of(group));
        return stalls.rows(20, 50).stream()
                .map(row -> String.join(" ", row.tags()) + " " + row.values())
                .toList();
    }

    private void compare(String tenant, long nowMs, List<ConsumerLags.Group> groups) {
        UncommittedPartitions.Pass pass = uncommitted.begin(tenant, nowMs);
        groups.forEach(group -> stalls.compare(
                tenant, "kafka", group, pass.waiting("kafka", group), pass.unassigned("kafka", group), nowMs));
        pass.end();
    }

    private static List<ConsumerLags.Group> groups(int count, List<TopicLag> topics) {
        return IntStream.range(0, count)
                .mapToObj(i -> new ConsumerLags.Group("g" + i, "consumer", 1, topics))
                .toList();
    }

    @Test
    void stallsComeBeforeGroupsWithoutOffsetsAndTenantsAreServedInRotation() {
        List<TopicLag> stalled = group(1, 0, 3).topics();
        for (long nowMs = 0; nowMs <= 180_000; nowMs += 60_000) {
            uncommittedEnd++;
            stalls = stalls.nextRound();
            compare("external", nowMs, groups(20, List.of()));
            compare("many", nowMs, groups(20, stalled));
            compare("late", nowMs, groups(nowMs < 120_000 ? 0 : 1, stalled));
        }

        assertThat(stalls.rows(20, 3)).extracting(row -> row.tags().get(1)).containsExactly("many", "late", "many");
        assertThat(stalls.rows(20, 22)).extracting(row -> row.tags().get(1)).endsWith("many", "external");
    }

    @Test
    void findsAnUncommittedPartitionOnceRecordsArriveAndUntilItsFirstCommit() {
        uncommittedEnd = 5;
        round(0, group(1, 0, 10));
        assertThat(round(60_000, group(1, 60_000, 10)))
                .as("it may have begun at the end")
                .isEmpty();

        uncommittedEnd = 6;
        round(120_000, group(1, 120_000, 10));
        assertThat(round(180_000, group(1, 180_000, 10)))
                .containsExactly("tenant acme consumer_group billing queue kafka/t partition 7 [60.0]");

        var committed = new TopicLag("t", "t", List.of(new TopicLag.Position(7, 6, 0, 0, 6)));
        assertThat(round(185_000, new ConsumerLags.Group("billing", "consumer", 1, List.of(committed))))
                .isEmpty();
    }

    @Test
    void requestsTheAssignmentsOfAFewGroupsAtATimeInRotation() {
        compare("acme", 0, groups(30, List.of()));
        compare("acme", 29_000, groups(30, List.of()));
        assertThat(requested).hasSize(20);

        compare("acme", 30_000, groups(30, List.of()));
        assertThat(requested).hasSize(30).doesNotHaveDuplicates();
        compare("acme", 60_000, groups(30, List.of()));
        assertThat(requested).hasSize(50).endsWith("g19");
    }

    @Test
    void findsThePartitionThatStaysWhileAnotherAdvances() {
        assertThat(round(0, group(1, 0, 3))).isEmpty();
        assertThat(round(59_000, group(1, 59_000, 3))).isEmpty();
        assertThat(round(70_000, group(1, 70_000, 3)))
                .containsExactly("tenant acme consumer_group billing queue kafka/t partition 1 [70.0]");
        assertThat(round(80_000, group(1, 80_000, 4))).isEmpty();
    }

    @Test
    void leavesAGroupWithoutMembersToTheAlertOnLag() {
        round(0, group(0, 0, 3));
        assertThat(round(70_000, group(0, 70_000, 3))).isEmpty();
    }

    @Test
    void findsConsumersThatHaveCommittedNothing() {
        ConsumerLags.Group consumers = new ConsumerLags.Group("billing", "consumer", 2, List.of());
        round(0, consumers);
        assertThat(round(60_000, consumers)).as("the topic is empty").isEmpty();
        uncommittedEnd = 1;
        round(120_000, consumers);
        assertThat(round(180_000, consumers)).containsExactly("tenant acme consumer_group billing group kafka [60.0]");

        ConsumerLags.Group workers = new ConsumerLags.Group("workers", "connect", 2, List.of());
        round(240_000, workers);
        assertThat(round(300_000, workers)).isEmpty();
    }

    @Test
    void consumersWithoutOffsetsMayHaveBegunAfterTheOldRecords() {
        ConsumerLags.Group consumers = new ConsumerLags.Group("billing", "consumer", 1, List.of());
        uncommittedEnd = 5;
        round(0, consumers);
        assertThat(round(60_000, consumers)).isEmpty();

        uncommittedEnd = 6;
        round(120_000, consumers);
        assertThat(round(180_000, consumers)).containsExactly("tenant acme consumer_group billing group kafka [60.0]");
    }

    @Test
    void aTopicStallsOnlyWhileAMemberHasOneOfItsPartitions() {
        assignedQueues = Set.of("other");
        round(0, group(1, 0, 3));
        assertThat(round(60_000, group(1, 60_000, 3))).isEmpty();

        assignedQueues = Set.of("other", "t");
        assertThat(round(120_000, group(1, 120_000, 3))).isEmpty();
        assertThat(round(180_000, group(1, 180_000, 3)))
                .containsExactly("tenant acme consumer_group billing queue kafka/t partition 1 [60.0]");
    }
}
