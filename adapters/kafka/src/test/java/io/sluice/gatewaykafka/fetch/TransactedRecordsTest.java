package io.sluice.gatewaykafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.ShardNumbers;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.TransactingClient;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.TruncateCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;

/** What producers and consumers hear of transactions at the wire. */
class TransactedRecordsTest {
    private final FetchRig rig = new FetchRig(Map.of());
    private final TransactingClient producer = new TransactingClient(rig.kafka);

    private FetchRequestData committedFrom(long offset) {
        return rig.from(offset).setIsolationLevel((byte) 1);
    }

    private long list(long timeMs, int level) {
        rig.consumer.send(FetchRig.at(timeMs).setIsolationLevel((byte) level));
        return rig.await(rig.consumer, ListOffsetsResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .offset();
    }

    @Test
    void eachIsolationLevelHasItsEndAndACommitWakesAWaitingFetch() {
        producer.write();
        producer.write();
        FetchResponseData all = rig.fetch(rig.from(0));
        assertThat(FetchRig.offsets(all, 0)).containsExactly(0L, 1L);
        assertThat(FetchRig.first(all))
                .extracting("lastStableOffset", "highWatermark")
                .containsExactly(0L, 2L);
        assertThat(List.of(list(-1, 0), list(-1, 1), list(1, 0), list(1, 1))).containsExactly(2L, 0L, 0L, -1L);
        assertThat(List.of(list(-3, 0), list(-3, 1))).containsExactly(0L, -1L);
        assertThat(FetchRig.offsets(rig.fetch(committedFrom(1)), 0)).isEmpty();

        rig.consumer.send(committedFrom(0).setMaxWaitMs(30_000));
        rig.node.time.pass(200);
        assertThat(rig.consumer.hasAnswer()).isFalse();
        producer.end(true);
        rig.node.time.pass(50);
        assertThat(FetchRig.offsets(rig.answer(), 0)).containsExactly(0L, 1L);
    }

    @Test
    void aConsumerPassesOverAbortedRecordsAndNoOthers() {
        producer.write();
        producer.end(false);
        producer.write();
        producer.write();
        rig.node.passEverywhere(50);
        assertThat(nextOffsets(committedFrom(0))).containsExactly(1L);
        producer.end(true);
        // An answer that is cut short must not move the consumer beyond its last record.
        assertThat(nextOffsets(committedFrom(0).setMaxBytes(1))).containsExactly(2L);
    }

    @Test
    void onlyAReaderOfUncommittedRecordsFindsAbortedOnes() {
        producer.write();
        producer.end(false);
        producer.write();
        producer.end(true);
        producer.write();
        producer.end(false);
        rig.node.passEverywhere(50);

        assertThat(FetchRig.offsets(rig.fetch(rig.from(0)), 0)).containsExactly(0L, 1L, 2L);
        assertThat(FetchRig.offsets(rig.fetch(committedFrom(0)), 0)).containsExactly(1L);
        assertThat(List.of(list(1, 0), list(1, 1))).containsExactly(0L, 1L);
    }

    @Test
    void aClientThatIgnoresEmptyBatchesGetsAMarker() {
        producer.write();
        producer.end(false);
        rig.node.passEverywhere(50);
        assertThat(FetchRig.offsets(rig.fetch(rig.from(0)), 0)).containsExactly(0L);
        rig.apply(new TruncateCommand(rig.queueId(), TruncateCommand.ABORTED));

        List<Boolean> markers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            FetchResponse.recordsOrFail(FetchRig.first(rig.fetch(rig.from(0))))
                    .batches()
                    .forEach(batch -> markers.add(batch.isControlBatch()));
        }
        assertThat(markers).containsExactly(false, false, false, false, false, true);
    }

    private List<Long> nextOffsets(FetchRequestData request) {
        List<Long> offsets = new ArrayList<>();
        FetchResponse.recordsOrFail(FetchRig.first(rig.fetch(request)))
                .batches()
                .forEach(batch -> offsets.add(batch.nextOffset()));
        return offsets;
    }

    @Test
    void aZombieGetsTheErrorOfItsVersionAndNoOffset() {
        for (int version : KafkaRig.versions(KafkaApi.INIT_PRODUCER_ID)) {
            producer.version = version;
            producer.init("id", 60_000);
            assertThat(producer.write().baseOffset()).isEqualTo(2L * version);
            new TransactingClient(rig.kafka).write();
            assertThat(List.of(producer.add("t").get(0), producer.addGroup(), producer.end(true)))
                    .containsOnly(version < 2 ? Errors.INVALID_PRODUCER_EPOCH : Errors.PRODUCER_FENCED);
            assertThat(producer.write())
                    .extracting("errorCode", "baseOffset")
                    .containsExactly(Errors.INVALID_PRODUCER_EPOCH.code(), -1L);
        }
    }

    @Test
    void onlyAConnectionThatIsStillInUseEndsATransaction() {
        producer.write();
        KafkaRig.Client abandoned = named("java", producer.link);
        producer.link = named("java", rig.kafka.logIn());
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
        producer.write();
        assertThat(abandoned
                        .ask(producer.ending(true), EndTxnResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.CONCURRENT_TRANSACTIONS.code());
        producer.link = named("java", rig.kafka.logIn());
        assertThat(List.of(producer.end(false), producer.end(false)))
                .containsExactly(Errors.CONCURRENT_TRANSACTIONS, Errors.NONE);
    }

    @Test
    void aCommitWithoutAnAnswerGetsNoFinalError() {
        producer.write();
        rig.node.shards.drop(ShardEvent.Transacted.class, 100);
        producer.link.send(producer.ending(true));
        rig.node.time.pass(25_000);
        assertThat(producer.link.answer(EndTxnResponseData.class).errorCode())
                .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        rig.node.shards.drop(ShardEvent.Transacted.class, 0);
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
    }

    @Test
    void mistakesAndLimitsGetKafkasErrors() {
        assertThat(producer.add("t", "secret", "missing"))
                .containsExactly(
                        Errors.OPERATION_NOT_ATTEMPTED,
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(rig.kafka.events()).contains("a transaction waits for a topic");
        assertThat(producer.end(true)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(List.of(producer.init("id", 0), producer.init("id", 900_001)))
                .containsOnly(Errors.INVALID_TRANSACTION_TIMEOUT);
        assertThat(List.of(producer.init("", 1), producer.init("ü".repeat(501), 1)))
                .containsOnly(Errors.INVALID_REQUEST);
        assertThat(producer.end(false)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        rig.node.shards.flagOverLimit(CommandType.TRANSACT);
        assertThat(producer.init("other", 1)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        rig.place(0, ShardNumbers.COUNT - 1);
        assertThat(producer.init("id", 1)).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(rig.kafka.events()).contains("1 to 1000 bytes", "SLUICE_HEAP", "is in memory");
    }

    @Test
    void aClientWithoutANameNeedNotRepeatItsCommit() {
        producer.write();
        producer.end(true);
        producer.write();
        producer.link = rig.kafka.logIn();
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
        producer.write();
        producer.link = named("", rig.kafka.logIn());
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
    }

    private static KafkaRig.Client named(String software, KafkaRig.Client link) {
        link.ask(new ApiVersionsRequestData().setClientSoftwareName(software), ApiVersionsResponseData.class);
        return link;
    }
}
