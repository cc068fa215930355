package io.sluice.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SetupQueueTest {
    private final SetupQueue queue = new SetupQueue(2, 1);
    private long nowNs = -5;
    private final List<String> done = new ArrayList<>();

    private void add(long owner, String client) {
        queue.add(owner, () -> done.add(client));
    }

    @Test
    void burstIsSetUpInStepsAndInOrder() {
        for (int i = 0; i < 4; i++) {
            add(1, "" + i);
        }
        assertThat(done).as("the event loops are busy").containsExactly("0", "1");
        queue.finished(1, 1, 0);
        assertThat(done).containsExactly("0", "1", "2");
        queue.finished(1, 1, 0);
        queue.finished(1, 1, 0);
        assertThat(done).containsExactly("0", "1", "2", "3");
        assertThat(queue.isEmpty()).isTrue();
    }

    /** Finishes so many set-ups, and returns how many are under way then. */
    private int underWayAfter(int count, long setupNs, long turnNs) {
        for (int i = 0; i < count; i++) {
            done.remove(0);
            queue.finished(setupNs, turnNs, nowNs);
        }
        return done.size();
    }

    @Test
    void aStormThatLastsGetsOnlyTheUsualNumberUntilItsAllowanceHasGrownBack() {
        for (int i = 0; i < 2 * SetupQueue.MAX_EXTRA_COUNT; i++) {
            add(1, "client");
        }
        assertThat(underWayAfter(SetupQueue.MAX_EXTRA_COUNT + 100, 1, 3_000)).isEqualTo(2);

        nowNs += 200 * SetupQueue.REFILL_NS;

        assertThat(underWayAfter(100, 1, 3_000)).isEqualTo(2 * SetupQueue.MAX_FACTOR);
        assertThat(underWayAfter(200, 1, 3_000)).isEqualTo(2);
    }

    @Test
    void aBusyEventLoopGetsMoreAtATimeUpToAThirdOfItsTime() {
        for (int i = 0; i < 1_000; i++) {
            add(1, "client");
        }
        assertThat(underWayAfter(100, 1, 30)).isBetween(9, 10);
        assertThat(underWayAfter(100, 1, 3_000)).isEqualTo(2 * SetupQueue.MAX_FACTOR);
        assertThat(underWayAfter(100, 1, 2)).isEqualTo(2);
    }

    @Test
    void nobodyWaitsForMoreThanOneOfAnother() {
        for (int i = 0; i < 100; i++) {
            add(8, "flood");
        }
        add(7, "other");
        queue.finished(1, 1, 0);
        queue.finished(1, 1, 0);
        assertThat(done).containsExactly("flood", "flood", "flood", "other");
    }
}
