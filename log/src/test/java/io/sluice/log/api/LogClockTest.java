package io.sluice.log.api;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogClockTest {
    private static final long HOUR_MS = 3_600_000;

    private long clusterMs = 1_700_000_000_000L;
    /** The sum of the steps of the cluster's time. */
    private long steppedMs;

    private final LogClock clock = new LogClock("shard-0", () -> clusterMs, this::steadyNs);

    @Test
    void isTheClustersTimeAfterEntriesOfThePast() {
        clock.applied(clusterMs - 3 * HOUR_MS);

        assertThat(clock.getAsLong()).isEqualTo(clusterMs);
    }

    @Test
    void goesOnFromAnEntryThatIsAheadInsteadOfStandingStill() {
        long entryMs = clusterMs + 2 * HOUR_MS;
        clock.applied(entryMs);
        assertThat(clock.getAsLong()).isEqualTo(entryMs);

        clusterMs += 60_000;

        assertThat(clock.getAsLong() - entryMs).isEqualTo(57_000);
    }

    @Test
    void agreesWithTheClusterInTheEndAndNeverGoesBackOnTheWay() {
        clock.applied(clusterMs + HOUR_MS);
        long beforeMs = clock.getAsLong();
        for (int minute = 0; minute < 20 * 60; minute++) {
            clusterMs += 60_000;
            assertThat(clock.getAsLong()).isGreaterThan(beforeMs);
            beforeMs = clock.getAsLong();
        }
        assertThat(clock.getAsLong()).isEqualTo(clusterMs);
    }

    @Test
    void stepOfTheClustersTimeUsesUpTheLead() {
        long entryMs = clusterMs + HOUR_MS;
        clock.applied(entryMs);

        step(HOUR_MS / 2);
        assertThat(clock.getAsLong()).isEqualTo(entryMs);
        step(HOUR_MS);
        assertThat(clock.getAsLong()).isEqualTo(clusterMs);
    }

    private void step(long ms) {
        clusterMs += ms;
        steppedMs += ms;
    }

    private long steadyNs() {
        return (clusterMs - steppedMs) * 1_000_000;
    }

    @Test
    void entriesThatAreAppliedBeforeTheClustersTimeIsKnownDoNotCount() {
        long knownMs = clusterMs;
        clusterMs = 0;
        clock.applied(knownMs);
        clusterMs = knownMs + 5;

        assertThat(clock.getAsLong()).isEqualTo(knownMs + 5);
    }

    @Test
    void replicaThatFollowedGoesOnWhereTheLeaderWas() {
        LogClock leader = new LogClock("shard-0", () -> clusterMs, this::steadyNs);
        leader.applied(clusterMs + HOUR_MS);
        clusterMs += 10_000;
        clock.applied(leader.getAsLong());

        clusterMs += 30 * 60_000;

        assertThat(clock.getAsLong() - leader.getAsLong()).isBetween(-1L, 1L);
    }

    /** What the first leader after a start logs whose last entry is of this time. */
    private List<String> loggedByLeader(long lastEntryMs) {
        Logger logger = Loggers.of(LogClock.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            LogClock started = new LogClock("shard-0", () -> clusterMs, this::steadyNs);
            started.leading(lastEntryMs);
            started.leading(lastEntryMs);
        } finally {
            logger.detachAppender(lines);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void firstLeaderLogsAStepOfAnHourOrMoreOnce() {
        assertThat(loggedByLeader(clusterMs - 3 * HOUR_MS))
                .singleElement()
                .asString()
                .startsWith("shard-0: its last entry is 180 minutes old");
        assertThat(loggedByLeader(clusterMs + HOUR_MS))
                .singleElement()
                .asString()
                .startsWith("shard-0: its last entry is 60 minutes ahead of the clocks");
    }

    @Test
    void smallStepsAndNewLogsAreNotLogged() {
        assertThat(loggedByLeader(clusterMs - HOUR_MS + 1)).isEmpty();
        assertThat(loggedByLeader(0)).isEmpty();
    }
}
