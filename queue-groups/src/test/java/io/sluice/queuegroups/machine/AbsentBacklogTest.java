package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SessionEntries;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.command.LimitAbsentSessionsCommand;
import io.sluice.queuegroups.machine.MqttTopic.Device;
import io.sluice.queuegroups.machine.MqttTopic.Publication;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which absent MQTT sessions lose messages while all together take too much heap or storage. */
final class AbsentBacklogTest {
    private static final int VERSION = FormatFeature.ABSENT_SESSIONS_FIRST.since();
    private static final Map<String, ?> BOUND = Map.of("absentSessions", "bound");

    private MqttTopic topic = new MqttTopic(VERSION, BOUND);

    private Device leave(Device device) {
        device.leave();
        topic.clients.pass(10);
        return device;
    }

    private List<Device> abandon(int count, String filter) {
        return IntStream.range(0, count)
                .mapToObj(i -> leave(topic.device("pod-" + filter + i, filter)))
                .toList();
    }

    private void publishSingly(String key, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            topic.publish(key, 1, 1, bytes);
        }
    }

    private void limitHeap(long bytes) {
        topic.clients.apply(new LimitAbsentSessionsCommand(MqttTopic.QUEUE, bytes).forGroup(TENANT, GROUP));
    }

    private void limitStorage(long bytes) {
        topic.device("teller", "nothing").set(Map.of(SessionEntries.ABSENT_BYTES, Long.toString(bytes)));
    }

    private long usedHeapBytes() {
        return Objects.requireNonNull(topic.h.machine.queues().absentBacklog(GROUP, MqttTopic.QUEUE))
                .usedHeapBytes();
    }

    private long droppedCount() {
        return topic.h.stats(MqttTopic.QUEUE).counters().dropped(DropReason.OVERFLOW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMillionMessagesThatTakeLittleAreNoReasonToDropAny(boolean hasFeature) {
        topic = new MqttTopic(hasFeature ? VERSION : VERSION - 1, BOUND);
        abandon(21, "news");
        for (int i = 0; i < 5; i++) {
            topic.publish("news", 1, 10_000, 8);
        }
        assertThat(droppedCount() == 0).isEqualTo(hasFeature);
    }

    @Test
    void theLongestAbsentLoseFirstForTheHeapAndKeepTheirReserve() {
        // It has the lowest id, but leaves last.
        Device device = topic.device("meter", "meter");
        Device modest = leave(topic.device("modest", "few"));
        List<Device> pods = abandon(6, "news");
        Device connected = topic.device("slow", "news");
        leave(device);
        limitHeap(10_000);
        publishSingly("few", 3, 8);
        publishSingly("meter", 160, 8);
        topic.h.restart();
        publishSingly("news", 160, 8);

        assertThat(usedHeapBytes()).isBetween(5_000L, 10_000L);
        long droppedCount = droppedCount();
        assertThat(device.returnAndTakeAll()).hasSize(160);
        assertThat(modest.returnAndTakeAll()).hasSize(3);
        assertThat(connected.take(999)).hasSize(160);
        List<Integer> kept =
                pods.stream().map(pod -> pod.returnAndTakeAll().size()).toList();
        assertThat(kept).isSorted().endsWith(160);
        assertThat(kept.get(0)).isBetween(1, 50);
        assertThat(kept.stream().mapToLong(count -> 160 - count).sum()).isEqualTo(droppedCount);
    }

    @Test
    void aLowerLimitDropsWithoutAPublishUnlessTheTopicKeepsEverything() {
        topic.define(Map.of("absentSessions", "keep"));
        abandon(4, "news");
        publishSingly("news", 160, 8);
        limitHeap(4_000);
        assertThat(droppedCount()).isZero();

        topic.define(BOUND);
        limitHeap(4_000);
        assertThat(usedHeapBytes()).isBetween(2_000L, 4_000L);
    }

    @Test
    void aBroadcastCountsOnceForTheStorageAndShrinksInAllSessionsAlike() {
        limitStorage(100_000);
        List<Device> pods = abandon(7, "news");
        publishSingly("news", 17, 5_000);
        assertThat(droppedCount()).isZero();

        leave(topic.device("meter", "meter"));
        publishSingly("meter", 5, 1_000);
        publishSingly("news", 9, 5_000);
        assertThat(pods).allSatisfy(pod -> assertThat(pod.returnAndTakeAll()).hasSize(17));
    }

    @Test
    void theLongestAbsentLoseFirstForTheStorageUntilSharedMessagesAreFreed() {
        limitStorage(100_000);
        abandon(8, "a");
        abandon(8, "b");
        Device device = leave(topic.device("meter", "meter"));
        publishSingly("meter", 40, 1_000);
        topic.h.restart();
        for (int i = 0; i < 40; i++) {
            topic.publish(i % 2 == 0 ? "a" : "b", 1, 1, 5_000);
        }
        assertThat(topic.storedBytes()).isBetween(50_000L, 100_000L);
        assertThat(device.returnAndTakeAll()).hasSize(40);
    }

    /** The harness verifies the sums after each entry, and compares a restored machine with the one that ran on. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void theSumsSurviveUpgradesRestartsMovesAndRelocations(long seed) {
        Random random = new Random(seed);
        topic = new MqttTopic(VERSION - 1, BOUND);
        limitStorage(60_000);
        List<Device> devices = Stream.of("a", "#", "b")
                .flatMap(filter -> abandon(2, filter).stream())
                .toList();
        for (int step = 1; step <= 200; step++) {
            Device device = devices.get(random.nextInt(devices.size()));
            String key = random.nextBoolean() ? "a" : "b";
            int bytes = random.nextBoolean() ? 8 : 900;
            topic.publish(Stream.generate(() -> new Publication(key, 1, false, bytes + random.nextInt(50)))
                    .limit(1L + random.nextInt(6))
                    .toList());
            if (random.nextInt(5) == 0) {
                device.connect(3);
                assertThat(device.take(random.nextInt(9))).isSorted();
                leave(device);
            }
            if (step == 40) {
                topic.raise(VERSION);
                limitHeap(9_000);
            }
            if (step % 13 == 0) {
                topic.h.restart();
            } else if (step % 37 == 0) {
                topic.relocate();
            } else if (step % 83 == 0) {
                topic.clients.move(step, VERSION);
            }
        }
        assertThat(droppedCount()).isPositive();
        devices.forEach(Device::end);
        assertThat(usedHeapBytes()).isZero();
    }
}
