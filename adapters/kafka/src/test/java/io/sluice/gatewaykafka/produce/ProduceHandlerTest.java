package io.sluice.gatewaykafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is stored of batches, and what their client hears. */
class ProduceHandlerTest extends ProduceFixture {
    private static final String OUT_OF_ORDER = "OUT_OF_ORDER_SEQUENCE_NUMBER";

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
    void idsDifferAndTransactionsAreRefusedBeforeTheirFormat() {
        rig.node.tenants.version = FormatFeature.KAFKA.since();
        List<Long> ids = new ArrayList<>();
        for (int version : KafkaRig.versions(KafkaApi.INIT_PRODUCER_ID)) {
            ids.add(client.ask(
                            new InitProducerIdRequestData().setTransactionalId(null),
                            version,
                            InitProducerIdResponseData.class)
                    .producerId());
            assertThat(client.ask(
                                    new InitProducerIdRequestData()
                                            .setTransactionalId("x")
                                            .setTransactionTimeoutMs(1_000),
                                    version,
                                    InitProducerIdResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
        }
        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id >= 0);
        client.send(request(MemoryRecords.withTransactionalRecords(
                        Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1])))
                .setTransactionalId("x"));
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

    /** Three records of producer 7. Each has the same key, value and header, whose bytes need not be text. */
    private static SimpleRecord[] three(long timestampMs, int content) {
        SimpleRecord each = record(timestampMs, content, content, content);
        return new SimpleRecord[] {each, each, each};
    }

    private static SimpleRecord record(long timestampMs, int key, int value, int header) {
        Header[] headers = {new RecordHeader("h", new byte[] {(byte) header})};
        return new SimpleRecord(timestampMs, new byte[] {(byte) key}, new byte[] {(byte) value}, headers);
    }

    private void send(Compression compression, int sequence, SimpleRecord... records) {
        client.send(request(MemoryRecords.withIdempotentRecords(compression, 7, (short) 0, sequence, records)));
    }

    @ParameterizedTest
    @ValueSource(ints = {'a', 0xF0})
    void aRepeatMayHaveOtherTimestampsAndAnotherCompression(int content) {
        send(Compression.NONE, 0, three(AdapterRig.NOW_MS, content));
        send(Compression.gzip().build(), 0, three(AdapterRig.NOW_MS + 1, content));
        makeTopic(Map.of("message.timestamp.type", "LogAppendTime"));
        send(Compression.NONE, 0, three(AdapterRig.NOW_MS, content));
        send(Compression.NONE, 3, three(AdapterRig.NOW_MS, content));
        assertThat(outcomesAfter(100)).containsExactly(0, 0, 0, 3);
        send(Compression.NONE, 3, three(AdapterRig.NOW_MS, content));
        assertThat(outcomes()).containsExactly(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {'a', 0xF0})
    void otherRecordsWithTheStampOfAStoredBatchFailForGood(int content) {
        long now = AdapterRig.NOW_MS;
        SimpleRecord same = record(now, content, content, content);
        send(Compression.NONE, 0, same, same, same);
        rig.node.shards.hold();
        send(Compression.NONE, 0, record(now, content + 1, content, content), same, same);
        send(Compression.NONE, 0, same, record(now, content, content + 1, content), same);
        send(Compression.NONE, 0, same, same, record(now, content, content, content + 1));
        send(Compression.NONE, 3, same);
        rig.node.release();
        assertThat(outcomes()).containsExactly(0, OUT_OF_ORDER, OUT_OF_ORDER, OUT_OF_ORDER, 3);

        // A new connection cannot tell at first whether an earlier batch is missing.
        client = rig.logIn();
        send(Compression.NONE, 3, record(now, content, content + 1, content));
        send(Compression.NONE, 3, record(now, content, content + 1, content));
        assertThat(outcomes()).containsExactly(RETRY, OUT_OF_ORDER);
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
        assertThat(rig.events()).contains("a batch was refused: storageBytes is used up");
    }

    @Test
    void withoutSizeDetailsAllRecordsShareTheErrorOfTheirBatch() {
        rig.node.admin.makeQueue(
                "kafka/__broker_configs", Map.of(), Map.of("kafka.sluice.message.bytes.details.enable", "false"));
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 1_000);
        client.send(request(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[2_000]))));
        var response = partitions().get(0);
        assertThat(response.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        assertThat(response.recordErrors()).isEmpty();
    }

    @Test
    void theRecordsOverMessageBytesAreNamed() {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 1_000);
        SimpleRecord[] records = IntStream.of(976, 977, 1, 2_000)
                .mapToObj(bytes -> new SimpleRecord(AdapterRig.NOW_MS, new byte[bytes]))
                .toArray(SimpleRecord[]::new);
        client.send(request(MemoryRecords.withRecords(Compression.NONE, records)));
        var response = partitions().get(0);
        assertThat(response.errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        assertThat(response.errorMessage()).contains("2024 bytes exceeds the tenant's messageBytes of 1000");
        assertThat(response.recordErrors()).map(error -> error.batchIndex()).containsExactly(1, 3);
        assertThat(rig.events()).contains("a record for topic t exceeds");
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
        IntConsumer sendByName = sequence -> client.send(request(records(id, 0, sequence, 2)), 12);
        sendByName.accept(0);
        rig.node.admin.delete(null, TOPIC);
        sendByName.accept(2);
        assertThat(outcomesAfter(1_000)).containsExactly(0, "UNKNOWN_TOPIC_OR_PARTITION");
        makeTopic();
        sendByName.accept(4);
        assertThat(outcomesAfter(100)).containsExactly("UNKNOWN_TOPIC_OR_PARTITION");
        IntStream.of(2, 4).forEach(sendByName);
        assertThat(outcomes()).containsExactly(0, 2);
    }

    @Test
    void theIdOfADeletedTopicDoesNotNameItsSuccessor() {
        send(7, 2, 0);
        ProduceRequestData late = request(records(7, 0, 2, 2));
        rig.node.admin.delete(null, TOPIC);
        makeTopic();
        client.send(late);
        assertThat(outcomesAfter(1_000)).containsExactly(0, "UNKNOWN_TOPIC_ID");
        send(7, 2, 2, 2);
        assertThat(outcomes()).containsExactly(RETRY, 0);
    }

    @Test
    void theGapBehindABatchThatWasRefusedForGoodIsFinal() {
        makeTopic(Map.of("max.message.bytes", "300"));
        send(7, 1, 0);
        send(7, 10, 1);
        send(7, 1, 11, 11, 12);
        send(7, 5, 1, 6);
        send(7, 1, 11);
        String gap = "OUT_OF_ORDER_SEQUENCE_NUMBER";
        assertThat(outcomes()).containsExactly(0, "MESSAGE_TOO_LARGE", gap, gap, gap, 1, 6, 11);
    }

    @Test
    void aClientThatGivesUpItsFirstBatchGoesOn() {
        makeTopic(Map.of("max.message.bytes", "300"));
        send(7, 10, 0);
        send(7, 1, 10, 10, 11);
        assertThat(outcomes()).containsExactly("MESSAGE_TOO_LARGE", RETRY, 0, 1);
        assertThat(rig.events()).contains("the batch is too large: raise the topic's max.message.bytes of 300");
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
                .contains("give each record a message key");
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
    void aForgottenSaramaNeedsNoRetry() {
        client.send(request(records(7, 0, 50, 2)).setTimeoutMs(10_000));
        assertThat(outcomes()).containsExactly(0);
    }

    @Test
    void aForgottenProducerGoesOnAfterOneRetry() {
        send(7, 2, 50, 52, 50, 52);
        assertThat(outcomes()).containsExactly(RETRY, RETRY, 0, 2);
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
