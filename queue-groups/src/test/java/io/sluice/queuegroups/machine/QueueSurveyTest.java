package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A survey foretells what the change then drops. The queue has six messages that are an hour old, and four new ones.
 */
class QueueSurveyTest {
    private static final long QUEUE = 10;

    private final RoutedGroup group = new RoutedGroup().raised();

    private QueueOptions fill(GroupForm form) {
        QueueOptions options = QueueOptions.DEFAULT
                .with(QueueOption.FORM, form)
                .with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST)
                .with(QueueOption.DEFAULT_SUBSCRIPTION, "all");
        group.shards.queue(GROUP, QUEUE, options);
        group.bind("amq.fanout", QUEUE, "");
        group.publish("amq.fanout", Harness.plain(0, 6));
        group.pass(3_600_000);
        group.publish("amq.fanout", Harness.plain(6, 4));
        return options;
    }

    private void assertDrops(long count, List<QueueSurvey.Proposed> queues, byte[] policy, Runnable change) {
        QueueSurvey.Surveyed row = group.home()
                .machine
                .groups()
                .survey(new QueueSurvey.Query(GROUP, 0, queues, ByteBuffer.wrap(policy), 0), group.home().nowMs)
                .queues()
                .get(0);
        change.run();
        group.pass(QueueSurvey.SOON_MS);

        assertThat(Math.max(row.excess().overflowing(), row.excess().expiring()))
                .isEqualTo(count);
        assertThat(group.home().stats(QUEUE).ready()).isEqualTo(row.messages() - count);
    }

    @ParameterizedTest
    @CsvSource({
        "WORK,ttlMs,60000,6",
        "WORK,ttlMs,3600,10",
        "WORK,ttlMs,7200000,0",
        "WORK,maxMessages,3,7",
        "WORK,maxMessages,10,0",
        "WORK,maxBytes,1,10",
        "TOPIC,ttlMs,60000,6",
        "TOPIC,maxMessages,9,1",
        "STREAM,maxAgeMs,60000,6",
        "STREAM,maxMessages,1,9"
    })
    void ofAnOption(GroupForm form, String option, long value, long dropped) {
        QueueOptions next = fill(form).with(Map.of(option, value));

        assertDrops(
                dropped,
                List.of(QueueSurvey.Proposed.of(QUEUE, next)),
                new byte[0],
                () -> group.shards.queue(GROUP, QUEUE, next));
    }

    @Test
    void ofAPolicyThatAStrongerOneHidesUntilItIsDeleted() {
        fill(GroupForm.WORK);
        group.change(new RoutingChange.PutPolicy(PolicySpec.of("long", "^q", "all", 9, Map.of("max-length", 50))));
        RoutingChange put =
                new RoutingChange.PutPolicy(PolicySpec.of("short", "^q", "all", 0, Map.of("max-length", 2)));
        RoutingChange delete = new RoutingChange.DeletePolicy("long");

        assertDrops(0, List.of(), put.toBytes(), () -> group.change(put));
        assertDrops(8, List.of(), delete.toBytes(), () -> group.change(delete));
    }

    private long overflowing(long queueId, QueueOptions next) {
        List<QueueSurvey.Proposed> queues = List.of(QueueSurvey.Proposed.of(queueId, next));
        return group.home()
                .machine
                .groups()
                .survey(new QueueSurvey.Query(GROUP, 0, queues, ByteBuffer.allocate(0), 0), group.home().nowMs)
                .queues()
                .get(0)
                .excess()
                .overflowing();
    }

    @Test
    void ofAnOverflowIntoADeadLetterQueueThatDrops() {
        QueueOptions source = fill(GroupForm.WORK)
                .with(Map.of("overflow", "dead-letter", "deadLetterQueue", "q11", "maxMessages", 3));
        group.shards.queue(GROUP, 11, Harness.options(2, OverflowPolicy.DROP_OLDEST, 20));

        assertThat(overflowing(QUEUE, source)).isEqualTo(5);
        group.shards.apply(new DefineQueueCommand(1_000, QUEUE, 11, "q10", source).forGroup(Harness.TENANT, GROUP));
        group.pass(QueueSurvey.SOON_MS);

        assertThat(group.home().stats(QUEUE).ready() + group.home().stats(11).ready())
                .isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"WORK,0,10", "TOPIC,0,10", "STREAM,0,10", "STREAM,8,10", "STREAM,2,6"})
    void countsEachUnackedMessageOfAStreamOnceAlsoIfItIsNotRetained(GroupForm before, long retention, long count) {
        QueueOptions stream =
                fill(before).with(Map.of("form", "stream", "maxMessages", retention, "maxBytes", 1 << 20));
        assertThat(group.home().ids(group.shards.apply(group.home().subscribe(77, QUEUE, 4))))
                .hasSize(4);
        group.shards.queue(GROUP, QUEUE, stream);
        group.pass(1_000);
        var all = new QueueSurvey.Query(GROUP, 0, List.of(), ByteBuffer.allocate(0), 0);

        assertThat(group.home().machine.groups().survey(all, 0).queues())
                .filteredOn(row -> row.queueId() == QUEUE)
                .extracting(QueueSurvey.Surveyed::messages)
                .containsExactly(count);
    }

    @Test
    void aKeptQueueAnswersOnlyToItsId() {
        fill(GroupForm.WORK);
        long bytes = group.home().stats(QUEUE).bytes();
        group.shards.keep(GROUP, QUEUE);
        ByteBuffer none = ByteBuffer.allocate(0);
        var byId = new QueueSurvey.Query(GROUP, 0, List.of(QueueSurvey.Proposed.unchanged(QUEUE)), none, 0);

        assertThat(group.home().machine.groups().survey(byId, 0).queues())
                .extracting(QueueSurvey.Surveyed::bytes)
                .containsExactly(bytes);
        assertThat(group.home()
                        .machine
                        .groups()
                        .survey(new QueueSurvey.Query(GROUP, 0, List.of(), none, 0), 0)
                        .queues())
                .extracting(QueueSurvey.Surveyed::queueId)
                .doesNotContain(QUEUE);
    }
}
