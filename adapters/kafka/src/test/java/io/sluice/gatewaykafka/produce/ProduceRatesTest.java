package io.sluice.gatewaykafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.metrics.Event;
import io.sluice.tenantmanager.api.Limits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers that are faster than their tenant's rate. */
class ProduceRatesTest extends ProduceFixture {
    /** As sarama's requests: a batch for each partition, and a timeout that is not the client's. */
    private void sendAsSarama(int count) {
        client.send(request(records(PLAIN, 0, 0, count), records(PLAIN, 0, 0, count))
                .setTimeoutMs(10_000));
    }

    private long storedCount() {
        return rig.node.stats("kafka/t").accepted();
    }

    @Test
    void aRequestIsStoredAtOnceAndTheNextWaitsForItsDebt() {
        limitToTheFreePlan();
        client.send(request(records(PLAIN, 0, 0, 400), records(PLAIN, 0, 0, 400)));
        send(PLAIN, 400, 400);
        assertThat(client.answer(ProduceResponseData.class).throttleTimeMs()).isBetween(6_900, 7_100);
        assertThat(outcomesAfter(6_800)).isEmpty();
        assertThat(outcomesAfter(400)).containsExactly(400);
    }

    @Test
    void reconnectingGainsNothingAndTheWholeRateIsUsed() {
        limitToTheFreePlan();
        int stored = 0;
        for (int i = 0; i < 20; i++) {
            client = rig.logIn();
            send(PLAIN, 300, 0);
            long sinceNs = rig.node.time.nowNs();
            while (!client.hasAnswer()) {
                rig.node.time.pass(10);
            }
            assertThat(outcomes()).containsExactly(stored);
            assertThat((rig.node.time.nowNs() - sinceNs) / 1_000_000).isBetween(i < 2 ? 0L : 2_900L, 3_100L);
            stored += 300;
            client.socket.close();
        }
    }

    @Test
    void manyConnectionsTogetherOweTenSecondsAndOneBatch() {
        limitToTheFreePlan();
        List<KafkaRig.Client> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            client = rig.logIn();
            all.add(client);
            send(PLAIN, 300, 0);
        }
        rig.node.time.pass(2_500);
        assertThat(all.stream().filter(KafkaRig.Client::hasAnswer)).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherPublishersKeepHalfTheRateWhileADebtIsRepaid(boolean reject) {
        limitToTheFreePlan();
        changeLimit(100, reject);
        rig.node.admin.makeQueue("kafka/other", Map.of());
        send(PLAIN, 3_000, 0);
        client = rig.logIn();
        for (int i = 0; i < 20; i++) {
            send(PLAIN, 20, 0);
            assertThat(client.answer(ProduceResponseData.class).throttleTimeMs())
                    .isZero();
            rig.node.publish("kafka/other", Reservations.compressed(10, 'x'));
            rig.node.time.pass(500);
        }
    }

    @Test
    void aRaisedLimitEndsTheWait() {
        limitToTheFreePlan();
        send(PLAIN, 2_000, 0, 2_000);
        assertThat(outcomesAfter(1_000)).containsExactly(0);
        changeLimit(100_000, false);
        assertThat(outcomesAfter(300)).containsExactly(2_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 1_200, 1_500})
    void saramaIsAnsweredEveryThirtySecondsAndNeverRefused(int count) {
        limitToTheFreePlan();
        for (int i = 0; i < 5; i++) {
            sendAsSarama(count);
        }
        for (int i = 0; i < 5; i++) {
            for (int waitedMs = 0; !client.hasAnswer(); waitedMs += 100) {
                assertThat(waitedMs).isLessThan(29_000);
                rig.node.time.pass(100);
            }
            assertThat(partitions())
                    .extracting(PartitionProduceResponse::baseOffset)
                    .containsOnly((long) i * count);
        }
    }

    @Test
    void saramaIsRefusedJustInTimeAtTheBoundOfTheDebt() {
        limitToTheFreePlan();
        send(PLAIN, 10_000, 0);
        assertThat(outcomes()).containsExactly(0);
        sendAsSarama(1_000);
        assertThat(outcomesAfter(27_500)).isEmpty();
        assertThat(outcomesAfter(1_000)).containsExactly(RETRY, RETRY);
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java, app, 10000, 8000",
        "kgo, app, 10000, 18000",
        "sarama, app, 10000, 28000",
        "'', '', 5000, 8000",
        "'', app (github.com/segmentio/kafka-go), 4000, 3200"
    })
    void eachClientIsRefusedJustBeforeItGivesUp(String software, String id, int timeoutMs, int waitMs) {
        client.clientId = id;
        client.ask(
                new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1"),
                ApiVersionsResponseData.class);
        rig.node.tenants.gate(AdapterRig.ACME).publishWaitNs = 100_000_000_000L;
        rig.node.shards.hold();
        client.send(request(records(PLAIN, 0, 0, 1)).setTimeoutMs(timeoutMs));
        assertThat(outcomesAfter(waitMs - 100)).isEmpty();
        assertThat(outcomesAfter(400)).containsExactly(RETRY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOrderlyStopStoresWhatWasSentWithoutAcks(boolean hungUp) {
        limitToTheFreePlan();
        ByteBuf all = Unpooled.buffer();
        for (int i = 0; i < 400; i++) {
            all.writeBytes(client.encode(request(records(PLAIN, 0, 0, 30)).setAcks((short) 0), 8));
        }
        client.socket.send(all);
        if (hungUp) {
            client.socket.close();
        }
        rig.node.time.pass(3_000);
        rig.node.shards.hold();
        rig.node.drain();
        rig.node.time.pass(5_000);
        assertThat(rig.node.loop.storingCount()).isOne();
        rig.node.release();
        rig.node.time.pass(1_000);
        assertThat(storedCount()).isEqualTo(12_000);
        if (!hungUp) {
            assertThat(client.isClosed()).isTrue();
            client.socket.close();
        }
        assertThat(rig.node.loop.storingCount()).isZero();
    }

    @Test
    void anOrderlyStopDropsNothingOfASteadyClientWithoutAcks() {
        int count = 0;
        while (!client.socket.isClosedByNode()) {
            client.send(request(records(PLAIN, 0, 0, 1)).setAcks((short) 0));
            if (++count == 1) {
                rig.node.drain();
            }
            rig.node.time.pass(10);
        }
        assertThat(storedCount()).isEqualTo(count).isBetween(10L, 100L);
    }

    @Test
    void aBatchThatGrowsWhenItIsDecompressedGoesOnCredit() {
        limitToTheFreePlan();
        rig.node.tenants.limitPublishBytes(AdapterRig.ACME, new Limits.Rate(100_000, 100_000));
        rig.node.tenants.rules(AdapterRig.ACME);
        SimpleRecord zeros = new SimpleRecord(AdapterRig.NOW_MS, new byte[900_000]);
        client.send(request(MemoryRecords.withRecords(Compression.gzip().build(), zeros)));
        client = rig.logIn();
        send(PLAIN, 1, 0);
        assertThat(outcomesAfter(100)).containsExactly(1);
    }

    @Test
    void anOrderlyStopAnswersWhatWaitsForTheRate() {
        limitToTheFreePlan();
        send(PLAIN, 2_000, 0, 2_000, 4_000);
        rig.node.drain();
        assertThat(outcomes()).containsExactly(0, 2_000, 4_000);
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void connectionsTakeTurnsAtARate() {
        limitToTheFreePlan();
        send(PLAIN, 300, 0, 300, 600, 900);
        client = rig.logIn();
        send(PLAIN, 250, 0);
        assertThat(outcomesAfter(2_500)).containsExactly(600);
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
        limit(1, 2);
        send(PLAIN, 2_700, 0);
        send(PLAIN, 10, 2_700, 2_710, 2_720);
        assertThat(outcomesAfter(26_000)).containsExactly(0, RETRY, RETRY, RETRY);
        changeLimit(1_000, false);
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
    void batchesThatCompressVeryWellKeepTheirOrderToo() {
        IntConsumer sendZeros = number -> client.send(request(MemoryRecords.withRecords(
                Compression.gzip().build(),
                new SimpleRecord(AdapterRig.NOW_MS + number, new byte[50_000]),
                new SimpleRecord(AdapterRig.NOW_MS + number, new byte[50_001]))));
        limit(1, 2);
        send(PLAIN, 2_700, 0);
        IntStream.of(1, 2, 3).forEach(sendZeros);
        assertThat(outcomesAfter(26_000)).containsExactly(0, RETRY, RETRY, RETRY);
        changeLimit(1_000, false);
        IntStream.of(1, 3, 2, 3).forEach(sendZeros);
        assertThat(outcomesAfter(500)).containsExactly(2_700, RETRY, 2_702, 2_704);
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
        send(PLAIN, 1_000, 4_000);
        rig.node.time.pass(25_000);
        partitions();
        assertThat(partitions().get(0).baseOffset()).isEqualTo(2_000);
        client.answer(MetadataResponseData.class);
        assertThat(outcomes()).containsExactly(RETRY);
    }

    private List<String> timeoutEvents() {
        return rig.node.meters.events().find("acme", event -> event.kind() == Event.Kind.CLIENT_TIMED_OUT, 9).stream()
                .map(event -> event.subject() + ": " + event.text())
                .toList();
    }

    @Test
    void aRefusalJustBeforeTheClientsTimeoutLeavesAnEvent() {
        limitToTheFreePlan();
        send(PLAIN, 5_000, 0, 5_000);
        assertThat(outcomesAfter(23_000)).containsExactly(0);
        assertThat(timeoutEvents()).isEmpty();
        assertThat(outcomesAfter(2_000)).containsExactly(RETRY);
        assertThat(timeoutEvents()).singleElement().asString().contains("test: ", "Raise request.timeout.ms");
    }

    @ParameterizedTest
    @CsvSource({"-1, 2000, 1", "-1, 100, 0", "0, 2000, 0"})
    void aClientThatGivesUpAWaitingRequestLeavesAnEvent(short acks, int waitMs, int eventCount) {
        limitToTheFreePlan();
        send(PLAIN, 1_000, 0);
        client.send(request(records(PLAIN, 0, 0, 1_000)).setAcks(acks));
        rig.node.time.pass(waitMs);
        client.socket.close();
        assertThat(timeoutEvents()).hasSize(eventCount).allMatch(text -> text.contains("request Produce waited"));
    }
}
