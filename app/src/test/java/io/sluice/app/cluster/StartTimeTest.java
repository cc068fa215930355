package io.sluice.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.ClusterClock.Reading;
import io.sluice.queuegroups.api.ClusterClock.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class StartTimeTest {
    private static final List<String> VOTERS = List.of("n1", "n2", "n3");
    private static final Reading RUNNING = new Reading(1_000, 1_000, Status.CONFIRMED);

    private final ClusterClock clock = new ClusterClock(() -> 1_000, () -> 0);
    private final List<Boolean> mutes = new ArrayList<>();

    @Test
    void nodeThatHearsNobodyGivesUpLeadingUntilItHearsAnother() throws Exception {
        StartTime.await(clock, "n3", VOTERS, muted -> {
            mutes.add(muted);
            clock.recordReading("n1", RUNNING);
        });

        assertThat(mutes).containsExactly(true, false);
    }

    @Test
    void nodeThatHearsAnotherAtOnceIsNotMuted() throws Exception {
        clock.recordReading("n1", RUNNING);

        StartTime.await(clock, "n3", VOTERS, mutes::add);

        assertThat(mutes).isEmpty();
    }
}
