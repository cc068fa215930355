package io.sluice.queuegroups.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ClusterClock.Reading;
import io.sluice.queuegroups.api.ClusterClock.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final long START_MS = 1_700_000_000_000L;
    private static final List<String> OTHERS = List.of("n2", "n3");

    /** What it really is. */
    private long trueMs = START_MS;

    private long errorMs;
    private final ClusterClock clock = new ClusterClock(() -> trueMs + errorMs, () -> trueMs - START_MS);

    @Test
    void nodeAloneTrustsItsClockWhenItStarts() {
        errorMs = 2 * HOUR_MS;

        assertThat(clock.begin(List.of(), false)).isTrue();

        assertThat(clock.nowMs()).isEqualTo(START_MS + 2 * HOUR_MS);
    }

    @Test
    void clockOfANodeAloneThatIsTwoHoursAheadForTwoSecondsMovesTheTimeByATenthOfASecond() {
        clock.begin(List.of(), false);
        errorMs = 2 * HOUR_MS;
        second();
        second();
        errorMs = 0;

        assertThat(offMs()).isEqualTo(100);
        second();
        second();
        assertThat(offMs()).isZero();
    }

    @Test
    void oneClockThatJumpsMovesNothingWhereTwoOthersAreRight() {
        for (long jumpMs : new long[] {2 * HOUR_MS, -2 * HOUR_MS, 30 * DAY_MS, -30 * DAY_MS}) {
            begin();
            errorMs = jumpMs;
            runFor(60_000);
            assertThat(offMs()).isZero();
        }
    }

    @Test
    void oneClockThatJumpsMovesNothingWhereOnlyOneOtherIsUp() {
        begin();
        runFor(10_000);
        errorMs = DAY_MS;
        for (int second = 0; second < 60; second++) {
            hear("n2", trueMs, trueMs);
            second();
        }
        assertThat(offMs()).isZero();
    }

    @Test
    void majorityThatJumpsIsFollowedByFivePercentAndTimeNeverGoesBack() {
        for (long jumpMs : new long[] {DAY_MS, -DAY_MS}) {
            begin();
            long beforeMs = clock.nowMs();
            errorMs = jumpMs;
            for (int second = 0; second < 100; second++) {
                hear("n2", trueMs + jumpMs, trueMs);
                hear("n3", trueMs, trueMs);
                second();
                assertThat(clock.nowMs() - beforeMs).isBetween(949L, 1_051L);
                beforeMs = clock.nowMs();
            }
            assertThat(Math.abs(offMs())).isBetween(4_000L, 5_000L);
            errorMs = 0;
            runFor(110_000);
            assertThat(offMs()).isZero();
        }
    }

    @Test
    void nodeThatStartsTakesTheTimeOverFromOneThatRuns() {
        errorMs = -DAY_MS;
        hear("n3", trueMs - DAY_MS, 0);
        hear("n2", trueMs + DAY_MS, trueMs);
        trueMs += 700;

        assertThat(clock.begin(OTHERS, false)).isTrue();

        assertThat(offMs()).isZero();
    }

    @Test
    void clusterThatStartsTakesTheMedianOfAllItsClocks() {
        errorMs = 2 * HOUR_MS;
        hear("n2", trueMs, 0);
        assertThat(clock.begin(OTHERS, false)).isFalse();
        hear("n3", trueMs - DAY_MS, 0);

        assertThat(clock.begin(OTHERS, false)).isTrue();

        assertThat(offMs()).isZero();
    }

    @Test
    void nodeThatHearsNobodyNeverSetsTheTimeByItsOwnClock() {
        errorMs = 2 * HOUR_MS;

        assertThat(clock.begin(OTHERS, true)).isFalse();
        assertThat(clock.nowMs()).isZero();

        hear("n2", trueMs, 0);
        assertThat(clock.begin(OTHERS, true)).isTrue();
        assertThat(offMs()).isZero();
    }

    @Test
    void clockOfANodeThatIsGoneCountsNoMore() {
        begin();
        runFor(10_000);
        hear("n2", trueMs + DAY_MS, trueMs);
        hear("n3", trueMs + DAY_MS, trueMs);
        for (int second = 0; second < 60; second++) {
            second();
        }
        assertThat(offMs()).isZero();
    }

    /** A node that has a time says that it is confirmed. */
    private void hear(String node, long wallMs, long timeMs) {
        clock.recordReading(node, new Reading(wallMs, timeMs, timeMs > 0 ? Status.CONFIRMED : Status.PROVISIONAL));
    }

    private void begin() {
        errorMs = 0;
        hear("n2", trueMs, trueMs);
        hear("n3", trueMs, trueMs);
        assertThat(clock.begin(OTHERS, false)).isTrue();
    }

    /** The others' clocks are right. */
    private void runFor(long ms) {
        for (long leftMs = ms; leftMs > 0; leftMs -= 1_000) {
            hear("n2", trueMs, trueMs);
            hear("n3", trueMs, trueMs);
            second();
        }
    }

    private void second() {
        clock.adjust();
        trueMs += 1_000;
    }

    private long offMs() {
        return clock.nowMs() - trueMs;
    }
}
