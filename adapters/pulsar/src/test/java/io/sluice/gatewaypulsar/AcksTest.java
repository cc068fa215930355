package io.sluice.gatewaypulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.command.SeekCommand;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Acks of messages that the consumer does not have. */
class AcksTest {
    private static final String ACKED = "acked";

    private PulsarRig rig = new PulsarRig();

    /** Returns {@link #ACKED}, or the text of the error. */
    private static String receipt(WireClient client, BaseCommand ack) {
        ack.getAck().setRequestId(4);
        client.all();
        client.tell(ack);
        List<String> responses = client.all().stream()
                .filter(each -> each.command().getType() == Type.ACK_RESPONSE)
                .map(each -> each.command().getAckResponse())
                .map(response -> response.hasError() ? response.getMessage() : ACKED)
                .toList();
        assertThat(responses).hasSize(1);
        return responses.getFirst();
    }

    private static String ack(WireClient client, long... entries) {
        return receipt(client, client.ackOf(AckType.Individual, entries));
    }

    private WireClient idle(SubType type) {
        WireClient client = rig.connect();
        client.ask(WireClient.subscribe(type, 1, same -> {}), Type.SUCCESS);
        return client;
    }

    /** Closes the consumers, and returns what their successor gets. */
    private List<Long> left(SubType type, WireClient... consumers) {
        List.of(consumers).forEach(each -> each.socket.close());
        return rig.connect().withConsumer(type, 10_000).entries();
    }

    @ParameterizedTest
    @EnumSource(names = {"Shared", "Key_Shared", "Failover"})
    void acksMessagesOfAnotherConsumerAndUnreadOnes(SubType type) {
        rig.fill(20);
        WireClient holder = rig.connect().withConsumer(type, 4);
        WireClient other = idle(type);

        assertThat(ack(other, 1, 2, 15)).isEqualTo(ACKED);
        other.ack(AckType.Individual, 17);
        assertThat(ack(holder, 2, 3)).isEqualTo(ACKED);

        assertThat(left(type, other, holder)).hasSize(15).doesNotContain(1L, 2L, 3L, 15L, 17L);
    }

    @Test
    void aStandbyAcksCumulatively() {
        rig.fill(20);
        WireClient active = rig.connect().withConsumer(SubType.Failover, 4);
        WireClient standby = idle(SubType.Failover);

        assertThat(receipt(standby, standby.ackOf(AckType.Cumulative, 17))).isEqualTo(ACKED);

        active.all();
        active.flow(10);
        assertThat(active.entries()).containsExactly(18L, 19L);
    }

    @Test
    void aConsumerWhoseMessagesOthersAckNeverFillsTheQuotaOfUnackedMessages() {
        rig.node.tenants.gate(AdapterRig.ACME).maxUnacked = 50;
        rig.fill(200);
        WireClient other = idle(SubType.Shared);
        WireClient receiver = idle(SubType.Shared);

        for (long first = 0; first < 200; first += 20) {
            receiver.flow(20);
            rig.node.passEverywhere(100);
            long[] entries = LongStream.range(first, first + 20).toArray();
            assertThat(receiver.entries())
                    .isEqualTo(LongStream.of(entries).boxed().toList());
            other.ack(AckType.Individual, entries);
        }

        assertThat(rig.firstUnackedEntry()).isEqualTo(200);
    }

    @Test
    void sendsNoMessageThatWasAckedWhileItWaitedForPermits() {
        rig.fill(50);
        WireClient holder = rig.connect().withConsumer(SubType.Shared, 40);
        assertThat(holder.entries()).hasSize(40);
        assertThat(rig.node.subscriptions(PulsarRig.STREAM).getFirst().unacked())
                .isGreaterThan(42);

        assertThat(ack(idle(SubType.Shared), 40, 42)).isEqualTo(ACKED);
        holder.flow(3);

        assertThat(holder.entries()).containsExactly(41L, 43L, 44L);
    }

    @Test
    void acksAMessageThatAnAckTimeoutHasTakenFromTheConsumer() {
        rig.node.admin.redefine(PulsarRig.STREAM, Map.of("form", "stream", "ackTimeoutMs", 2_000L));
        rig.fill(1);
        WireClient slow = rig.connect().withConsumer(SubType.Shared, 1);
        rig.node.passEverywhere(3_000);

        assertThat(ack(slow, 0)).isEqualTo(ACKED);

        assertThat(rig.firstUnackedEntry()).isEqualTo(1);
    }

    @Test
    void respondsAndClosesOnlyWhenALostAckByOffsetIsRepeated() {
        rig.fill(2);
        WireClient client = idle(SubType.Exclusive);
        BaseCommand ack = client.ackOf(AckType.Individual, 1);
        ack.getAck().setRequestId(4);
        rig.node.shards.drop(CommandType.ACK_OFFSETS, 1);

        client.tell(ack);
        client.tell(WireClient.closeConsumer());
        assertThat(client.types()).isEmpty();
        rig.node.passEverywhere(5_000);

        assertThat(client.types()).containsExactlyInAnyOrder(Type.ACK_RESPONSE, Type.SUCCESS);
        assertThat(left(SubType.Exclusive, client)).containsExactly(0L);
    }

    @Test
    void aCumulativeAckByOffsetLeavesOutWhatTheClientCouldNotParse() {
        rig.fill(20);
        WireClient client = rig.connect().withConsumer(SubType.Exclusive, 3);
        BaseCommand unreadable = client.ackOf(AckType.Individual, 1);
        unreadable.getAck().setValidationError(CommandAck.ValidationError.ChecksumMismatch);
        client.tell(unreadable);

        assertThat(receipt(client, client.ackOf(AckType.Cumulative, 18))).isEqualTo(ACKED);

        rig.node.passEverywhere(1_500);
        assertThat(left(SubType.Exclusive, client)).containsExactly(1L, 19L);
    }

    private String ackInBatch(WireClient client, AckType type, long entry, Consumer<MessageIdData> place) {
        BaseCommand ack = client.ackOf(type, entry);
        place.accept(ack.getAck().getMessageIdAt(0));
        return receipt(client, ack);
    }

    @Test
    void acksTheMessageThatAProducersIdNamesWithinItsBatch() {
        rig.fill(12);
        WireClient client = idle(SubType.Exclusive);

        assertThat(List.of(
                        ackInBatch(client, AckType.Cumulative, 0, id -> id.addAckSet(0b1100)),
                        ackInBatch(client, AckType.Individual, 0, id -> id.setBatchIndex(3)),
                        ackInBatch(client, AckType.Individual, 4, id -> id.addAckSet(0b1101)),
                        ackInBatch(client, AckType.Individual, 4, id -> id.addAckSet(0b0111)),
                        ackInBatch(
                                client,
                                AckType.Individual,
                                8,
                                id -> id.setBatchSize(4).addAckSet(0b0010))))
                .containsOnly(ACKED);
        assertThat(ackInBatch(client, AckType.Individual, 0, id -> id.setBatchSize(Integer.MAX_VALUE)))
                .contains("ack fewer");

        assertThat(left(SubType.Exclusive, client)).containsExactly(2L, 4L, 6L, 9L);
    }

    @Test
    void anAckWithoutEffectGetsAnErrorOrAnEventAndAcksNoOtherMessage() {
        rig.fill(3);
        WireClient client = rig.connect().withConsumer(SubType.Exclusive, 2);

        assertThat(ack(client, 1, 3)).contains("no message has this id yet");
        assertThat(receipt(client, client.ackOf(AckType.Cumulative, 3))).contains("no message has this id yet");
        assertThat(ack(client, Long.MAX_VALUE)).contains("no message can have this id");
        assertThat(ack(client, -1)).contains("names no message");
        assertThat(receipt(client, client.ackOf(AckType.Cumulative, -5))).contains("ack it individually");
        assertThat(ackInBatch(client, AckType.Individual, 0, id -> id.setLedgerId(rig.ledger() - 1)))
                .contains("deleted");
        assertThat(rig.node.refusals()).isEmpty();
        client.ack(AckType.Individual, 3);
        rig.node.shards.flagOverLimit(CommandType.ACK_OFFSETS);
        assertThat(ack(client, -5)).contains("memory is full");
        rig.fill(1);

        assertThat(rig.node.refusals()).singleElement().asString().contains("pulsar/t", "no message has this id");
        assertThat(left(SubType.Exclusive, client)).containsExactly(0L, 2L, 3L);
    }

    private long sendDelayed(WireClient producer, int sequence) {
        byte[] body = {(byte) ('a' + sequence)};
        producer.send(WireClient.metadata(sequence).setDeliverAtTime(AdapterRig.NOW_MS + 5_000), body);
        return producer.next(Type.SEND_RECEIPT).getSendReceipt().getMessageId().getEntryId();
    }

    @Test
    void aDelayedMessageIsAckedByItsOwnIdBeforeOrAfterItIsDue() {
        WireClient client = idle(SubType.Shared);
        WireClient producer = rig.connect().withProducer();
        List<Long> entries = List.of(sendDelayed(producer, 0), sendDelayed(producer, 1), sendDelayed(producer, 2));
        assertThat(entries).doesNotHaveDuplicates();

        assertThat(ack(client, entries.get(0))).isEqualTo(ACKED);
        rig.node.passEverywhere(6_000);
        rig.node.forwardDue();
        assertThat(rig.stored()).containsExactly("a", "b", "c");
        assertThat(ack(client, entries.get(2))).isEqualTo(ACKED);

        client.flow(10);
        assertThat(client.deliveries()).extracting(WireClient.Received::text).containsExactly("b");
    }

    @Test
    void aSeekToTheIdOfADelayedMessageOfAnyFormatGoesToTheEarliestMessage() {
        rig.fill(1);
        for (long entry : List.of(sendDelayed(rig.connect().withProducer(), 0), -1L)) {
            WireClient client = rig.connect().withConsumer(SubType.Exclusive, 1);
            client.ack(AckType.Individual, 0);
            client.tell(WireClient.seek(
                    seek -> seek.setMessageId().setLedgerId(rig.ledger()).setEntryId(entry)));
            assertThat(client.types()).endsWith(Type.SUCCESS);
            assertThat(client.withConsumer(SubType.Exclusive, 1).entries()).containsExactly(0L);
            client.socket.close();
        }
    }

    @Test
    void inFormat6OnlyTheHolderCanAckAndOthersAreToldSo() {
        rig = new PulsarRig(new AdapterRig(false, 6));
        rig.fill(2);
        WireClient holder = rig.connect().withConsumer(SubType.Shared, 2);

        assertThat(ack(idle(SubType.Shared), 0)).contains("finish the upgrade");
        assertThat(ack(holder, 0)).isEqualTo(ACKED);
        assertThat(sendDelayed(rig.connect().withProducer(), 0)).isEqualTo(-1);
    }

    @Test
    void aReplayThatTheJavaClientWouldDropLeavesAnEvent() {
        rig.fill(3);
        WireClient running = rig.connect().withConsumer(SubType.Exclusive, 10);
        running.ack(AckType.Cumulative, 2);
        assertThat(rig.node.refusals()).isEmpty();

        long groupId =
                rig.node.tenants.tenant(AdapterRig.ACME).groups().get("pulsar").groupId();
        SeekCommand seek = new SeekCommand(rig.ledger(), PulsarRig.SUBSCRIPTION, StartPosition.EARLIEST);
        rig.node.shards.submit(seek.forGroup(AdapterRig.ACME, groupId));
        rig.node.passEverywhere(100);
        assertThat(rig.node.refusals()).singleElement().asString().contains("restart that consumer");
    }
}
