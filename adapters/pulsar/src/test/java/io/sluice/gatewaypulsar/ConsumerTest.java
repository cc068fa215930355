package io.sluice.gatewaypulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.gatewaypulsar.WireClient.Received;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.queuegroups.api.CommandType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandGetLastMessageIdResponse;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.MessageIdData;
import org.apache.pulsar.common.api.proto.ServerError;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;
import org.junit.jupiter.api.Test;

class ConsumerTest {
    private final PulsarRig rig = new PulsarRig();
    private final WireClient client = rig.connect();

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    @Test
    void labelsOnlyTheRetryAndDeadLetterTopicsThatItCreatesForExpiry() {
        for (String suffix : List.of("-s-RETRY", "-s-DLQ", "-other")) {
            rig.connect()
                    .ask(WireClient.producer(each -> each.setTopic(PulsarRig.TOPIC + suffix)), Type.PRODUCER_SUCCESS);
            var queues = rig.node
                    .tenants
                    .tenant(AdapterRig.ACME)
                    .groups()
                    .get("pulsar")
                    .queues();
            assertThat(queues.get("t" + suffix).labels().containsKey(ClientDeclaration.RETRY_TOPIC))
                    .as(suffix)
                    .isEqualTo(!suffix.equals("-other"));
        }
    }

    @Test
    void sendsAsManyMessagesAsPermitsAndLetsOthersHaveTheRest() {
        rig.fill(100);
        client.withConsumer(SubType.Shared, 40);
        WireClient other = rig.connect().withConsumer(SubType.Shared, 100);
        rig.node.passEverywhere(1_000);

        assertThat(client.entries()).isEqualTo(range(0, 40));
        assertThat(other.entries()).containsExactlyInAnyOrderElementsOf(range(40, 100));
        assertThat(client.socket.unsentBytes()).isZero();
    }

    @Test
    void countsNegativeAcksAsFailuresButNoLostConnectionAndNoLostNode() {
        rig.fill(3);
        client.withConsumer(SubType.Shared, 10).all();
        client.redeliver(0, 1);
        assertThat(client.deliveries()).extracting(Received::entry).containsExactly(1L);
        client.socket.close();
        WireClient second = rig.connect().withConsumer(SubType.Shared, 10);
        assertThat(second.entries()).hasSize(3);
        rig.loseNode();
        second.socket.close();
        rig.node.passEverywhere(1_000);

        List<Received> last = rig.connect().withConsumer(SubType.Shared, 10).deliveries();

        assertThat(last)
                .extracting(
                        each -> each.entry() + ":" + each.command().getMessage().getRedeliveryCount())
                .containsExactlyInAnyOrder("0:0", "1:1", "2:0");
    }

    @Test
    void appliesAcksThatComeBeforeTheirMessagesButNotThoseOfAnotherLedger() {
        rig.fill(6);
        client.ask(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        client.ack(AckType.Cumulative, 1);
        client.ack(AckType.Individual, 3);
        BaseCommand foreign = client.ackOf(AckType.Cumulative, 5);
        foreign.getAck().getMessageIdAt(0).setLedgerId(rig.ledger() - 1);
        client.tell(foreign);
        client.flow(10);

        assertThat(client.entries()).containsExactly(2L, 4L, 5L);
        assertThat(rig.firstUnackedEntry()).isEqualTo(2);
    }

    @Test
    void usesANewEpochOnlyForMessagesThatFollowTheRelease() {
        rig.fill(200);
        client.withConsumer(SubType.Exclusive, 20).all();
        client.ack(AckType.Cumulative, 4);
        rig.node.shards.hold();
        client.flow(100);
        client.all();
        rig.node.shards.drop(CommandType.SETTLE, 1);
        client.redeliver(1);
        rig.node.release();
        rig.node.passEverywhere(3_000);

        List<Received> again = client.deliveries();

        assertThat(again)
                .isNotEmpty()
                .allMatch(each -> each.command().getMessage().getConsumerEpoch() == 1);
        assertThat(again).extracting(Received::entry).isEqualTo(range(5, 5 + again.size()));
    }

    @Test
    void leavesAMessageThatTheClientCannotParseOutOfCumulativeAcks() {
        rig.fill(3);
        client.withConsumer(SubType.Exclusive, 10).all();
        BaseCommand unreadable = client.ackOf(AckType.Individual, 1);
        unreadable.getAck().setValidationError(CommandAck.ValidationError.ChecksumMismatch);
        client.tell(unreadable);
        rig.node.passEverywhere(1_500);
        assertThat(client.deliveries())
                .extracting(
                        each -> each.entry() + ":" + each.command().getMessage().getRedeliveryCount())
                .containsExactly("1:1");

        client.ack(AckType.Cumulative, 2);
        client.ack(AckType.Cumulative, 2);

        assertThat(rig.firstUnackedEntry()).isEqualTo(1);
    }

    @Test
    void refusesACumulativeAckOfASharedSubscription() {
        rig.fill(2);
        client.withConsumer(SubType.Shared, 10).all();
        BaseCommand ack = client.ackOf(AckType.Cumulative, 1);
        ack.getAck().setRequestId(4);

        assertThat(client.ask(ack).getAckResponse().getError()).isEqualTo(ServerError.NotAllowedError);
        assertThat(rig.firstUnackedEntry()).isZero();
    }

    @Test
    void respondsToAnAckAndToACloseWhenTheAcksAreApplied() {
        rig.fill(2);
        client.withConsumer(SubType.Shared, 10).all();
        BaseCommand ack = client.ackOf(AckType.Individual, 0);
        ack.getAck().setRequestId(4);
        rig.node.shards.drop(CommandType.SETTLE, 1);
        client.tell(ack);
        assertThat(client.types()).isEmpty();
        rig.node.passEverywhere(3_000);
        assertThat(client.next(Type.ACK_RESPONSE).getAckResponse().hasError()).isFalse();

        rig.node.shards.drop(CommandType.SETTLE, 1);
        client.ack(AckType.Individual, 1);
        client.tell(WireClient.closeConsumer());
        assertThat(client.types()).isEmpty();
        rig.node.passEverywhere(3_000);
        assertThat(client.types()).containsExactly(Type.SUCCESS);
        assertThat(rig.firstUnackedEntry()).isEqualTo(2);
    }

    @Test
    void waitsForAnExclusiveConsumerOfAnotherConnectionBeforeItSaysBusy() {
        client.withConsumer(SubType.Exclusive, 1);
        assertThat(client.ask(WireClient.subscribe(SubType.Exclusive, 2, same -> {}))
                        .getError()
                        .getError())
                .isEqualTo(ServerError.ConsumerBusy);
        WireClient late = rig.connect();
        late.tell(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        rig.node.passEverywhere(14_000);
        assertThat(late.types()).isEmpty();
        rig.node.passEverywhere(2_000);
        assertThat(late.all().get(0).command().getError().getError()).isEqualTo(ServerError.ConsumerBusy);

        late.tell(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        rig.node.passEverywhere(10_000);
        client.socket.close();
        rig.node.passEverywhere(1_000);
        assertThat(late.all())
                .as("Java subscribes again with its epoch")
                .extracting(each -> each.command().getError().getError())
                .containsExactly(ServerError.ServiceNotReady);
        late.withConsumer(SubType.Exclusive, 1);
    }

    @Test
    void tellsFailoverConsumersWhichIsActive() {
        rig.fill(3);
        client.withConsumer(SubType.Failover, 10);
        WireClient standby = rig.connect().withConsumer(SubType.Failover, 10);
        assertThat(client.next().command().getActiveConsumerChange().isIsActive())
                .isTrue();
        assertThat(standby.next().command().getActiveConsumerChange().isIsActive())
                .isFalse();
        assertThat(standby.all()).isEmpty();

        client.ack(AckType.Cumulative, 0);
        client.socket.close();

        assertThat(standby.types()).containsExactlyInAnyOrder(Type.ACTIVE_CONSUMER_CHANGE, Type.MESSAGE, Type.MESSAGE);
    }

    private WireClient failoverAtLevel(int level) {
        WireClient consumer = rig.connect();
        consumer.ask(WireClient.subscribe(SubType.Failover, 1, each -> each.setPriorityLevel(level)), Type.SUCCESS);
        consumer.flow(10);
        return consumer;
    }

    @Test
    void aLowerPriorityLevelTakesOverFromAConsumerThatHasStoppedAcking() {
        rig.fill(3);
        WireClient backup = failoverAtLevel(1);
        backup.all();
        WireClient primary = failoverAtLevel(0);
        assertThat(backup.next().command().getActiveConsumerChange().isIsActive())
                .isFalse();
        backup.ack(AckType.Cumulative, 0);
        rig.node.passEverywhere(11_000);
        assertThat(primary.types()).containsExactly(Type.ACTIVE_CONSUMER_CHANGE);

        rig.node.passEverywhere(10_000);
        assertThat(backup.types()).contains(Type.CLOSE_CONSUMER);
        assertThat(primary.entries()).isEqualTo(range(1, 3));
    }

    @Test
    void aConsumerThatHasTimedOutIsNotMadeToSubscribeAgain() {
        rig.node.admin.redefine(PulsarRig.STREAM, Map.of("form", "stream", "ackTimeoutMs", 2_000L));
        rig.fill(3);
        WireClient hung = failoverAtLevel(0);
        WireClient backup = failoverAtLevel(1);
        rig.node.passEverywhere(3_000);
        assertThat(backup.types()).contains(Type.MESSAGE);
        backup.ack(AckType.Cumulative, 2);
        rig.node.passEverywhere(21_000);
        assertThat(hung.types()).doesNotContain(Type.CLOSE_CONSUMER);
    }

    @Test
    void aSubscribeThatWaitsForABusySubscriptionDelaysNoAckTimeout() {
        rig.node.admin.redefine(PulsarRig.STREAM, Map.of("form", "stream", "ackTimeoutMs", 2_000L));
        rig.fill(3);
        client.ask(WireClient.subscribe(SubType.Exclusive, 1, each -> each.setSubscription("busy")), Type.SUCCESS);
        WireClient hung = failoverAtLevel(0);
        WireClient backup = failoverAtLevel(1);
        hung.tell(WireClient.subscribe(SubType.Exclusive, 2, each -> each.setSubscription("busy")));
        rig.node.passEverywhere(3_000);
        assertThat(backup.types()).contains(Type.MESSAGE);
    }

    @Test
    void deliversEverythingAgainToAClientThatRepeatsItsSubscribe() {
        rig.fill(3);
        client.withConsumer(SubType.Exclusive, 10).all();

        assertThat(client.withConsumer(SubType.Exclusive, 10).entries()).isEqualTo(range(0, 3));
    }

    @Test
    void closesTheConsumerBeforeItRespondsToASeekAndAddsTheBatchIndex() {
        rig.fill(100);
        client.withConsumer(SubType.Exclusive, 10).all();

        client.tell(WireClient.seek(seek -> {
            MessageIdData id = seek.setMessageId().setLedgerId(rig.ledger()).setEntryId(10);
            id.addAckSet(0);
            id.addAckSet(0b1100);
        }));

        assertThat(client.types()).containsExactly(Type.CLOSE_CONSUMER, Type.SUCCESS);
        assertThat(client.withConsumer(SubType.Exclusive, 1).entries()).containsExactly(76L);
    }

    @Test
    void namesTheLastEntryAndTheAckedPosition() {
        client.ask(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        assertThat(client.lastMessageId().getLastMessageId().getEntryId()).isEqualTo(-1);
        rig.fill(5);
        client.flow(10);
        client.ack(AckType.Cumulative, 2);
        client.all();

        CommandGetLastMessageIdResponse response = client.lastMessageId();

        assertThat(response.getLastMessageId().getEntryId()).isEqualTo(4);
        assertThat(response.getConsumerMarkDeletePosition().getEntryId()).isEqualTo(2);
    }

    @Test
    void namesTheLastEntryWithoutADelivery() {
        rig.fill(5);
        client.ask(WireClient.subscribe(SubType.Exclusive, 1, same -> {}), Type.SUCCESS);

        assertThat(client.lastMessageId().getLastMessageId().getEntryId()).isEqualTo(4);
        assertThat(rig.node.tenants.gate(AdapterRig.ACME).delivered()).isZero();
    }

    @Test
    void givesAMessageOfAnotherProtocolAllRequiredMetadata() {
        byte[] body = "text ".repeat(100).getBytes(UTF_8);
        Message plain = Message.of(body).withKey("k").withHeader("h", "v");
        rig.node.publish(PulsarRig.STREAM, MessageWriter.toBuffer(PlainBodies.compressed(plain)));
        rig.node.publish(
                PulsarRig.STREAM,
                MessageWriter.toBuffer(plain.withOrigin(new OriginSection(OriginSection.PULSAR, new byte[] {10, 99}))));
        byte[] forged = WireClient.metadata(1)
                .setNumMessagesInBatch(9)
                .setCompression(CompressionType.ZLIB)
                .toByteArray();
        rig.node.publish(
                PulsarRig.STREAM,
                MessageWriter.toBuffer(plain.withOrigin(new OriginSection(OriginSection.PULSAR, forged))));

        assertThat(client.withConsumer(SubType.Shared, 10).deliveries())
                .hasSize(3)
                .allSatisfy(each -> {
                    assertThat(each.body()).isEqualTo(body);
                    assertThat(each.metadata().getPartitionKey()).isEqualTo("k");
                    assertThat(each.metadata().getPropertyAt(0).getValue()).isEqualTo("v");
                    assertThat(each.metadata().getPublishTime()).isPositive();
                    assertThat(each.metadata().hasNumMessagesInBatch()).isFalse();
                    assertThat(each.metadata().hasCompression()).isFalse();
                });
    }

    @Test
    void announcesALargerLimitToAClientThatWouldNotReadAStoredMessage() {
        rig.node.publish(PulsarRig.STREAM, MessageWriter.toBuffer(Message.of(new byte[9_900])));
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 10_000);
        rig.node.tenants.rules(AdapterRig.ACME);
        WireClient first = rig.connect("any", "acme:" + AdapterRig.KEY).withConsumer(SubType.Shared, 1);
        assertThat(first.deliveries()).isEmpty();
        assertThat(first.socket.isClosedByNode()).isTrue();
        first.socket.close();

        WireClient second = rig.socket();

        assertThat(second.logIn("any", "acme:" + AdapterRig.KEY).getConnected().getMaxMessageSize())
                .isGreaterThan(9_900);
        assertThat(second.withConsumer(SubType.Shared, 1).deliveries()).hasSize(1);
    }

    @Test
    void deletesASubscriptionOnlyForItsLastConsumer() {
        BaseCommand unsubscribe = WireClient.command(
                Type.UNSUBSCRIBE, all -> all.setUnsubscribe().setConsumerId(1).setRequestId(2));
        WireClient other = rig.connect().withConsumer(SubType.Shared, 1);
        client.withConsumer(SubType.Shared, 1).tell(unsubscribe);
        assertThat(client.next(Type.ERROR).getError().getError()).isEqualTo(ServerError.MetadataError);
        assertThat(client.types()).isEmpty();
        rig.node.passEverywhere(500);
        client.next(Type.CLOSE_CONSUMER);

        other.ask(unsubscribe, Type.SUCCESS);

        assertThat(rig.node.subscriptions(PulsarRig.STREAM)).isEmpty();
    }

    @Test
    void continuesWhenAClientReadsAgain() {
        WireClient writer = rig.connect().withProducer();
        IntStream.range(0, 20).forEach(number -> writer.send(WireClient.metadata(number), new byte[100_000]));
        client.ask(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        client.socket.read(false);
        client.flow(100);
        rig.node.passEverywhere(1_000);
        assertThat(client.socket.unsentBytes()).isLessThan(1_500_000);

        client.socket.read(true);
        rig.node.passEverywhere(1_000);

        assertThat(client.entries()).endsWith(19L);
    }

    @Test
    void fillsThePermitsOfAConsumerAfterWhichManyOthersHaveSubscribed() {
        PulsarRig wide = new PulsarRig(new AdapterRig(TestSettings.withConsumers(40)));
        WireClient busy = wide.connect().withProducer();
        IntStream.range(0, 20).forEach(number -> busy.send(WireClient.metadata(number), new byte[10_000]));
        busy.all();
        for (long id = 1; id <= 40; id++) {
            String name = "s" + id;
            busy.ask(WireClient.subscribe(SubType.Exclusive, id, each -> each.setSubscription(name)), Type.SUCCESS);
        }

        busy.flow(100);
        wide.node.passEverywhere(3_000);

        assertThat(busy.entries()).isEqualTo(range(0, 20));
    }

    @Test
    void letsAGoConsumerTryAgainWhileItsOwnHalfOpenConnectionIsBusy() {
        client.withConsumer(SubType.Exclusive, 1);
        WireClient go = rig.connect("Pulsar-Go-v0.21.0", "acme:" + AdapterRig.KEY);
        go.tell(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        rig.node.passEverywhere(16_000);

        assertThat(go.all().get(0).command().getError().getError()).isEqualTo(ServerError.ServiceNotReady);
    }

    @Test
    void givesGoAnEmptyBodyAsABatchOfOne() {
        rig.node.publish(PulsarRig.STREAM, MessageWriter.toBuffer(Message.of("").withKey("k")));

        Received got = rig.connect("Pulsar-Go-v0.21.0", "acme:" + AdapterRig.KEY)
                .withConsumer(SubType.Shared, 1)
                .next();

        SingleMessageMetadata own = new SingleMessageMetadata();
        own.parseFrom(Arrays.copyOfRange(got.body(), Integer.BYTES, got.body().length));
        assertThat(got.metadata().hasNumMessagesInBatch()).isTrue();
        assertThat(own.getPartitionKey() + own.getPayloadSize()).isEqualTo("k0");
    }

    @Test
    void redeliversEverythingWhileTheQuotaOfUnackedMessagesIsFull() {
        rig.node.tenants.gate(AdapterRig.ACME).maxUnacked = 50;
        client.withConsumer(SubType.Exclusive, 40);
        WireClient other = rig.connect();
        other.ask(WireClient.subscribe(SubType.Exclusive, 1, each -> each.setSubscription("other")));
        other.flow(40);
        rig.fill(100);
        rig.node.passEverywhere(100);
        client.all();
        other.all();

        for (WireClient each : List.of(client, other)) {
            each.redeliver(1);
            each.flow(40);
        }
        rig.node.passEverywhere(3_000);

        assertThat(client.entries().size() + other.entries().size()).isGreaterThanOrEqualTo(40);
    }

    @Test
    void movesAFailoverSubscriptionBeforeTheStandbyTakesOver() {
        rig.fill(10);
        client.withConsumer(SubType.Failover, 100).ack(AckType.Cumulative, 7);
        WireClient standby = rig.connect().withConsumer(SubType.Failover, 100);

        client.tell(WireClient.seek(
                seek -> seek.setMessageId().setLedgerId(rig.ledger()).setEntryId(2)));
        rig.node.passEverywhere(200);

        assertThat(standby.entries()).isEqualTo(range(2, 10));
    }

    @Test
    void leavesNoConsumerBehindIfOnlyTheRetransmissionOfASubscribeIsAccepted() {
        client.withConsumer(SubType.Exclusive, 1);
        WireClient late = rig.connect("any", "acme:" + AdapterRig.KEY);
        rig.node.shards.hold();
        late.tell(WireClient.subscribe(SubType.Exclusive, 1, same -> {}));
        client.socket.close();
        rig.node.passEverywhere(3_000);
        rig.node.release();
        rig.node.passEverywhere(1_000);

        assertThat(late.types()).startsWith(Type.SUCCESS);
    }
}
