package io.sluice.queuegroups.machine.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ordered {@link DelayedRuns} of scheduled messages, with enough runs to fill chunks. */
class OrderedDelaysTest {
    private static final Ttl NO_TTL = new Ttl(0, Ttl.UNCHANGED);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void runsWithOneDueTimeKeepTheirOrderAndAreFoundInAnyBucket(long seed) {
        Random random = new Random(seed);
        DelayedRuns runs = DelayedRuns.ordered();
        TreeMap<Long, Long> dueByPosition = new TreeMap<>();
        List<Run> left = new ArrayList<>();
        long nowMs = 1_800_000_000_000L;
        long endMs = nowMs + 1_000_000;
        for (long position = 1; nowMs <= endMs || runs.messages() > 0; position++, nowMs += random.nextInt(100)) {
            long dueMs = endMs - random.nextInt(4) * 77_777L;
            if (dueMs > nowMs) {
                runs.add(
                        nowMs,
                        dueMs - nowMs,
                        new Run(position, position, 0, 1, 9, Run.NEVER, nowMs, nowMs, 0, 0, 0, 0, null, 0));
                dueByPosition.put(position, dueMs);
            }
            Long victim = random.nextInt(10) == 0 ? dueByPosition.ceilingKey(random.nextLong(position)) : null;
            if (victim != null) {
                Run removed = runs.remove(
                        dueByPosition.remove(victim),
                        chunk -> chunk.startPosition() <= victim && victim < chunk.endPosition(),
                        run -> run.position() == victim);
                assertThat(removed).isNotNull();
            }
            // So few steps that new runs arrive while a bucket is being emptied.
            for (int steps = 0; steps < 40 && runs.nextDueMs() <= nowMs; steps++) {
                Run due = runs.pollDue(nowMs, NO_TTL);
                if (due != null) {
                    assertThat(dueByPosition.remove(due.position())).isLessThanOrEqualTo(nowMs);
                    left.add(due);
                }
            }
        }
        assertThat(dueByPosition).isEmpty();
        assertThat(left)
                .isSortedAccordingTo(Comparator.comparingLong(Run::readyMs).thenComparingLong(Run::position));
    }
}
