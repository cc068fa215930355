package io.sluice.gatewaypulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaypulsar.WireClient.Received;
import io.sluice.gatewaypulsar.wire.Command;
import io.sluice.gatewaypulsar.wire.SentBatch;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandError;
import org.apache.pulsar.common.api.proto.CommandSendError;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.Schema;
import org.apache.pulsar.common.api.proto.ServerError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerTest {
    /** The entry of a delayed message is at most this. */
    private static final long DELAYED = -2;

    private final PulsarRig rig = new PulsarRig();
    private final WireClient client = rig.connect().withProducer();

    private WireClient goClient() {
        return rig.connect("Pulsar Go v0.18", "acme:" + AdapterRig.KEY).withProducer();
    }

    @Test
    void respondsInOrderWithBothSequencesAndTheFirstEntryOfEachBatch() {
        rig.node.shards.hold();
        client.send(0, "a", "b");
        client.send(WireClient.metadata(2).setDeliverAtTime(AdapterRig.NOW_MS + 60_000), new byte[1]);
        client.send(3, "c", "d", "e");
        rig.node.release();

        assertThat(client.all())
                .extracting(each -> each.command().getSendReceipt())
                .extracting(receipt -> List.of(
                        receipt.getSequenceId(),
                        receipt.getHighestSequenceId(),
                        Math.max(DELAYED, receipt.getMessageId().getEntryId())))
                .containsExactly(List.of(0L, 1L, 0L), List.of(2L, 2L, DELAYED), List.of(3L, 5L, 2L));
        assertThat(rig.stored()).containsExactly("a", "b", "c", "d", "e");
        assertThat(rig.node.deferred(PulsarRig.STREAM).scheduled()).isEqualTo(1);
    }

    @Test
    void storesASendOnceThroughAnElection() {
        client.send(0, "a");
        rig.node.shards.lose(CommandType.PUBLISH, 3);
        client.send(1, "b");
        client.send(2, "c");
        rig.node.passEverywhere(5_000);

        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT, Type.SEND_RECEIPT, Type.SEND_RECEIPT);
        assertThat(rig.stored()).containsExactly("a", "b", "c");
    }

    @Test
    void slowsAProducerToItsRateAndKeepsPingingIt() {
        PulsarRig limited = new PulsarRig(new AdapterRig(true));
        limited.node.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(10, 10));
        limited.node.tenants.rules(AdapterRig.ACME);
        WireClient writer = limited.connect().withProducer();
        IntStream.range(0, 300).forEach(number -> writer.send(number, Integer.toString(number)));

        limited.node.passEverywhere(15_000);
        List<Type> early = new ArrayList<>();
        while (writer.socket.in.isReadable()) {
            early.add(writer.next().command().getType());
        }
        limited.node.passEverywhere(20_000);

        assertThat(early).containsOnly(Type.SEND_RECEIPT, Type.PING).hasSizeBetween(100, 220);
        assertThat(limited.stored())
                .isEqualTo(IntStream.range(0, 300).mapToObj(Integer::toString).toList());
    }

    @Test
    void joinsNoMoreSendsThanALimitRuleAdmits() {
        PulsarRig limited = new PulsarRig(new AdapterRig(true));
        limited.node.tenants.rules(
                AdapterRig.ACME,
                new ScopedLimit("queue:" + PulsarRig.STREAM, "publish.messagesPerSecond", 10, 10, false));
        WireClient writer = limited.connect().withProducer();
        IntStream.range(0, 200).forEach(number -> writer.send(number, Integer.toString(number)));

        limited.node.passEverywhere(5_000);
        assertThat(writer.types()).containsOnly(Type.SEND_RECEIPT).hasSizeBetween(40, 70);

        limited.node.passEverywhere(20_000);
        assertThat(limited.stored())
                .isEqualTo(IntStream.range(0, 200).mapToObj(Integer::toString).toList());
    }

    @Test
    void chargesARefusedBatchUntilItsNextAttempt() {
        rig.node.shards.drop(CommandType.PUBLISH, 1);
        client.send(0, "x".repeat(100_000));
        ShardCommand sent = rig.node.shards.last(CommandType.PUBLISH);
        rig.node.shards.tell(
                sent.origin(),
                new ShardEvent.Failed(sent.sender(), sent.type(), ErrorCode.NOT_FOUND, "no such producer"));
        rig.node.time.run();
        assertThat(client.types()).isEmpty();
        assertThat(client.socket.receivedBytes()).isBetween(100_000L, 110_000L);

        rig.node.passEverywhere(5_000);

        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT);
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void failsOnlyOneBatchOfJavaByItsHighestSequence() {
        client.send(WireClient.metadata(0).setNumMessagesInBatch(2).setTxnidLeastBits(1), WireClient.batch("a", "b"));
        client.send(2, "c");

        CommandSendError error = client.next(Type.SEND_ERROR).getSendError();
        assertThat(error.getSequenceId()).isEqualTo(1);
        assertThat(error.getError()).isEqualTo(ServerError.NotAllowedError);
        assertThat(error.getMessage()).contains("turn enableTransaction off");
        assertThat(rig.stored()).containsExactly("c");
    }

    @Test
    void failsThePendingSendsOfOtherClientsWhenTheyReopenTheirProducer() {
        WireClient go = goClient();
        go.send(0, "a");
        go.send(WireClient.metadata(1).setNumChunksFromMsg(2), new byte[1]);
        go.send(2, "c");

        assertThat(go.types()).containsExactly(Type.SEND_RECEIPT, Type.CLOSE_PRODUCER);
        CommandError error = go.ask(WireClient.producer(same -> {})).getError();
        assertThat(error.getError()).isEqualTo(ServerError.ProducerBlockedQuotaExceededException);
        assertThat(error.getMessage()).contains("turn chunking off");
        go.withProducer().send(3, "d");
        assertThat(rig.stored()).containsExactly("a", "d");
    }

    @Test
    void storesNoLaterSendAfterFullStorageHasRefusedOne() {
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;
        byte[] large = new byte[400_000];
        client.socket.send(Unpooled.wrappedBuffer(
                WireClient.sendFrame(WireClient.metadata(0), large),
                WireClient.sendFrame(WireClient.metadata(1), large)));
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = false;
        client.send(2, "c");
        rig.node.passEverywhere(1_000);

        assertThat(client.types()).containsExactly(Type.CLOSE_PRODUCER);
        assertThat(client.ask(WireClient.producer(same -> {})).getError().getError())
                .isEqualTo(ServerError.ProducerBlockedQuotaExceededException);
        assertThat(rig.stored()).isEmpty();
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void storesNoLaterSendThanTheLastOneWithAReceipt() {
        client.send(0, "a");
        client.next(Type.SEND_RECEIPT);
        rig.node.shards.hold();
        client.send(1, "b");
        client.send(2, "c");
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;
        rig.node.release();
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = false;
        rig.node.passEverywhere(1_000);

        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT, Type.CLOSE_PRODUCER);
        assertThat(rig.stored()).containsExactly("a", "b");
    }

    @Test
    void hasAClientRepeatItsSendsFromOneWithAWrongChecksumOn() {
        ByteBuf damaged = WireClient.sendFrame(WireClient.metadata(0), new byte[] {1});
        client.socket.send(damaged.setByte(damaged.writerIndex() - 1, 2));
        client.send(1, "b");

        assertThat(client.types()).containsExactly(Type.CLOSE_PRODUCER);
        client.withProducer();
        assertThat(rig.stored()).isEmpty();
    }

    @Test
    void refusesWhatGrowsBeyondItsLimitOrDiffersFromItsStatedSize() {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 10_000);
        rig.node.tenants.rules(AdapterRig.ACME);
        byte[] packed = Zstd.compress(new byte[20_000]);
        List<Integer> sizes = List.of(20_000, 100, 30_000, -1);
        sizes.forEach(size -> client.send(
                WireClient.metadata(0).setCompression(CompressionType.ZSTD).setUncompressedSize(size), packed));

        assertThat(client.all())
                .extracting(each -> each.command().getSendError().getMessage().contains("messageBytes"))
                .containsExactly(true, false, false, true);
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void storesACompressedBatchWhoseValuesFillTheSizeThatJavaIsTold() {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 100_000);
        WireClient java = rig.socket();
        int toldBytes = java.logIn("Pulsar-Java-v4.2.4", "acme:" + AdapterRig.KEY)
                .getConnected()
                .getMaxMessageSize();
        String[] values = new String[1_000];
        Arrays.fill(values, "x".repeat(toldBytes / values.length));
        byte[] plain = WireClient.batch(values);

        java.withProducer()
                .send(
                        WireClient.metadata(0)
                                .setNumMessagesInBatch(values.length)
                                .setCompression(CompressionType.ZSTD)
                                .setUncompressedSize(plain.length),
                        Zstd.compress(plain));
        rig.node.passEverywhere(1_000);

        assertThat(java.types()).containsExactly(Type.SEND_RECEIPT);
    }

    @Test
    void keepsACompressedBatchThatWaitsForMemoryBeyondItsFrame() {
        Runnable uncrowd = rig.node.crowd();
        String large = "x".repeat(900_000);
        byte[] plain = WireClient.batch(large, "b");
        client.send(
                WireClient.metadata(0)
                        .setNumMessagesInBatch(2)
                        .setCompression(CompressionType.ZSTD)
                        .setUncompressedSize(plain.length)
                        .setPartitionKey("k".repeat(3_000)),
                Zstd.compress(plain));
        client.send(2, "c");
        rig.node.passEverywhere(2_000);
        assertThat(client.types()).isEmpty();
        assertThat(client.socket.receivedBytes())
                .as("the charge with its metadata")
                .isGreaterThan(3_000);

        uncrowd.run();
        rig.node.passEverywhere(2_000);

        assertThat(rig.connect().withConsumer(SubType.Exclusive, 3).deliveries())
                .allMatch(each -> each.metadata().getProducerName().equals("p"))
                .extracting(Received::text)
                .containsExactly(large, "b", "c");
    }

    @Test
    void keepsTheLastValueOfARepeatedPropertyAlsoIfItIsNoHeader() {
        String large = "x".repeat(20_000);
        MessageMetadata sent = WireClient.metadata(0);
        for (String name : List.of("", "grows")) {
            sent.addProperty().setKey(name).setValue("first");
            sent.addProperty().setKey(name).setValue(large);
        }
        rig.connect().withProducer().send(sent, new byte[0]);

        WireClient reader = rig.connect().withConsumer(SubType.Exclusive, 1);

        assertThat(reader.deliveries().get(0).metadata().getPropertiesList())
                .extracting(property -> property.getValue().length())
                .containsExactly(large.length(), large.length());
    }

    @Test
    void returnsAllMetadataOfAMessage() {
        MessageMetadata sent = WireClient.metadata(5)
                .setPartitionKey("a2V5")
                .setPartitionKeyB64Encoded(true)
                .setOrderingKey(new byte[] {-1, 0})
                .setEventTime(12)
                .setSchemaVersion(new byte[] {1, 2})
                .setNullValue(true)
                .setUncompressedSize(0);
        sent.addProperty().setKey("plain").setValue("v");
        sent.addProperty().setKey("").setValue("unnamed");
        sent.addProperty().setKey("long").setValue("x".repeat(20_000));
        client.send(sent, new byte[0]);
        client.send(WireClient.metadata(6).setPartitionKey("k".repeat(2_000)), new byte[0]);
        client.send(WireClient.metadata(7).setPartitionKey("plain"), new byte[0]);
        client.send(WireClient.metadata(8).setSchemaVersion(new byte[0]), new byte[0]);

        List<Received> got = rig.connect().withConsumer(SubType.Exclusive, 10).deliveries();

        MessageMetadata first = got.get(0).metadata();
        assertThat(List.<Object>of(
                        first.getProducerName(), first.getSequenceId(), first.getPublishTime(), first.getEventTime()))
                .containsExactly("p", 5L, AdapterRig.NOW_MS, 12L);
        assertThat(List.<Object>of(first.getPartitionKey(), first.isPartitionKeyB64Encoded(), first.isNullValue()))
                .containsExactly("a2V5", true, true);
        assertThat(first.getOrderingKey()).containsExactly(-1, 0);
        assertThat(first.getSchemaVersion()).containsExactly(1, 2);
        assertThat(first.getPropertiesList())
                .extracting(each -> each.getKey() + ":" + each.getValue().length())
                .containsExactly("plain:1", ":7", "long:20000");
        assertThat(got.get(1).metadata().getPartitionKey()).hasSize(2_000);
        assertThat(got.get(2).metadata().getPartitionKey()).isEqualTo("plain");
        assertThat(got.get(3).metadata().hasPartitionKey()).isFalse();
        assertThat(got.get(3).metadata().hasSchemaVersion()).isFalse();
    }

    @Test
    void closesTheProducerOfADeletedTopicAndGivesTheNewTopicAHigherLedger() {
        long ledger = rig.ledger();
        rig.node.admin.delete(null, QueueAddress.of(PulsarRig.STREAM));
        client.send(0, "a");

        assertThat(client.types()).containsExactly(Type.CLOSE_PRODUCER);
        client.withProducer().send(0, "a");
        assertThat(client.next(Type.SEND_RECEIPT)
                        .getSendReceipt()
                        .getMessageId()
                        .getLedgerId())
                .isGreaterThan(ledger);
    }

    @Test
    void givesTheReceiptsBeforeItClosesAProducerOrItsConnection() {
        rig.node.shards.hold();
        client.send(0, "a");
        client.tell(WireClient.command(
                Type.CLOSE_PRODUCER,
                all -> all.setCloseProducer().setProducerId(1).setRequestId(3)));
        rig.node.drain();
        assertThat(client.socket.isClosedByNode()).isFalse();
        rig.node.release();

        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT, Type.SUCCESS);
        assertThat(client.socket.isClosedByNode()).isTrue();
    }

    @Test
    void refusesThousandsOfWaitingSendsAtOnce() {
        client.send(0, "a");
        client.all();
        rig.node.shards.hold();
        ByteBuf many = Unpooled.buffer();
        IntStream.range(1, 2_900)
                .forEach(number -> many.writeBytes(WireClient.sendFrame(WireClient.metadata(number), new byte[1])));
        client.send(0, "under way");
        client.socket.send(many);
        rig.node.passEverywhere(200);
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;
        rig.node.release();
        rig.node.passEverywhere(200);

        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT, Type.CLOSE_PRODUCER);
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void storesASchemaOnceForProducersThatReconnect() {
        IntFunction<BaseCommand> withSchema = size -> WireClient.producer(each ->
                each.setSchema().setName("n").setType(Schema.Type.External).setSchemaData(new byte[size]));
        client.tell(withSchema.apply(3));
        rig.node.passEverywhere(200);
        byte[] version = client.next(Type.PRODUCER_SUCCESS).getProducerSuccess().getSchemaVersion();
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;

        assertThat(rig.connect().ask(withSchema.apply(3)).getProducerSuccess().getSchemaVersion())
                .hasSize(8)
                .isEqualTo(version);
        client.tell(withSchema.apply(4));
        rig.node.passEverywhere(200);
        assertThat(client.next(Type.ERROR).getError().getError())
                .isEqualTo(ServerError.ProducerBlockedQuotaExceededException);
    }

    /** The Java client cannot parse a response with another type, and closes its connection. */
    @Test
    void findsOnlyTheSchemaTypesThatPulsarHas() {
        for (int type = 1; type < 64; type++) {
            byte[] version = {0, 0, 0, 0, 0, 0, 0, (byte) type};
            BaseCommand request = WireClient.command(Type.GET_SCHEMA, all -> {
                all.setGetSchema().setRequestId(1).setTopic(PulsarRig.TOPIC).setSchemaVersion(version);
            });

            assertThat(client.ask(request).getGetSchemaResponse().hasSchema())
                    .as("type %d", type)
                    .isEqualTo(Schema.Type.valueOf(type) != null);
        }
    }

    @Test
    void namesTheSchemaIfItExceedsTheSizeOfAMessage() {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 1_000);
        rig.node.tenants.rules(AdapterRig.ACME);
        client.tell(WireClient.producer(each ->
                each.setSchema().setName("n").setType(Schema.Type.External).setSchemaData(new byte[2_000])));
        rig.node.passEverywhere(1_000);

        CommandError error = client.next(Type.ERROR).getError();
        assertThat(error.getError()).isEqualTo(ServerError.NotAllowedError);
        assertThat(error.getMessage()).startsWith("the schema cannot be stored");
    }

    @Test
    void storesASchemaAgainAfterItsQueueWasDeleted() {
        for (int round = 0; round < 3; round++) {
            client.tell(WireClient.producer(each ->
                    each.setSchema().setName("n").setType(Schema.Type.External).setSchemaData(new byte[3])));
            rig.node.passEverywhere(1_000);
            assertThat(client.types()).containsExactly(Type.PRODUCER_SUCCESS);

            assertThat(rig.node.stats("pulsar/" + SchemaStore.QUEUE)).isNotNull();
            rig.node.admin.delete(null, new QueueAddress("pulsar", SchemaStore.QUEUE));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2_000})
    void storesANullValueAsATombstoneAndReadsKafkasTombstoneAsNull(int keyLength) {
        String key = "k".repeat(keyLength);
        ByteBuffer stored = ByteBuffer.allocate(4_000);
        byte[] frame = ByteBufUtil.getBytes(
                WireClient.sendFrame(WireClient.metadata(4).setPartitionKey(key).setNullValue(true), new byte[0]));
        ByteBuf content = Unpooled.wrappedBuffer(frame);
        Command.read(content);
        SentBatch batch = SentBatch.read(content);
        batch.forEach(batch.payload(), each -> each.writeTo(stored));
        assertThat(KafkaOrigin.isTombstone(stored.flip(), 0)).isTrue();

        client.socket.send(Unpooled.wrappedBuffer(frame));
        byte[] ofKafka = Arrays.copyOf(new byte[] {KafkaOrigin.TOMBSTONE}, KafkaOrigin.FIXED_BYTES);
        rig.node.publish(
                PulsarRig.STREAM,
                MessageWriter.toBuffer(
                        Message.of("").withKey("k").withOrigin(new OriginSection(OriginSection.KAFKA, ofKafka))));

        assertThat(rig.connect().withConsumer(SubType.Exclusive, 2).deliveries())
                .allMatch(each -> each.metadata().isNullValue())
                .extracting(each -> each.metadata().getProducerName() + " "
                        + each.metadata().getPartitionKey())
                .containsExactly("p " + key, "sluice k");
    }
}
