package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent.Confirmed;
import io.sluice.queuegroups.api.ShardEvent.ProducerOpened;
import io.sluice.queuegroups.api.ShardEvent.ReceiptsSettled;
import io.sluice.queuegroups.api.ShardEvent.Received;
import io.sluice.queuegroups.api.ShardEvent.Rejected;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import io.sluice.queuegroups.api.command.PublishCommand.Section;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.machine.Harness.Sent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Take, work, publish: one command acks the messages that were taken and stores what came of them. */
class PublishAndAckTest {
    private static final long OTHER_GROUP = 2;
    private static final long FOREIGN_GROUP = 3;
    private static final long IN = 10;
    private static final long OUT = 11;
    private static final long SMALL = 12;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private final int epoch = h.openProducer(50);
    private long receives;

    PublishAndAckTest() {
        h.queue(IN, QueueOptions.DEFAULT);
        h.queue(OUT, QueueOptions.DEFAULT);
        h.queue(SMALL, Harness.options(1, OverflowPolicy.REJECT, 5));
        clients.send(IN, plain(1, 3));
    }

    private List<Sent> receive(long tenantId, long groupId, int count) {
        long number = ++receives;
        var request = new ReceiveCommand.Request(number, IN, "", count, 1 << 20, 0, 1_000);
        return h.apply(new ReceiveCommand(List.of(request)).from(tenantId, groupId, ORIGIN, number));
    }

    private static Ack ack(long groupId, long tag) {
        return new Ack(groupId, IN, 0, tag, 0);
    }

    /** A message for each queue. */
    private ShardCommand publish(long sequence, List<Long> queues, Ack... acks) {
        List<Section> sections = new ArrayList<>();
        List<Messages.Spec> all = new ArrayList<>();
        for (long queueId : queues) {
            Messages.Spec message = new Messages.Spec(100 + sequence + all.size());
            sections.add(new Section(queueId, 1, message.sizeBytes(), message.flags()));
            all.add(message);
        }
        ByteBuffer messages = Messages.encode(all);
        return new PublishCommand(epoch, sequence, true, sections, Arrays.asList(acks), messages)
                .from(TENANT, GROUP, ORIGIN, 50);
    }

    private static ErrorCode refusal(List<Sent> sent) {
        assertThat(sent).hasSize(1);
        return only(sent, Rejected.class).get(0).code();
    }

    @Test
    void storesTheResultsAndAcksWhatTheyCameFrom() {
        receive(TENANT, GROUP, 2);
        List<Sent> sent = h.apply(publish(1, List.of(OUT, SMALL), ack(GROUP, 1), ack(GROUP, 2)));
        assertThat(only(sent, Confirmed.class)).containsExactly(new Confirmed(50, 1, 2));
        assertThat(only(sent, ReceiptsSettled.class).get(0).acked()).isEqualTo(2);
        assertThat(h.stats(IN).unacked()).isZero();
        assertThat(h.stats(OUT).ready() + h.stats(SMALL).ready()).isEqualTo(2);
    }

    @Test
    void repeatedItChangesNothing() {
        receive(TENANT, GROUP, 1);
        ShardCommand publish = publish(1, List.of(OUT), ack(GROUP, 1));
        h.apply(publish);
        h.restart();
        assertThat(h.apply(publish)).extracting(Sent::effect).containsExactly(new Confirmed(50, 1, 1));
        assertThat(h.stats(OUT).ready()).isEqualTo(1);
    }

    @Test
    void storesNothingWhereOneMessageIsNoLongerTheClients() {
        receive(TENANT, GROUP, 1);
        h.tick(1_000);
        receive(TENANT, GROUP, 2);
        assertThat(refusal(h.apply(publish(1, List.of(OUT), ack(GROUP, 2), ack(GROUP, 1)))))
                .isEqualTo(ErrorCode.CONFLICT);
        assertThat(refusal(h.apply(publish(2, List.of(OUT), ack(GROUP, 99))))).isEqualTo(ErrorCode.CONFLICT);
        assertThat(h.stats(OUT).ready()).isZero();
        assertThat(h.stats(IN).unacked()).isEqualTo(2);
    }

    @Test
    void acksNothingWhereAQueueHasNoRoom() {
        receive(TENANT, GROUP, 1);
        clients.send(SMALL, plain(50, 1));
        assertThat(refusal(h.apply(publish(1, List.of(OUT, SMALL), ack(GROUP, 1)))))
                .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        assertThat(refusal(h.apply(publish(3, List.of(OUT, 99L), ack(GROUP, 1)))))
                .isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(h.stats(IN).unacked()).isEqualTo(1);
        assertThat(h.stats(OUT).ready()).isZero();
        assertThat(only(h.apply(publish(5, List.of(OUT), ack(GROUP, 1))), Confirmed.class))
                .hasSize(1);
    }

    @Test
    void takesWorkThatWasLateWhileNobodyElseHasTheMessage() {
        List<Sent> given = receive(TENANT, GROUP, 1);
        long position = only(given, Received.class).get(0).parts().get(0).firstPosition();
        h.tick(1_000);
        h.apply(publish(1, List.of(OUT), new Ack(GROUP, IN, 0, 1, position)));
        assertThat(h.stats(OUT).ready()).isEqualTo(1);
        assertThat(h.stats(IN).ready()).isEqualTo(2);
    }

    /** Else the message would have its results, and be a dead letter that has them again once it is sent back. */
    @Test
    void storesNothingWhereItsOwnMessagesDisplaceTheOneToAck() {
        h.queue(IN, Harness.options(3, OverflowPolicy.DEAD_LETTER, 5), OUT);
        List<Sent> given = receive(TENANT, GROUP, 1);
        long position = only(given, Received.class).get(0).parts().get(0).firstPosition();
        h.tick(1_000);
        assertThat(refusal(h.apply(publish(1, List.of(IN), new Ack(GROUP, IN, 0, 1, position)))))
                .isEqualTo(ErrorCode.CONFLICT);
        assertThat(h.stats(IN).ready()).isEqualTo(2);
        assertThat(h.stats(OUT).ready()).isEqualTo(1);
    }

    @Test
    void acksMessagesOfOtherGroupsOfItsTenantOnly() {
        for (long group : new long[] {OTHER_GROUP, FOREIGN_GROUP}) {
            long tenant = group == OTHER_GROUP ? TENANT : TENANT + 1;
            var define = new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "acme", "g" + group);
            var queue = new DefineQueueCommand(h.nextControlIndex(), IN, 0, "in", QueueOptions.DEFAULT);
            h.apply(define.forGroup(tenant, group), queue.forGroup(tenant, group));
            List<Sent> opened = h.apply(new OpenProducerCommand("p", "key").from(tenant, group, ORIGIN, 60));
            int other = only(opened, ProducerOpened.class).get(0).epoch();
            Messages.Spec message = new Messages.Spec(70 + group);
            List<Section> sections = List.of(new Section(IN, 1, message.sizeBytes(), message.flags()));
            h.apply(new PublishCommand(other, 1, false, sections, Messages.encode(List.of(message)))
                    .from(tenant, group, ORIGIN, 60));
            assertThat(only(receive(tenant, group, 1), Effect.Deliver.class)).hasSize(1);
        }
        assertThat(refusal(h.apply(publish(1, List.of(OUT), ack(FOREIGN_GROUP, 1)))))
                .isEqualTo(ErrorCode.CONFLICT);
        h.apply(new HoldGroupCommand(1, HoldGroupCommand.Step.HOLD).forGroup(TENANT, OTHER_GROUP));
        assertThat(refusal(h.apply(publish(2, List.of(OUT), ack(OTHER_GROUP, 1)))))
                .as("while that group moves")
                .isEqualTo(ErrorCode.UNAVAILABLE);
        h.apply(new HoldGroupCommand(1, HoldGroupCommand.Step.LIFT).forGroup(TENANT, OTHER_GROUP));
        h.apply(publish(2, List.of(OUT), ack(OTHER_GROUP, 1)));
        assertThat(h.stats(OUT).ready()).isEqualTo(1);
        assertThat(h.machine.queues().stats(OTHER_GROUP, IN).unacked()).isZero();
        assertThat(h.machine.queues().stats(FOREIGN_GROUP, IN).unacked()).isEqualTo(1);
    }
}
