package io.sluice.gatewaykafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Limits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Produce on a real gateway and machine. An outcome is Kafka's first offset, or the name of an error. */
class ProduceHandlerTest {
    private static final long PLAIN = -1;
    private static final String RETRY = "NOT_ENOUGH_REPLICAS";
    private static final QueueAddress TOPIC = QueueAddress.of("kafka/t");

    private KafkaRig rig = new KafkaRig();
    private KafkaRig.Client client = rig.logIn();

    @BeforeEach
    void makeTopic() {
        makeTopic(Map.of());
    }

    private void makeTopic(Map<String, String> configs) {
        rig.node.admin.create(null, TOPIC, TopicConfigs.ofNew("t", 2, configs, "m"));
    }

    private void limitToTheFreePlan() {
        rig = new KafkaRig(new AdapterRig(true));
        rig.node.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(100, 200));
        makeTopic();
        client = rig.logIn();
    }

    private static MemoryRecords records(long id, int epoch, int sequence, int count) {
        SimpleRecord[] all = IntStream.range(sequence, sequence + count)
                .mapToObj(i -> new SimpleRecord(
                        AdapterRig.NOW_MS, ByteBuffer.allocate(32).putInt(i).array()))
                .toArray(SimpleRecord[]::new);
        return id == PLAIN
                ? MemoryRecords.withRecords(Compression.NONE, all)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, id, (short) epoch, sequence, all);
    }

    /** With one batch for each partition from 0 on. */
    private static ProduceRequestData request(MemoryRecords... batches) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setPartitionData(IntStream.range(0, batches.length)
                                .mapToObj(i ->
                                        new PartitionProduceData().setIndex(i).setRecords(batches[i]))
                                .toList()));
        return request;
    }

    private void send(long id, int count, int... sequences) {
        for (int sequence : sequences) {
            client.send(request(records(id, 0, sequence, count)));
        }
    }

    private List<Object> outcomes() {
        List<Object> all = new ArrayList<>();
        while (client.hasAnswer()) {
            for (PartitionProduceResponse each : partitions()) {
                all.add(
                        each.errorCode() == 0
                                ? (Object) (int) each.baseOffset()
                                : Errors.forCode(each.errorCode()).name());
            }
        }
        return all;
    }

    private List<PartitionProduceResponse> partitions() {
        return client.answer(ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses();
    }

    private List<Object> outcomesAfter(long ms) {
        rig.node.time.pass(ms);
        return outcomes();
    }

    @Test
    void eachVersionGetsOffsetsAndErrorsByPartition() {
        int next = 0;
        for (int version : KafkaRig.versions(KafkaApi.PRODUCE)) {
            client.send(request(records(PLAIN, 0, 0, 2), null, records(PLAIN, 0, 0, 1)), version);
            assertThat(outcomesAfter(1_000)).containsExactly(next, "INVALID_RECORD", "UNKNOWN_TOPIC_OR_PARTITION");
            next += 2;
        }
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void idsDifferAndTransactionsAreRefused() {
        List<Long> ids = new ArrayList<>();
        for (int version : KafkaRig.versions(KafkaApi.INIT_PRODUCER_ID)) {
            ids.add(client.ask(
                            new InitProducerIdRequestData().setTransactionalId(null),
                            version,
                            InitProducerIdResponseData.class)
                    .producerId());
            assertThat(client.ask(
                                    new InitProducerIdRequestData().setTransactionalId("x"),
                                    version,
                                    InitProducerIdResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
        }
        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id >= 0);
        client.send(request(records(7, 0, 0, 1)).setTransactionalId("x"));
        assertThat(outcomes()).containsExactly("TRANSACTIONAL_ID_AUTHORIZATION_FAILED");
    }

    @Test
    void withoutAcksABatchIsStoredAlsoAfterAHangUp() {
        rig.node.shards.hold();
        client.send(request(records(PLAIN, 0, 0, 3)).setAcks((short) 0));
        client.socket.close();
        rig.node.release();
        assertThat(outcomes()).isEmpty();
        client = rig.logIn();
        client.send(request(records(PLAIN, 0, 0, 1)).setAcks((short) 2));
        client.send(request(records(PLAIN, 0, 0, 1)).setAcks((short) 1));
        assertThat(outcomes()).containsExactly("INVALID_REQUIRED_ACKS", 3);
    }

    @Test
    void repeatsOverAnotherConnectionGetTheirOffsets() {
        send(7, 2, 0, 2, 4, 6, 8);
        client = rig.logIn();
        send(7, 2, 0, 2, 4, 6, 8, 10, 14);
        client.send(request(records(7, 1, 0, 1)));
        send(7, 2, 12);
        assertThat(outcomes())
                .containsExactly(0, 2, 4, 6, 8, 10, "OUT_OF_ORDER_SEQUENCE_NUMBER", 12, "INVALID_PRODUCER_EPOCH");
    }

    @ParameterizedTest
    @ValueSource(longs = {PLAIN, 7})
    void anElectionThatLosesConfirmsChangesNoOffset(long id) {
        rig.node.shards.drop(ShardEvent.Confirmed.class, 5);
        send(id, 2, 0, 2, 4, 6, 8, 10, 12);
        assertThat(outcomes()).isEmpty();
        rig.node.shards.announce(new ShardEvent.LeaderChanged(0));
        assertThat(outcomesAfter(10)).containsExactly(0, 2, 4, 6, 8, 10, 12);
    }

    @ParameterizedTest
    @ValueSource(longs = {PLAIN, 7})
    void batchesInDoubtAreRepeatedThroughANewProducer(long id) {
        rig.node.shards.drop(ShardEvent.Confirmed.class, 2);
        send(id, 2, 0, 2);
        rig.node.shards.lose(CommandType.PUBLISH, 45);
        send(id, 2, 4);
        assertThat(outcomesAfter(20_000)).containsExactly(0, 2, 4);
        assertThat(rig.node.shards.count(CommandType.OPEN_PRODUCER)).isEqualTo(2);
    }

    @Test
    void aFullQuotaFailsOnlyTheBatchThatMetIt() {
        send(PLAIN, 1, 0);
        rig.node.shards.hold();
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;
        send(PLAIN, 1, 1);
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = false;
        send(PLAIN, 1, 2, 3);
        rig.node.release();
        assertThat(outcomes()).containsExactly(0, "POLICY_VIOLATION", 1, 2);
    }

    @Test
    void noBatchOvertakesAFirstOneThatItsClientSplits() {
        makeTopic(Map.of("max.message.bytes", "300"));
        send(7, 10, 0);
        send(7, 5, 10, 0, 5, 10);
        assertThat(outcomes()).containsExactly("MESSAGE_TOO_LARGE", RETRY, 0, 5, 10);
    }

    @ParameterizedTest
    @ValueSource(longs = {PLAIN, 7})
    void aProducerGoesOnInOrderInATopicThatIsMadeAgain(long id) {
        send(id, 2, 0);
        rig.node.admin.delete(null, TOPIC);
        send(id, 2, 2);
        assertThat(outcomesAfter(1_000)).containsExactly(0, "UNKNOWN_TOPIC_OR_PARTITION");
        makeTopic();
        send(id, 2, 4);
        assertThat(outcomesAfter(100)).containsExactly("UNKNOWN_TOPIC_OR_PARTITION");
        send(id, 2, 2, 4);
        assertThat(outcomes()).containsExactly(0, 2);
    }

    @Test
    void aPartitionOfWhichThisNodeHearsLateIsWaitedFor() {
        client.send(request(records(7, 0, 0, 1), records(7, 0, 0, 1), records(7, 0, 0, 1)));
        rig.node.admin.makeQueue("kafka/t", Map.of("form", "stream", "partitions", 3L));
        assertThat(outcomesAfter(100)).containsExactly(0, 0, 0);
    }

    @Test
    void eachRecordThatLacksItsKeyIsNamed() {
        makeTopic(Map.of("cleanup.policy", "compact"));
        SimpleRecord keyless = new SimpleRecord(new byte[1]);
        SimpleRecord emptyKey = new SimpleRecord(new byte[0], new byte[1]);
        client.send(request(MemoryRecords.withRecords(Compression.NONE, emptyKey, keyless, emptyKey, keyless)));
        assertThat(partitions().get(0).recordErrors())
                .extracting(ProduceResponseData.BatchIndexAndErrorMessage::batchIndex)
                .containsExactly(1, 3);
    }

    @Test
    void theConfigsOfTheTopicHold() {
        MemoryRecords early = MemoryRecords.withRecords(
                Compression.zstd().build(), new SimpleRecord(AdapterRig.NOW_MS + 3_600_001, new byte[1]));
        client.send(request(early));
        client.send(request(early), 6);
        assertThat(outcomes()).containsExactly("INVALID_TIMESTAMP", "UNSUPPORTED_COMPRESSION_TYPE");
        makeTopic(Map.of("message.timestamp.type", "LogAppendTime"));
        client.send(request(early));
        assertThat(partitions().get(0).logAppendTimeMs()).isEqualTo(AdapterRig.NOW_MS);
        makeTopic(Map.of("cleanup.policy", "compact"));
        send(PLAIN, 1, 0);
        assertThat(partitions().get(0).recordErrors().get(0).batchIndexErrorMessage())
                .contains("give each record a key");
    }

    @Test
    void aBatchAboveTheBurstPassesAndTheNextPaysItsDebt() {
        limitToTheFreePlan();
        send(PLAIN, 1_000, 0, 1_000);
        assertThat(client.answer(ProduceResponseData.class).throttleTimeMs()).isBetween(7_900, 8_100);
        assertThat(outcomesAfter(7_800)).isEmpty();
        assertThat(outcomesAfter(400)).containsExactly(1_000);
    }

    @Test
    void connectionsTakeTurnsAtARate() {
        limitToTheFreePlan();
        send(PLAIN, 300, 0, 300, 600, 900);
        client = rig.logIn();
        send(PLAIN, 1, 0);
        assertThat(outcomesAfter(5_000)).containsExactly(600);
    }

    @ParameterizedTest
    @ValueSource(longs = {PLAIN, 7})
    void whatWouldTimeOutIsGivenBackAndKeepsItsOrder(long id) {
        limitToTheFreePlan();
        send(id, 3_000, IntStream.range(0, 10).map(i -> 3_000 * i).toArray());
        assertThat(client.socket.isReadByNode()).isFalse();
        assertThat(outcomesAfter(23_000)).containsExactly(0);
        assertThat(outcomesAfter(1_500)).hasSize(9).containsOnly(RETRY);
        send(id, 1, 30_000);
        assertThat(outcomesAfter(100)).containsExactly(RETRY);
        send(id, 3_000, 3_000);
        assertThat(outcomesAfter(5_000)).containsExactly(3_000);
        assertThat(client.socket.receivedBytes()).isZero();
    }

    private void giveBackThreeBatchesOfTen() {
        limitToTheFreePlan();
        send(PLAIN, 2_700, 0);
        send(PLAIN, 10, 2_700, 2_710, 2_720);
        assertThat(outcomesAfter(26_000)).containsExactly(0, RETRY, RETRY, RETRY);
    }

    private void sendNumbers(long timestampMs, int... numbers) {
        client.send(request(MemoryRecords.withRecords(
                Compression.gzip().build(),
                IntStream.of(numbers)
                        .mapToObj(i -> new SimpleRecord(
                                timestampMs, ByteBuffer.allocate(32).putInt(i).array()))
                        .toArray(SimpleRecord[]::new))));
    }

    @Test
    void aRetryBeforeAllRefusalsWereReadLeavesNoGap() {
        giveBackThreeBatchesOfTen();
        send(PLAIN, 10, 2_700, 2_730, 2_720);
        sendNumbers(AdapterRig.NOW_MS, 2_710, 2_740);
        assertThat(outcomesAfter(500)).containsExactly(2_700, RETRY, RETRY, RETRY);
        sendNumbers(AdapterRig.NOW_MS, 2_710, 2_711);
        send(PLAIN, 20, 2_712, 2_732, 2_752);
        assertThat(outcomesAfter(1_000)).containsExactly(2_710, 2_712, 2_732, 2_752);
    }

    @Test
    void aClientThatGivesUpPartOfItsRetriesGoesOn() {
        giveBackThreeBatchesOfTen();
        send(PLAIN, 10, 2_700, 2_720);
        assertThat(outcomesAfter(3_100)).containsExactly(2_700, RETRY);
        send(PLAIN, 10, 2_720);
        assertThat(outcomes()).containsExactly(2_710);
    }

    @Test
    void aClientThatNeverRetriesGoesOn() {
        limitToTheFreePlan();
        send(PLAIN, 3_000, 0, 3_000);
        assertThat(outcomesAfter(29_000)).containsExactly(0, RETRY);
        send(PLAIN, 1, 6_000);
        assertThat(outcomes()).containsExactly(3_000);
    }

    @Test
    void aSecondBatchAtAnotherNodeDoesNotOvertakeTheFirst() {
        send(7, 2, 2, 4);
        assertThat(outcomes()).containsExactly(RETRY, RETRY);
        client = rig.logIn();
        send(7, 2, 0, 2, 4);
        assertThat(outcomes()).containsExactly(0, 2, 4);
    }

    @Test
    void aFirstBatchIsNotInflatedWithoutMemoryAndIsNotOvertaken() {
        Runnable relieve = rig.node.crowd();
        SimpleRecord zeros = new SimpleRecord(AdapterRig.NOW_MS, new byte[900_000]);
        client.send(request(MemoryRecords.withRecords(Compression.gzip().build(), zeros)));
        send(PLAIN, 1, 0);
        rig.node.time.pass(1_000);
        assertThat(outcomes()).isEmpty();

        relieve.run();
        assertThat(outcomes()).containsExactly(0, 1);
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void aForgottenProducerGoesOnAfterOneRetry() {
        send(7, 2, 50, 52, 50, 52);
        assertThat(outcomes()).containsExactly(RETRY, RETRY, 0, 2);
    }

    @Test
    void equalBatchesThatAreGivenBackAreEachStoredOnce() {
        limitToTheFreePlan();
        List<Object> stored = new ArrayList<>();
        send(PLAIN, 1_000, new int[12]);
        for (int second = 0; second < 150; second++) {
            for (Object outcome : outcomesAfter(1_000)) {
                if (outcome.equals(RETRY)) {
                    send(PLAIN, 1_000, 0);
                } else {
                    stored.add(outcome);
                }
            }
        }
        assertThat(stored)
                .isEqualTo(IntStream.range(0, 12).mapToObj(i -> 1_000 * i).toList());
    }

    @Test
    void withoutAcksPacedBatchesOutlastTheirClientByMinutes() {
        limitToTheFreePlan();
        ByteBuf all = Unpooled.buffer();
        for (int i = 0; i < 400; i++) {
            all.writeBytes(client.encode(request(records(PLAIN, 0, 0, 30)).setAcks((short) 0), 8));
        }
        client.socket.send(all);
        client.socket.close();
        rig.node.time.pass(130_000);
        assertThat(rig.node.loop.connectionCount()).isZero();
        client = rig.logIn();
        send(PLAIN, 1, 0);
        assertThat(outcomes()).containsExactly(12_000);
    }

    @Test
    void aBatchAgesWhileItWaitsBehindAnotherRequest() {
        limitToTheFreePlan();
        send(PLAIN, 2_000, 0, 2_000);
        client.send(new MetadataRequestData());
        send(PLAIN, 1, 4_000);
        rig.node.time.pass(25_000);
        partitions();
        assertThat(partitions().get(0).baseOffset()).isEqualTo(2_000);
        client.answer(MetadataResponseData.class);
        assertThat(outcomes()).containsExactly(RETRY);
    }

    @Test
    void aFullQuotaTakesOnlyTombstonesOfACompactedTopic() {
        SimpleRecord tombstone = new SimpleRecord(new byte[1], null);
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;
        client.send(request(MemoryRecords.withRecords(Compression.NONE, tombstone)));
        makeTopic(Map.of("cleanup.policy", "compact"));
        client.send(request(
                MemoryRecords.withRecords(Compression.NONE, tombstone, new SimpleRecord(new byte[1], new byte[1])),
                MemoryRecords.withRecords(Compression.NONE, tombstone)));
        assertThat(outcomes()).containsExactly("POLICY_VIOLATION", "POLICY_VIOLATION", 0);
    }
}
