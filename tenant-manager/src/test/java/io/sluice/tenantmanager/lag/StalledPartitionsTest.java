package io.sluice.tenantmanager.lag;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StalledPartitionsTest {
    private StalledPartitions stalls = new StalledPartitions();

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
        stalls.compare("acme", "kafka", group, nowMs);
        return stalls.rows(20, 50).stream()
                .map(row -> String.join(" ", row.tags()) + " " + row.values())
                .toList();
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
        assertThat(round(60_000, consumers)).containsExactly("tenant acme consumer_group billing group kafka [60.0]");

        ConsumerLags.Group workers = new ConsumerLags.Group("workers", "connect", 2, List.of());
        round(0, workers);
        assertThat(round(60_000, workers)).isEmpty();
    }
}
