package io.sluice.gatewaykafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.TransactingClient;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits that the node causes do not use up the timeout of a transaction, and its producer goes on after one. */
class TransactionWaitsTest {
    private static final int TIMEOUT_MS = 3_000;

    private FetchRig rig = new FetchRig(new KafkaRig(new AdapterRig(true)), Map.of());

    private TransactingClient begin(String id) {
        TransactingClient producer = new TransactingClient(rig.kafka, id, TIMEOUT_MS);
        assertThat(producer.add("t")).containsOnly(Errors.NONE);
        return producer;
    }

    private void limitTenant() {
        AdapterRig node = new AdapterRig(true);
        node.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(100, 100));
        rig = new FetchRig(new KafkaRig(node), Map.of());
    }

    private void limit(String scope, String rate) {
        rig.node.tenants.rules(AdapterRig.ACME, new ScopedLimit(scope, rate, 100, 100, false));
    }

    private void await(KafkaRig.Client link) {
        for (int i = 0; i < 10_000 && !link.hasAnswer(); i++) {
            rig.node.passEverywhere(5);
        }
    }

    private Errors write(TransactingClient producer, int count) {
        producer.send(count);
        await(producer.link);
        return Errors.forCode(producer.written().errorCode());
    }

    private long nowMs() {
        return rig.node.reads.nowMs();
    }

    @ParameterizedTest
    @CsvSource({"1, tenant", "3, tenant", "8, tenant", "2, queue:kafka/t"})
    void throttledWritersThatTakeTurnsAllCommit(int count, String scope) {
        if (scope.equals("tenant")) {
            limitTenant();
        } else {
            limit(scope, "publish.messagesPerSecond");
        }
        List<TransactingClient> writers =
                IntStream.range(0, count).mapToObj(i -> begin("w" + i)).toList();
        long beganMs = nowMs();
        for (int i = 0; i < 24; i++) {
            assertThat(write(writers.get(i % count), 100)).isEqualTo(Errors.NONE);
        }
        assertThat(nowMs() - beganMs).isGreaterThan(6 * TIMEOUT_MS);
        assertThat(writers.stream().map(each -> each.end(true))).containsOnly(Errors.NONE);
    }

    @Test
    void theThrottleTimeOfAnAnswerDoesNotCountButTheSilenceAfterItDoes() {
        limitTenant();
        TransactingClient producer = begin("id");
        write(producer, 1_050);
        rig.node.passEverywhere(9_500 + TIMEOUT_MS - 1_000);
        assertThat(producer.add("t")).containsOnly(Errors.NONE);
        rig.node.passEverywhere(2_000);
        assertThat(producer.end(true)).isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
    }

    @Test
    void aHungProducerTimesOutBesideAThrottledOne() {
        limitTenant();
        TransactingClient hung = begin("hung");
        TransactingClient busy = begin("busy");
        write(hung, 1);
        for (long beganMs = nowMs(); nowMs() - beganMs < 3 * TIMEOUT_MS + 500; ) {
            write(busy, 100);
        }
        assertThat(List.of(hung.end(true), busy.end(true))).containsExactly(Errors.UNKNOWN_PRODUCER_ID, Errors.NONE);
    }

    @Test
    void aProducerThatWritesWithoutWaitingTimesOutOnTimeAndReportsRarely() {
        TransactingClient producer = begin("id");
        int before = rig.node.shards.count(CommandType.TRANSACT);
        for (int i = 0; i < TIMEOUT_MS / 100; i++) {
            assertThat(write(producer, 1)).isEqualTo(Errors.NONE);
            rig.node.passEverywhere(100);
        }
        assertThat(rig.node.shards.count(CommandType.TRANSACT) - before).isEqualTo(2);
        assertThat(producer.end(true)).isEqualTo(Errors.UNKNOWN_PRODUCER_ID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoopThatWaitsForADeliverRateCommits(boolean byRule) {
        if (byRule) {
            limit("queue:kafka/t", "deliver.messagesPerSecond");
        } else {
            AdapterRig node = new AdapterRig(true);
            node.tenants.add(AdapterRig.ACME, "acme", new Limits.Rate(100, 100));
            rig = new FetchRig(new KafkaRig(node), Map.of());
        }
        IntStream.range(0, 20).forEach(i -> rig.produce(0, 100, 1));
        TransactingClient producer = begin("id");
        long beganMs = nowMs();
        for (int offset = 0; offset < 2_000; ) {
            rig.consumer.send(rig.from(offset));
            await(rig.consumer);
            int count = FetchRig.offsets(rig.answer(), 0).size();
            offset += count;
            assertThat(count == 0 ? Errors.NONE : write(producer, 1)).isEqualTo(Errors.NONE);
        }
        assertThat(nowMs() - beganMs).isGreaterThan(4 * TIMEOUT_MS);
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
    }

    @Test
    void aBatchThatWaitsForItsShardDoesNotUseTheTimeoutUp() {
        TransactingClient producer = begin("id");
        write(producer, 1);
        rig.node.shards.drop(CommandType.PUBLISH, 1_000);
        producer.send(1);
        rig.node.passEverywhere(4 * TIMEOUT_MS);
        assertThat(producer.link.hasAnswer()).isFalse();
        rig.node.shards.drop(CommandType.PUBLISH, 0);
        await(producer.link);
        assertThat(List.of(Errors.forCode(producer.written().errorCode()), producer.end(true)))
                .containsOnly(Errors.NONE);
    }

    @Test
    void aCommitThatWaitsForTheRateOfOperationsSucceeds() {
        rig = new FetchRig(Map.of());
        TransactingClient producer = begin("id");
        rig.node.tenants.gate(AdapterRig.ACME).operationWaitNs = 4 * TIMEOUT_MS * 1_000_000L;
        rig.consumer.send(FetchRig.at(-1));
        producer.link = rig.kafka.logIn();
        producer.link.send(producer.ending(true));
        rig.node.passEverywhere(4 * TIMEOUT_MS - 500);
        assertThat(producer.link.hasAnswer()).isFalse();
        await(producer.link);
        assertThat(producer.link.answer(EndTxnResponseData.class).errorCode()).isZero();
    }

    @Test
    void aFirstBatchThatWaitsForMemoryDoesNotUseTheTimeoutUp() {
        TransactingClient producer = begin("id");
        Runnable makeRoom = rig.node.crowd();
        TransactingClient other = new TransactingClient(rig.kafka, "other", TIMEOUT_MS);
        other.link.socket.send(other.producing(7_000).readSlice(1_000));
        ByteBuf request = producer.producing(7_000);
        producer.link.socket.send(request.readSlice(1_000));
        assertThat(producer.link.socket.isReadByNode()).isFalse();
        rig.node.passEverywhere(4 * TIMEOUT_MS);
        makeRoom.run();
        producer.link.socket.send(request);
        await(producer.link);
        assertThat(List.of(Errors.forCode(producer.written().errorCode()), producer.end(true)))
                .containsOnly(Errors.NONE);
    }

    @Test
    void aConsumerThatFoundNoTransactionsDoesNotDelayTheReportsOfAProducer() {
        limit("queue:kafka/t", "deliver.messagesPerSecond");
        IntStream.range(0, 20).forEach(i -> rig.produce(0, 100, 1));
        for (int i = 0; i < 20 && transactCount() == 0; i++) {
            rig.consumer.send(rig.from(0));
            await(rig.consumer);
            rig.answer();
        }
        assertThat(transactCount()).isOne();
        TransactingClient producer = begin("id");
        rig.node.shards.drop(CommandType.PUBLISH, 1_000);
        producer.send(1);
        rig.node.passEverywhere(2 * TIMEOUT_MS);
        rig.node.shards.drop(CommandType.PUBLISH, 0);
        await(producer.link);
        assertThat(List.of(Errors.forCode(producer.written().errorCode()), producer.end(true)))
                .containsOnly(Errors.NONE);
    }

    @Test
    void aWaitWhoseReportFailedIsReportedAgain() {
        limitTenant();
        TransactingClient producer = new TransactingClient(rig.kafka, "id", 60_000);
        producer.add("t");
        rig.node.shards.lose(CommandType.TRANSACT, 100_000);
        write(producer, 1_050);
        rig.node.passEverywhere(50_000);
        rig.node.shards.lose(CommandType.TRANSACT, 0);
        rig.node.passEverywhere(18_000);
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
    }

    @Test
    void reportsAreChargedAndAConnectionSendsFourASecond() {
        rig = new FetchRig(Map.of());
        List<TransactingClient> producers =
                IntStream.range(0, 16).mapToObj(i -> begin(i + "x".repeat(990))).toList();
        rig.node.shards.drop(CommandType.PUBLISH, 1_000);
        for (TransactingClient each : producers) {
            each.link = producers.get(0).link;
            each.send(1);
        }
        int before = transactCount();
        int chargedBefore = rig.node.tenants.gate(AdapterRig.ACME).charged();
        rig.node.passEverywhere(10_000);
        // The event loop reports the held time as often.
        assertThat(transactCount() - before).isBetween(70, 80);
        assertThat(rig.node.tenants.gate(AdapterRig.ACME).charged() - chargedBefore)
                .isBetween(5, 6);
    }

    private int transactCount() {
        return rig.node.shards.count(CommandType.TRANSACT);
    }

    private long endOffset() {
        return FetchRig.first(rig.fetch(rig.from(0))).highWatermark();
    }

    @Test
    void aBatchOfATransactionThatTimedOutDoesNotEnterTheNextOne() {
        TransactingClient producer = begin("id");
        KafkaRig.Client cutOff = producer.link;
        rig.node.passEverywhere(TIMEOUT_MS);
        rig.node.shards.drop(CommandType.TRANSACT, 1_000);
        producer.send(1);
        producer.send(1);
        rig.node.shards.drop(CommandType.TRANSACT, 0);

        producer.link = rig.kafka.logIn();
        assertThat(producer.end(false)).isEqualTo(Errors.NONE);
        producer.sequence = 0;
        assertThat(producer.write().errorCode()).isZero();
        await(cutOff);
        assertThat(producer.end(true)).isEqualTo(Errors.NONE);
        assertThat(endOffset()).isOne();
        producer.link = cutOff;
        assertThat(List.of(producer.written().errorCode(), producer.written().errorCode()))
                .containsOnly(Errors.INVALID_PRODUCER_EPOCH.code());
    }

    @Test
    void theWaitingBatchOfAClosedConnectionDoesNotEnterTheNextTransaction() {
        limitTenant();
        TransactingClient producer = begin("id");
        write(producer, 300);
        producer.send(100);
        assertThat(producer.link.hasAnswer()).isFalse();
        producer.link.socket.close();

        producer.link = rig.kafka.logIn();
        assertThat(List.of(producer.end(false), producer.add("t").get(0))).containsOnly(Errors.NONE);
        rig.node.passEverywhere(2 * TIMEOUT_MS);
        assertThat(endOffset()).isEqualTo(300);
    }

    @Test
    void oneRecheckRefusesAllBatchesOfAProducerAndNoneIsSentAgain() {
        TransactingClient producer = begin("id");
        write(producer, 1);
        rig.node.passEverywhere(TIMEOUT_MS);
        int before = transactCount();
        rig.node.shards.hold();
        IntStream.range(0, 3).forEach(i -> producer.send(1));
        int sentCount = rig.node.shards.count(CommandType.PUBLISH);
        rig.node.release();
        rig.node.passEverywhere(100);
        assertThat(IntStream.range(0, 3).mapToObj(i -> producer.written().errorCode()))
                .containsOnly(Errors.INVALID_PRODUCER_EPOCH.code());
        assertThat(rig.node.shards.count(CommandType.PUBLISH)).isEqualTo(sentCount);
        assertThat(transactCount() - before).as("a keep-alive and a recheck").isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java, 4.3.1, app, INVALID_PRODUCER_EPOCH, TRANSACTION_ABORTABLE, UNKNOWN_PRODUCER_ID",
        "librdkafka, 2.8.0, app, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID",
        "confluent-kafka-go, 2.8.0, app, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID",
        "waterdrop, v2.8-librdkafka-v2.8.0, app, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID",
        "apache-kafka-java, 4.3.1, a-StreamThread-1-producer, INVALID_PRODUCER_EPOCH, PRODUCER_FENCED, PRODUCER_FENCED"
    })
    void afterATimeoutEachClientGetsErrorsFromWhichItRecovers(
            String software, String version, String clientId, Errors ofBatch, Errors ofFirstAdd, Errors ofStep) {
        TransactingClient producer = begin("id");
        producer.link.clientId = clientId;
        producer.link.ask(
                new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion(version),
                ApiVersionsResponseData.class);
        rig.node.passEverywhere(TIMEOUT_MS);
        assertThat(write(producer, 1)).isEqualTo(ofBatch);
        assertThat(producer.add("t")).containsExactly(ofFirstAdd);
        assertThat(List.of(producer.add("t").get(0), producer.addGroup(), producer.end(true)))
                .containsOnly(ofStep);
        assertThat(producer.end(false)).isEqualTo(Errors.NONE);

        begin("id");
        assertThat(List.of(write(producer, 1), producer.end(false)))
                .containsExactly(Errors.INVALID_PRODUCER_EPOCH, Errors.PRODUCER_FENCED);
    }

    @Test
    void nothingIsReportedBeforeTheClusterKnowsExtensions() {
        AdapterRig node = new AdapterRig(true, FormatFeature.KAFKA_TRANSACTIONS.since());
        node.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(100, 100));
        rig = new FetchRig(new KafkaRig(node), Map.of());
        TransactingClient producer = begin("id");
        int before = node.shards.count(CommandType.TRANSACT);
        assertThat(List.of(write(producer, 1_000), write(producer, 1_000)))
                .containsExactly(Errors.NONE, Errors.INVALID_PRODUCER_EPOCH);
        assertThat(node.shards.count(CommandType.TRANSACT)).isEqualTo(before);
    }
}
