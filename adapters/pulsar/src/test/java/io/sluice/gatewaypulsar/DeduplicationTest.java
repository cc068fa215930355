package io.sluice.gatewaypulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.ServerError;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeduplicationTest {
    private final PulsarRig rig = new PulsarRig();
    private String topic = PulsarRig.TOPIC;
    private WireClient client;
    private long epoch;

    @BeforeEach
    void enable() {
        setDeduplication("true");
    }

    private void setDeduplication(String value) {
        QueueAddress stream = QueueAddress.of(PulsarRig.STREAM);
        long version = rig.node.tenants.queue(AdapterRig.ACME, stream).version();
        rig.node.admin.changeIf(
                null, stream, version, new QueueAdmin.Settings(Map.of(), Map.of(Topics.DEDUPLICATION, value)));
    }

    private BaseCommand open(WireClient on, long id, String name) {
        return on.ask(WireClient.producer(producer ->
                producer.setTopic(topic).setProducerId(id).setProducerName(name).setEpoch(epoch)));
    }

    /** Returns the last sequence id. */
    private long connect(String name) {
        client = rig.connect();
        return open(client, 1, name).getProducerSuccess().getLastSequenceId();
    }

    private long reconnect() {
        client.socket.close();
        epoch++;
        return connect("orders");
    }

    /** Sends one batch, in which each body is its id. */
    private void send(long... ids) {
        client.send(WireClient.metadata(ids[0]).setNumMessagesInBatch(ids.length), batchOf(ids));
    }

    private static byte[] batchOf(long... ids) {
        return batchOf("", ids);
    }

    private static byte[] batchOf(String key, long... ids) {
        return batchOf(id -> key, ids);
    }

    private static byte[] batchOf(LongFunction<String> keys, long... ids) {
        ByteBuf batch = Unpooled.buffer();
        for (long id : ids) {
            byte[] body = Long.toString(id).getBytes(UTF_8);
            byte[] own = new SingleMessageMetadata()
                    .setPayloadSize(body.length)
                    .setSequenceId(id)
                    .setPartitionKey(keys.apply(id))
                    .toByteArray();
            batch.writeInt(own.length).writeBytes(own).writeBytes(body);
        }
        return ByteBufUtil.getBytes(batch);
    }

    private void sendDelayed(long id) {
        MessageMetadata metadata = WireClient.metadata(id).setDeliverAtTime(AdapterRig.NOW_MS + 600_000);
        client.send(metadata, new byte[1]);
    }

    private List<Long> receiptLedgers() {
        return client.all().stream()
                .map(each -> each.command().getSendReceipt().getMessageId().getLedgerId())
                .toList();
    }

    @Test
    void aNameContinuesAfterItsLastIdAndDropsWhatItHasStored() {
        assertThat(connect("orders")).isEqualTo(-1);
        send(0);
        send(10);
        send(10);
        send(5);
        assertThat(receiptLedgers()).containsExactly(rig.ledger(), rig.ledger(), -1L, -1L);

        assertThat(reconnect()).isEqualTo(10);
        send(9, 10, 11, 12);
        assertThat(connect("invoices")).isEqualTo(-1);
        send(3);
        assertThat(rig.stored()).containsExactly("0", "10", "11", "12", "3");
        assertThat(rig.node.ignoredSettings()).isEmpty();
    }

    @Test
    void batchesByKeyWithInterleavedIdsLoseNothing() {
        connect("orders");
        send(0, 5);
        send(2, 7);
        reconnect();
        send(2, 7);
        assertThat(rig.stored()).containsExactly("0", "5", "2", "7");
    }

    @Test
    void anInterleavedBatchIsStoredWholeAfterAReconnect() {
        connect("orders");
        send(0, 5);
        reconnect();
        client.send(WireClient.metadata(7).setNumMessagesInBatch(2), batchOf(2, 7));
        assertThat(rig.stored()).containsExactly("0", "5", "2", "7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", ""})
    void aRestartedProducerLosesNothingOfABatchByKeyThatItsPredecessorDidNotStore(String key) {
        connect("orders");
        client.socket.send(
                WireClient.sendFrame(WireClient.metadata(5).setNumMessagesInBatch(2), batchOf("a", 0, 5), 0));
        client.socket.close();

        connect("orders");
        client.socket.send(
                WireClient.sendFrame(WireClient.metadata(7).setNumMessagesInBatch(2), batchOf(key, 2, 7), 0));
        assertThat(rig.stored()).containsExactly("0", "5", "2", "7");
    }

    /** Java's command has the first and the last id of a batch, and that of C++ has only the last. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartedProducerReplaysABatchWithGapsInPart(boolean isJava) {
        connect("orders");
        client.send(WireClient.metadata(9).setNumMessagesInBatch(1), batchOf(9));
        client.socket.close();

        connect("orders");
        byte[] batch = batchOf(id -> isJava ? "" : "key-" + id, 6, 9, 12);
        MessageMetadata metadata = WireClient.metadata(isJava ? 6 : 12).setNumMessagesInBatch(3);
        client.socket.send(WireClient.sendFrame(metadata, batch, isJava ? 12 : 0));
        assertThat(rig.stored()).containsExactly("9", "12");
        assertThat(reconnect()).isEqualTo(12);
    }

    @Test
    void aRepeatAfterALostReceiptIsStoredOnce() {
        connect("orders");
        rig.node.shards.drop(ShardEvent.Confirmed.class, 1);
        send(0, 1);
        assertThat(client.types()).isEmpty();
        assertThat(reconnect()).isEqualTo(1);
        send(0, 1);
        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT);
        assertThat(rig.stored()).containsExactly("0", "1");
    }

    @Test
    void aDuplicateGetsNoReceiptBeforeItsOriginalIsStored() {
        connect("orders");
        rig.node.shards.lose(CommandType.PUBLISH, 3);
        send(0);
        send(0);
        send(1);
        assertThat(client.types()).isEmpty();
        rig.node.passEverywhere(5_000);
        assertThat(receiptLedgers()).containsExactly(rig.ledger(), -1L, rig.ledger());
        assertThat(rig.stored()).containsExactly("0", "1");
    }

    @Test
    void aRefusedSendDoesNotUseUpItsIdOrThoseBehindIt() {
        rig.node.admin.makeQueue(
                PulsarRig.STREAM, Map.of("form", "stream", "maxBytes", 500L), Map.of(Topics.DEDUPLICATION, "true"));
        connect("orders");
        send(0);
        rig.node.shards.hold();
        client.send(WireClient.metadata(1), new byte[1_000]);
        sendDelayed(2);
        send(3);
        rig.node.release();
        assertThat(client.types()).containsExactly(Type.SEND_RECEIPT, Type.CLOSE_PRODUCER);

        assertThat(reconnect()).isZero();
        send(1);
        assertThat(rig.stored()).containsExactly("0", "1");
        assertThat(rig.node.deferred(PulsarRig.STREAM).scheduled()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void delayedMessagesCountInEachPartition(int partition) {
        rig.node.admin.makeQueue(
                "pulsar/wide", Map.of("form", "stream", "partitions", 2L), Map.of(Topics.DEDUPLICATION, "true"));
        topic = "persistent://public/default/wide-partition-" + partition;
        connect("orders");
        send(0);
        sendDelayed(1);
        send(2);
        sendDelayed(3);
        assertThat(client.types()).hasSize(4).containsOnly(Type.SEND_RECEIPT);

        assertThat(reconnect()).isEqualTo(3);
        sendDelayed(3);
        assertThat(receiptLedgers()).containsExactly(-1L);
        assertThat(rig.node.deferred("pulsar/wide").scheduled()).isEqualTo(2);
        topic = "persistent://public/default/wide-partition-" + (1 - partition);
        assertThat(reconnect()).isEqualTo(-1);
    }

    @Test
    void aSecondProducerOfANameEndsTheFirstOneForGood() {
        connect("orders");
        send(0);
        WireClient first = client;
        first.all();
        assertThat(open(first, 2, "orders").getError().getError()).isEqualTo(ServerError.ProducerBusy);

        assertThat(connect("orders")).isZero();
        first.next(Type.CLOSE_PRODUCER);
        assertThat(open(first, 1, "orders").getError().getError()).isEqualTo(ServerError.ProducerFenced);
        send(1);
        assertThat(rig.stored()).containsExactly("0", "1");
    }

    @Test
    void aWaitingSendOfAFencedProducerDoesNotTakeTheIdsOfItsSuccessor() {
        connect("orders");
        send(0);
        rig.node.shards.lose(CommandType.PUBLISH, 1);
        client.send(WireClient.metadata(1), "old".getBytes(UTF_8));

        assertThat(connect("orders")).isZero();
        rig.node.passEverywhere(5_000);
        send(1);
        assertThat(rig.stored()).containsExactly("0", "1");
    }

    @Test
    void aProducerThatItsShardHasLostStoresNothingUntilItIsOpenedAgain() {
        connect("orders");
        send(0);
        client.all();
        rig.loseNode();
        send(1);
        rig.node.passEverywhere(2_000);
        assertThat(client.types()).containsExactly(Type.CLOSE_PRODUCER);

        assertThat(open(client, 1, "orders").getProducerSuccess().getLastSequenceId())
                .isZero();
        send(1);
        assertThat(rig.stored()).containsExactly("0", "1");
    }

    @Test
    void aChangeOfTheSettingReopensTheProducerAndForgetsItsIds() {
        connect("orders");
        send(7);
        client.all();
        setDeduplication("false");
        send(7);
        client.next(Type.CLOSE_PRODUCER);
        open(client, 1, "orders");
        send(7);
        setDeduplication("again");
        assertThat(reconnect()).isEqualTo(-1);
        assertThat(rig.stored()).containsExactly("7", "7");
    }

    @ParameterizedTest
    @CsvSource({"orders, 4", "sluice-0123456789abcdef, -1"})
    void onlyAGeneratedNameIsForgottenWhenItsProducerIsClosed(String name, long lastId) {
        connect(name);
        send(4);
        client.all();
        client.ask(
                WireClient.command(
                        Type.CLOSE_PRODUCER,
                        all -> all.setCloseProducer().setProducerId(1).setRequestId(2)),
                Type.SUCCESS);
        assertThat(connect(name)).isEqualTo(lastId);
    }
}
