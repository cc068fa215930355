package io.sluice.gatewaykafka.fetch;

import static io.sluice.gatewaykafka.fetch.FetchRig.error;
import static io.sluice.gatewaykafka.fetch.FetchRig.first;
import static io.sluice.gatewaykafka.fetch.FetchRig.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.queuegroups.api.StreamRead.Kind;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The next answer of a consumer that is behind is read ahead, and large answers are encoded by a worker. */
class FetchAheadTest {
    private final FetchRig rig = new FetchRig(Map.of("partitions", 2L));
    private final LongSupplier openBuffers = rig.consumer.socket.watchBuffers();
    private final List<Kind> asked = new ArrayList<>();
    private final ArrayDeque<Runnable> work = new ArrayDeque<>();
    private int responseBytes = 100_000;
    private long next;

    FetchAheadTest() {
        rig.node.reads.beforeEach = read -> asked.add(read.kind());
    }

    @AfterEach
    void nothingStaysOfAnIdleConsumer() {
        rig.node.time.pass(600);
        assertThat(openBuffers.getAsLong()).isZero();
        assertThat(rig.consumer.socket.unsentBytes()).isZero();
    }

    private FetchRequestData request(long... offsets) {
        return rig.from(offsets).setMaxBytes(responseBytes);
    }

    private FetchResponseData goOn() {
        asked.clear();
        FetchResponseData response = rig.fetch(request(next));
        offsets(response, 0).forEach(offset -> assertThat(offset).isEqualTo(next++));
        return response;
    }

    private void fill() {
        for (int i = 0; i < 24; i++) {
            rig.produce(0, 5, 5_000);
        }
    }

    private void beAhead() {
        fill();
        goOn();
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ);
        goOn();
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ, Kind.READ_AHEAD);
    }

    @Test
    void anAnswerIsReadyAndChargedButCountsOnlyOnceItIsSent() {
        beAhead();
        assertThat(rig.consumer.socket.unsentBytes()).isBetween(190_000L, 200_000L);
        assertThat(rig.node.tenants.gate(AdapterRig.ACME).delivered()).isEqualTo(next);
        rig.produce(0, 1, 10);
        long before = next;
        assertThat(first(goOn()).highWatermark()).isEqualTo(121);
        assertThat(next).isGreaterThan(before);
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ_AHEAD);
        assertThat(rig.node.shards.deliveredByOffset).isEqualTo(next);
        assertThat(rig.node.tenants.gate(AdapterRig.ACME).delivered()).isEqualTo(next);
    }

    @Test
    void aSeekGetsWhatItAsksFor() {
        beAhead();
        next = 3;
        goOn();
        assertThat(next).isGreaterThan(3);
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ);
    }

    @Test
    void recordsThatWereReadBeforeAPauseAreNotSent() {
        beAhead();
        rig.make(Map.of("partitions", 2L, "paused", true));
        assertThat(first(rig.fetch(request(next))).records().sizeInBytes()).isZero();
    }

    @Test
    void recordsThatWereDeletedMeanwhileAreNotSent() {
        beAhead();
        rig.apply(new TruncateCommand(rig.queueId(), next + 3));
        FetchResponseData response = rig.fetch(request(next));
        assertThat(error(response, 0)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(first(response).records().sizeInBytes()).isZero();
    }

    @Test
    void aTopicThatWasMadeAgainSendsNothingOfTheOldOne() {
        beAhead();
        rig.apply(new DeleteQueueCommand(rig.queueId() + 1, rig.queueId()));
        rig.make(Map.of());
        rig.produce(0, 100, 1);
        assertThat(error(rig.fetch(request(next)), 0)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(first(rig.fetch(request(next))).records().sizeInBytes()).isBetween(1, 2_000);
    }

    @Test
    void aPartitionThatHasMovedIsReadAgain() {
        beAhead();
        rig.place(0, 1);
        goOn();
        assertThat(asked).startsWith(Kind.LOOK, Kind.READ);
    }

    @Test
    void aSilentLeaderVouchesForNothing() {
        beAhead();
        rig.node.reads.silentShards.add(0);
        FetchResponseData response = rig.fetch(request(next));
        assertThat(error(response, 0)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(first(response).records().sizeInBytes()).isZero();
    }

    @Test
    void nothingIsReadAheadForASlowConsumerOrBesideNodesOfFormat4() {
        fill();
        goOn();
        rig.node.time.pass(300);
        goOn();
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ);
        rig.node.tenants.version = 4;
        goOn();
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ);
    }

    @Test
    void nothingIsReadAheadWhileARatePausesTheTenant() {
        fill();
        goOn();
        rig.node.tenants.gate(AdapterRig.ACME).deliverWaitNs = 100_000_000;
        goOn();
        assertThat(asked).containsExactly(Kind.LOOK, Kind.READ);
    }

    @Test
    void aRecordThatIsLargerThanItsChargeIsNotReadAhead() {
        responseBytes = 20_000;
        rig.produce(0, 6, 5_000);
        rig.produce(0, 1, 30_000);
        fill();
        goOn();
        goOn();
        assertThat(next).isEqualTo(6);
        assertThat(asked).endsWith(Kind.READ_AHEAD);
        goOn();
        assertThat(asked).startsWith(Kind.LOOK, Kind.READ);
        assertThat(next).isEqualTo(7);
    }

    @Test
    void aBufferOutlivesItsConnectionOnlyUntilTheWorkerIsDone() {
        fill();
        rig.node.shards.worker = work::add;
        rig.consumer.send(request(0));
        assertThat(rig.consumer.hasAnswer()).isFalse();
        rig.consumer.socket.close();
        rig.node.time.pass(10);
        assertThat(openBuffers.getAsLong()).isOne();
        work.remove().run();
    }

    @Test
    void onlyASmallAnswerIsEncodedOnTheEventLoop() {
        rig.node.shards.worker = work::add;
        rig.publish(0, 1, Reservations.compressed(1_000, 'x'));
        assertThat(offsets(goOn(), 0)).containsExactly(0L);
        rig.publish(0, 1, Reservations.compressed(500_000, 'x'));
        rig.consumer.send(request(1));
        assertThat(rig.consumer.hasAnswer()).isFalse();
        work.remove().run();
        assertThat(offsets(rig.await(rig.consumer, FetchResponseData.class), 0)).containsExactly(1L);
    }

    @Test
    void everyRecordArrivesWhateverItsSizeAndHoweverLateTheWorkerIs() {
        Random random = new Random(61);
        rig.place(1, 1);
        rig.node.shards.worker = task -> rig.node.time.after(random.nextInt(12), task);
        List<List<Integer>> sizes = List.of(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < 150; i++) {
            int partition = random.nextInt(2);
            int bytes = 1_000 + random.nextInt(random.nextInt(20) == 0 ? 150_000 : 5_000);
            int count = random.nextInt(4) == 0 || bytes > 6_000 ? 1 : 5;
            if (count == 1 && (bytes > 30_000 || random.nextBoolean())) {
                rig.publish(partition, 1, Reservations.compressed(bytes, 'x'));
            } else {
                rig.produce(partition, count, bytes);
            }
            sizes.get(partition).addAll(Collections.nCopies(count, bytes));
        }
        long[] offsets = new long[2];
        List<List<Integer>> seen = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 0; round < 200 && !seen.equals(sizes); round++) {
            FetchResponseData response = rig.fetch(request(offsets));
            for (int i = 0; i < offsets.length; i++) {
                for (long offset : offsets(response, i)) {
                    assertThat(offset).isEqualTo(offsets[i]++);
                }
                for (var each : ((MemoryRecords)
                                response.responses().get(0).partitions().get(i).records())
                        .records()) {
                    seen.get(i).add(each.valueSize());
                }
            }
        }
        assertThat(seen).isEqualTo(sizes);
        assertThat(Collections.frequency(asked, Kind.READ_AHEAD))
                .isGreaterThan(Collections.frequency(asked, Kind.READ));
    }
}
