package io.sluice.queuegroups.shard.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.stats.QueueTraffic.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueTrafficTest {
    private final AtomicLong clockMs = new AtomicLong(1_000_000);
    private final RecordingMeters meters = new RecordingMeters();
    private final List<StuckItem> stuck = new ArrayList<>();
    private final QueueTraffic traffic = new QueueTraffic(clockMs::get, max -> stuck);
    private final long[] accepted = {1_000_000, 0, 0};

    @BeforeEach
    void show() {
        traffic.show(meters);
    }

    /** A queue whose consumers keep up. */
    private static QueueStats stats(long accepted) {
        return new QueueStats(accepted, accepted, 0, 0, 0, 1, 0, 0, 0, 0, QueueCounters.NONE);
    }

    /** So much goes through queue 0, 1 … for some seconds, looked at twice a second. */
    private void flow(int seconds, int... perSecond) {
        for (int i = 0; i < 2 * seconds; i++) {
            clockMs.addAndGet(500);
            for (int queue = 0; queue < perSecond.length; queue++) {
                if (perSecond[queue] > 0) {
                    QueueStats before = stats(accepted[queue]);
                    accepted[queue] += perSecond[queue] / 2;
                    Place place = new Place(0, () -> "acme", "orders/" + queue, false, "");
                    traffic.changed(queue, place, before, stats(accepted[queue]), DeferredBacklog.NONE);
                }
            }
        }
    }

    private double in(int queue) {
        return traffic.in(queue, stats(accepted[queue]));
    }

    private List<String> busiest(int max) {
        return meters.rows(max).stream().map(row -> row.tags().get(3)).toList();
    }

    @Test
    void aRateIsThatOfTheLastSeconds() {
        flow(60, 100);
        assertThat(in(0)).isCloseTo(100, within(10.0));
        assertThat(traffic.out(0, stats(accepted[0]))).isCloseTo(100, within(10.0));
        clockMs.addAndGet(600_000);
        assertThat(in(0)).isLessThan(2);
        flow(3, 200);
        assertThat(in(0)).as("after a pause").isCloseTo(200, within(40.0));
    }

    @Test
    void queuesWithoutTrafficLeaveCapacityForABusyOne() {
        for (int id = 10; id < 10 + QueueTraffic.MAX; id++) {
            traffic.changed(
                    id, new Place(0, () -> "acme", "idle/" + id, false, ""), stats(0), stats(0), DeferredBacklog.NONE);
        }
        flow(10, 100);
        assertThat(in(0)).isCloseTo(100, within(10.0));
    }

    @Test
    void whatAQueueHadBeforeItsShardLedHereIsNoTraffic() {
        traffic.changed(
                1,
                new Place(0, () -> "acme", "orders/1", false, ""),
                stats(1_000_000),
                stats(1_000_000),
                DeferredBacklog.NONE);
        assertThat(traffic.in(1, stats(1_000_000))).isZero();
    }

    @Test
    void theBusiestQueuesAreShownUntilAnotherOneDoesMuchMore() {
        flow(20, 100, 80, 1_000);
        assertThat(busiest(2)).containsExactly("orders/2", "orders/0");
        flow(20, 100, 150, 1_000);
        assertThat(busiest(2)).containsExactly("orders/2", "orders/0");
        flow(20, 100, 400, 1_000);
        assertThat(busiest(2)).containsExactly("orders/2", "orders/1");
        assertThat(meters.rows(1).get(0).values().get(0)).isEqualTo((double) accepted[2]);
    }

    @Test
    void quietQueuesAndThoseOfOtherLeadersAreForgotten() {
        flow(10, 100);
        traffic.following(1);
        assertThat(busiest(10)).hasSize(1);
        traffic.following(0);
        assertThat(busiest(10)).isEmpty();
        flow(10, 100);
        clockMs.addAndGet(120_000);
        traffic.forgetQuiet();
        assertThat(busiest(10)).isEmpty();
    }

    @Test
    void stuckQueuesTakeNoSeriesFromTheBusiestOnes() {
        flow(20, 100, 80, 1_000);
        for (int queue : List.of(7, 2)) {
            Place place = new Place(0, () -> "acme", "orders/" + queue, false, "");
            stuck.add(new StuckItem(
                    new StuckItem.Key(queue, ""),
                    1,
                    place,
                    stats(0),
                    null,
                    StuckItem.Signs.NONE,
                    DeferredBacklog.NONE));
        }

        assertThat(busiest(2)).containsExactly("orders/7", "orders/2", "orders/0");
    }
}
