package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogMember;
import org.junit.jupiter.api.Test;

final class LearnerProgressTest {
    private long first;
    private long last;
    private long stored;
    private final LearnerProgress progress = new LearnerProgress("shard-0", () -> first, () -> last, learner -> stored);

    private boolean hasCaughtUp(long storedIndex, long firstIndex, long lastIndex) {
        stored = storedIndex;
        first = firstIndex;
        last = lastIndex;
        return progress.hasCaughtUp(new LogMember("n4", 2));
    }

    @Test
    void aShortLogMustBeStoredWhole() {
        assertThat(hasCaughtUp(0, 1, 40)).isFalse();
        assertThat(hasCaughtUp(39, 1, 40)).isFalse();
        assertThat(hasCaughtUp(40, 1, 40)).isTrue();
    }

    @Test
    void aBusyLogNeedNotStandStill() {
        assertThat(hasCaughtUp(0, 1, 40)).isFalse();
        assertThat(hasCaughtUp(40, 1, 5_000)).isFalse();
        assertThat(hasCaughtUp(8_500, 1, 9_000)).isTrue();
    }

    @Test
    void aLearnerThatNeedsAnotherSnapshotHasNotCaughtUp() {
        assertThat(hasCaughtUp(0, 30, 40)).isFalse();
        assertThat(hasCaughtUp(40, 60, 70)).isFalse();
        assertThat(hasCaughtUp(65, 60, 70)).isTrue();
    }
}
