package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Events;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which queues before and behind a dead-letter exchange the metrics name for alerts. */
final class DelayQueueAlertsTest {
    private final RoutedGroup group = new RoutedGroup().raised();
    private final Harness h = group.home();
    private final RecordingMeters meters = new RecordingMeters();
    private final NodeStats node = new NodeStats(meters, new OneTenant(), HeapAccount.unlimited());
    private final ShardStats stats =
            new ShardStats(0, node, new DroppedMessages("shard-0", node, new Events(() -> 0)), id -> {});

    private static final class OneTenant implements TenantLookup {
        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return "acme";
        }

        @Override
        public boolean isSuspended(long tenantId) {
            return false;
        }
    }

    DelayQueueAlertsTest() {
        stats.leading();
    }

    private void walk() {
        while (stats.update(h.machine) || stats.walk(h.machine, h.nowMs)) {
            // As the leader does.
        }
    }

    private List<String> having(String sign) {
        walk();
        return meters.series("sluice_queue_" + sign, 50).entrySet().stream()
                .filter(series -> series.getValue() > 0)
                .map(series -> series.getKey().replaceFirst("^.*?/", ""))
                .toList();
    }

    @Test
    void queuesBehindADeadLetterExchangeAndQueuesThatOnlyDelayNeedNoConsumer() {
        group.queue(10, Map.of("x-dead-letter-exchange", "amq.direct", "x-dead-letter-routing-key", "dead"));
        group.queue(11, Map.of());
        group.queue(12, Map.of());
        group.queue(
                13, Map.of("x-message-ttl", 60_000, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q14"));
        group.queue(14, Map.of());
        group.bind("amq.direct", 11, "dead");
        group.bind("amq.direct", 12, "work");
        LongStream.rangeClosed(10, 14).forEach(id -> group.bind("amq.fanout", id, ""));
        group.publish("amq.fanout", Harness.plain(1, 1));
        assertThat(having("unattended")).containsExactly("q10", "q12", "q14");

        group.drain(11, SettleCommand.Outcome.ACK);
        group.publish("amq.fanout", Harness.plain(2, 1));
        assertThat(having("unattended")).containsExactlyInAnyOrder("q10", "q11", "q12", "q14");
    }

    @Test
    void theMessagesThatADelayQueuePassesOnAreNotNewDeadLetters() {
        for (long id : List.of(10L, 11L)) {
            group.queue(
                    id,
                    Map.of("x-message-ttl", 60_000, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q12"));
            group.bind("amq.fanout", id, "");
        }
        group.queue(12, Map.of());
        group.publish("amq.fanout", Harness.plain(1, 1));
        group.drain(11, SettleCommand.Outcome.ACK);
        group.publish("amq.fanout", Harness.plain(2, 1));
        walk();

        group.pass(61_000);
        group.forward();

        assertThat(h.machine.queues().stats(GROUP, 12).ready()).isEqualTo(3);
        assertThat(having("new_dead_letters")).containsExactly("q11");
        assertThat(h.machine.queues().details(GROUP, 10).figures()).containsKey(QueueDetails.ONLY_DELAYS);
        assertThat(h.machine.queues().details(GROUP, 11).figures()).doesNotContainKey(QueueDetails.ONLY_DELAYS);
    }

    @Test
    void aSharedDeadLetterQueueNeedsAConsumerOnceMessagesOfAnUnconsumedQueueExpireIntoIt() {
        for (long id : List.of(10L, 11L)) {
            group.queue(id, Map.of("x-message-ttl", 60_000, "x-dead-letter-exchange", "amq.direct"));
            group.bind("amq.fanout", id, "");
        }
        group.queue(12, Map.of());
        group.bind("amq.direct", 12, "");
        group.publish("amq.fanout", Harness.plain(1, 1));
        walk();
        group.drain(11, SettleCommand.Outcome.DISCARD);
        group.forward();
        assertThat(having("new_dead_letters")).containsExactly("q11");
        assertThat(having("unattended")).isEmpty();

        group.pass(61_000);
        group.forward();

        assertThat(having("unattended")).containsExactly("q12");
    }

    @Test
    void aDelayQueueOnTheSameTopicExchangeLeavesADeadLetterQueueExempt() {
        group.queue(10, Map.of("x-dead-letter-exchange", "amq.topic", "x-dead-letter-routing-key", "dead.work"));
        group.queue(
                11,
                Map.of(
                        "x-message-ttl",
                        1_000,
                        "x-dead-letter-exchange",
                        "amq.topic",
                        "x-dead-letter-routing-key",
                        "work"));
        group.queue(12, Map.of());
        group.bind("amq.fanout", 11, "");
        group.bind("amq.topic", 10, "work");
        group.bind("amq.topic", 12, "dead.#");
        group.publish("amq.fanout", Harness.plain(1, 1));
        group.pass(1_100);
        group.forward();

        group.drain(10, SettleCommand.Outcome.DISCARD);
        group.forward();

        assertThat(h.machine.queues().stats(GROUP, 12).ready()).isEqualTo(1);
        assertThat(having("unattended")).isEmpty();
    }
}
