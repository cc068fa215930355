package io.sluice.gatewaykafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.command.TruncateCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ListOffsetsCallTest {
    @Test
    void everyVersionFindsTheEndsAndTheRecordsOwnTime() {
        FetchRig rig = new FetchRig(Map.of());
        assertThat(rig.list(-1, 1).offset()).isZero();
        assertThat(rig.list(0, 1).offset()).isEqualTo(-1);
        rig.produce(0, new long[] {90, 10, 50, 30, 70}, 1);
        rig.apply(new TruncateCommand(rig.queueId(), 2));
        for (int version : KafkaRig.versions(KafkaApi.LIST_OFFSETS)) {
            assertThat(LongStream.of(-2, -1, 0, 30, 70, 71).mapToObj(ms -> text(rig.list(ms, version))))
                    .containsExactly("1@-1", "5@-1", "1@10", "2@50", "4@70", "-1@-1");
        }
        assertThat(List.of(text(rig.list(-4, 8)), text(rig.list(-5, 9)), text(rig.list(-6, 11))))
                .containsExactly("1@-1", "-1@-1", "-1@-1");
        assertThat(List.of(rig.list(-3, 6), rig.list(-4, 7), rig.list(-5, 8), rig.list(-6, 10), rig.list(-7, 11)))
                .allMatch(found -> found.errorCode() == Errors.UNSUPPORTED_VERSION.code());
    }

    @Test
    void messagesOfOtherProtocolsHaveTheServersTime() {
        FetchRig rig = new FetchRig(Map.of());
        rig.publish(0, 2, TestClient.publish(1, 1, "t", "a", "b").messages());
        rig.produce(0, new long[] {5, AdapterRig.NOW_MS + 7}, 1);
        assertThat(text(rig.list(1, 5))).isEqualTo("0@" + AdapterRig.NOW_MS);
        assertThat(rig.list(AdapterRig.NOW_MS + 1, 5).offset()).isEqualTo(3);
    }

    @Test
    void aSearchInDisorderedTimesWithGapsIsExactAndTakesFewSteps() {
        FetchRig rig = new FetchRig(Map.of("compact", true));
        Random random = new Random(1);
        TreeMap<Long, Long> times = new TreeMap<>();
        for (int batch = 0; batch < 300; batch++) {
            long[] timesMs =
                    random.longs(10, batch * 100L, batch * 100L + 2_000).toArray();
            Arrays.stream(timesMs).forEach(ms -> times.put((long) times.size(), ms));
            rig.produce(0, timesMs, 5_000);
        }
        for (long offset = 0; offset < 3_000; offset += 300) {
            rig.drop(offset, offset + 95);
            times.subMap(offset, offset + 95).clear();
        }
        List<StreamRead> steps = new ArrayList<>();
        rig.node.reads.beforeEach = steps::add;
        random.longs(100, 0, 33_000).forEach(ms -> {
            steps.clear();
            assertThat(text(rig.list(ms, 5)))
                    .isEqualTo(times.entrySet().stream()
                            .filter(each -> each.getValue() >= ms)
                            .map(each -> each.getKey() + "@" + each.getValue())
                            .findFirst()
                            .orElse("-1@-1"));
            assertThat(steps).hasSizeLessThan(4);
        });
    }

    @Test
    void theGreatestTimestampIsThatOfTheRecordsThatAreLeft() {
        FetchRig rig = new FetchRig(Map.of("compact", true));
        assertThat(text(rig.list(-3, 7))).isEqualTo("-1@-1");
        Random random = new Random(2);
        TreeMap<Long, Long> times = new TreeMap<>();
        for (int batch = 0; batch < 100; batch++) {
            long[] timesMs =
                    random.longs(10, AdapterRig.NOW_MS, AdapterRig.NOW_MS + 400).toArray();
            Arrays.stream(timesMs).forEach(ms -> times.put((long) times.size(), ms));
            rig.produce(0, timesMs, 5_000);
        }
        for (int round = 0; round < 12; round++) {
            long greatestMs = Collections.max(times.values());
            long offset = times.keySet().stream()
                    .filter(each -> times.get(each) == greatestMs)
                    .findFirst()
                    .orElseThrow();
            assertThat(text(rig.list(-3, 7 + round % 5))).isEqualTo(offset + "@" + greatestMs);
            rig.drop(offset, offset + 1);
            times.remove(offset);
        }
    }

    @Test
    void theGreatestTimestampOfALargeTopicTakesFewSteps() {
        FetchRig rig = new FetchRig(Map.of());
        for (long batch = 0; batch < 200; batch++) {
            rig.produce(0, new long[] {batch, batch + 1}, 25_000);
        }
        List<StreamRead> steps = new ArrayList<>();
        rig.node.reads.beforeEach = steps::add;
        assertThat(text(rig.list(-3, 7))).isEqualTo("399@200");
        assertThat(steps).hasSizeLessThan(4);
    }

    @Test
    void theGreatestTimestampMayBeTheServersTime() {
        FetchRig rig = new FetchRig(Map.of());
        rig.publish(0, 1, TestClient.publish(1, 1, "t", "a").messages());
        rig.node.passEverywhere(100);
        rig.publish(0, 2, TestClient.publish(1, 1, "t", "b", "c").messages());
        assertThat(text(rig.list(-3, 7))).isEqualTo("1@" + (AdapterRig.NOW_MS + 100));
        rig.produce(0, new long[] {5, 7}, 1);
        assertThat(text(rig.list(-3, 7))).isEqualTo("1@" + (AdapterRig.NOW_MS + 100));
    }

    private static String text(ListOffsetsPartitionResponse found) {
        assertThat(found.errorCode()).isZero();
        return found.offset() + "@" + found.timestamp();
    }
}
