package io.sluice.gatewaykafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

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
        rig.node.tenants.gate(AdapterRig.ACME).operationWaitNs = 2 * TIMEOUT_MS * 1_000_000L;
        rig.consumer.send(FetchRig.at(-1));
        producer.link.send(producer.ending(true));
        rig.node.passEverywhere(TIMEOUT_MS);
        assertThat(producer.link.hasAnswer()).isFalse();
        await(producer.link);
        assertThat(producer.link.answer(EndTxnResponseData.class).errorCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java, app, INVALID_PRODUCER_EPOCH, UNKNOWN_PRODUCER_ID",
        "librdkafka, app, UNKNOWN_PRODUCER_ID, UNKNOWN_PRODUCER_ID",
        "apache-kafka-java, app-StreamThread-1-producer, INVALID_PRODUCER_EPOCH, PRODUCER_FENCED"
    })
    void afterATimeoutEachClientGetsErrorsFromWhichItRecovers(
            String software, String clientId, Errors ofBatch, Errors ofStep) {
        TransactingClient producer = begin("id");
        producer.link.clientId = clientId;
        producer.link.ask(new ApiVersionsRequestData().setClientSoftwareName(software), ApiVersionsResponseData.class);
        rig.node.passEverywhere(TIMEOUT_MS);
        assertThat(write(producer, 1)).isEqualTo(ofBatch);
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
