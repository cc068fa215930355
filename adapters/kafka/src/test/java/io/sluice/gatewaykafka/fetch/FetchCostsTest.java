package io.sluice.gatewaykafka.fetch;

import static io.sluice.gatewaykafka.fetch.FetchRig.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeGate;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

/** What fetches cost their tenant and the node. */
class FetchCostsTest {
    @Test
    void aHundredIdleConsumersCostNoOperationsEntriesOrBuffers() {
        FetchRig rig = new FetchRig(Map.of("partitions", 32L));
        rig.place(1, 1);
        List<KafkaRig.Client> consumers =
                IntStream.range(0, 100).mapToObj(i -> rig.kafka.logIn()).toList();
        FakeGate gate = rig.node.tenants.gate(AdapterRig.ACME);
        Supplier<List<Number>> costs = () -> List.of(
                gate.charged(), gate.operations, rig.node.reads.machine().appliedIndex());
        List<Number> before = costs.get();
        for (int round = 0; round < 3; round++) {
            consumers.forEach(each -> each.send(rig.from(new long[32])));
            assertThat(consumers).allMatch(each -> each.socket.unsentBytes() == 0);
            rig.node.time.pass(510);
            consumers.forEach(each -> assertThat(offsets(each.answer(FetchResponseData.class), 31))
                    .isEmpty());
        }
        assertThat(costs.get()).isEqualTo(before);
        // The shared waits stay open for the next fetches.
        rig.node.time.pass(StreamRead.MAX_WAIT_MS);
        assertThat(rig.node.reads.chargedBytes).isZero();
    }

    @Test
    void idleConsumersOfATopicShareOneRequestASecond() {
        FetchRig rig = new FetchRig(Map.of("partitions", 8L));
        List<KafkaRig.Client> consumers =
                IntStream.range(0, 20).mapToObj(i -> rig.kafka.logIn()).toList();
        List<StreamRead> reads = new ArrayList<>();
        rig.node.reads.beforeEach = reads::add;
        for (int round = 0; round < 6; round++) {
            consumers.forEach(each -> each.send(rig.from(new long[8])));
            rig.node.time.pass(500);
            consumers.forEach(each ->
                    assertThat(offsets(each.answer(FetchResponseData.class), 7)).isEmpty());
        }
        assertThat(reads).hasSizeLessThan(10);
    }

    @Test
    void emptyFetchesThatDoNotWaitArePaced() {
        FetchRig rig = new FetchRig(Map.of());
        rig.node.tenants.gate(AdapterRig.ACME).operationWaitNs = 100_000_000;
        rig.consumer.send(rig.from(0).setMaxWaitMs(0));
        assertThat(rig.consumer.hasAnswer()).isFalse();
        rig.node.time.pass(100);
        assertThat(offsets(rig.answer(), 0)).isEmpty();
    }

    @Test
    void manyConsumersShareTheTenantsRateEvenly() {
        KafkaRig kafka = new KafkaRig(new AdapterRig(true));
        kafka.node.tenants.add(AdapterRig.ACME, "acme", new Limits.Rate(1_000, 1_000));
        assertShared(new FetchRig(kafka, Map.of()));
    }

    @Test
    void manyConsumersShareTheRateOfATopicEvenly() {
        FetchRig rig = new FetchRig(new KafkaRig(new AdapterRig(true)), Map.of());
        rig.node.tenants.rules(
                AdapterRig.ACME, new ScopedLimit("queue:kafka/t", "deliver.messagesPerSecond", 1_000, 1_000, false));
        assertShared(rig);
    }

    private static void assertShared(FetchRig rig) {
        for (int i = 0; i < 10; i++) {
            rig.produce(0, 50, 1);
        }
        List<KafkaRig.Client> consumers =
                IntStream.range(0, 30).mapToObj(i -> rig.kafka.logIn()).toList();
        int[] counts = new int[consumers.size()];
        long endMs = rig.node.reads.nowMs() + 29_000;
        consumers.forEach(each -> each.send(rig.from(0)));
        while (rig.node.reads.nowMs() < endMs) {
            rig.node.time.pass(5);
            for (int i = 0; i < counts.length; i++) {
                if (consumers.get(i).hasAnswer()) {
                    counts[i] += offsets(consumers.get(i).answer(FetchResponseData.class), 0)
                            .size();
                    consumers.get(i).send(rig.from(0));
                }
            }
        }
        assertThat(Arrays.stream(counts).sum()).isBetween(28_500, 31_500);
        assertThat(Arrays.stream(counts)).allMatch(count -> count >= 700);
    }

    @Test
    void aClientThatDoesNotReadHoldsOneAnswer() {
        FetchRig rig = new FetchRig(Map.of());
        for (int i = 0; i < 60; i++) {
            rig.produce(0, 5, 10_000);
        }
        rig.consumer.socket.stopReading();
        for (int i = 0; i < 10; i++) {
            rig.consumer.send(rig.from(0));
        }
        assertThat(rig.consumer.socket.unsentBytes()).isBetween(1_000_000L, 1_100_000L);
        assertThat(offsets(rig.kafka.logIn().ask(rig.from(299), FetchResponseData.class), 0))
                .containsExactly(299L);
    }

    @Test
    void aCompressedRecordGrowsForOneConsumerAfterTheOther() {
        FetchRig rig = new FetchRig(Map.of());
        rig.publish(0, 1, Reservations.compressed(16_000_000, 'x'));
        rig.consumer.socket.stopReading();
        rig.consumer.send(rig.from(0));
        KafkaRig.Client second = rig.kafka.logIn();
        second.send(rig.from(0));
        assertThat(rig.consumer.socket.unsentBytes()).isGreaterThan(16_000_000);
        assertThat(second.socket.unsentBytes()).isLessThan(200_000);
        assertThat(second.hasAnswer()).isFalse();

        rig.node.time.pass(2_000);
        assertThat(offsets(second.answer(FetchResponseData.class), 0)).isEmpty();
        assertThat(second.socket.unsentBytes()).isZero();

        second.send(rig.from(0));
        rig.consumer.socket.read(true);
        assertThat(offsets(rig.await(second, FetchResponseData.class), 0)).containsExactly(0L);
        assertThat(second.socket.unsentBytes()).isZero();
    }

    @Test
    void aClientThatHangsUpLeavesNothing() {
        FetchRig rig = new FetchRig(Map.of());
        rig.consumer.send(rig.from(0).setMaxWaitMs(Integer.MAX_VALUE));
        assertThat(rig.node.reads.chargedBytes).isPositive();
        rig.consumer.socket.close();
        rig.node.time.pass(1_100);
        assertThat(rig.node.reads.chargedBytes).isZero();
    }

    @Test
    void usageRecordsCountWhatClientsWereSent() {
        FetchRig rig = new FetchRig(Map.of());
        rig.produce(0, 50, 100);
        int count = offsets(rig.fetch(rig.from(0).setMaxBytes(1_000)), 0).size()
                + offsets(rig.fetch(rig.from(0)), 0).size();
        rig.node.time.pass(5_000);
        UsagePage.Counts counts = rig.node
                .reads
                .machine()
                .groups()
                .usagePage(1, UsagePage.Query.counts(0, 0, Long.MAX_VALUE))
                .rows()
                .get(0)
                .counts();
        assertThat(counts.delivered()).isEqualTo(count);
        assertThat(counts.deliveredBytes()).isEqualTo(counts.publishedBytes() / 50 * count);
    }
}
