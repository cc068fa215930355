package io.sluice.queuegroups.shard.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeadSpaceTest {
    private final DeadSpace space = new DeadSpace(10);

    private long snapshots(long sealedBytes, long liveBytes) {
        return IntStream.range(0, 100)
                .filter(step -> space.wantsSnapshot(sealedBytes, liveBytes))
                .count();
    }

    @Test
    void theOverheadOfALongHistoryCausesTwoSnapshotsAndNoMore() {
        assertThat(snapshots(10_000, 7_000)).isEqualTo(2);
        assertThat(snapshots(10_100, 7_070)).isZero();
        assertThat(snapshots(10_100, 7_000)).as("after messages have left").isEqualTo(2);
    }

    @Test
    void messagesThatLeaveBetweenTheTwoSnapshotsGetTheirOwn() {
        assertThat(space.wantsSnapshot(10_000, 5_000)).isTrue();
        assertThat(space.wantsSnapshot(10_000, 0)).isTrue();

        assertThat(space.wantsSnapshot(5_000, 0)).isTrue();
        assertThat(snapshots(0, 0)).isZero();
        assertThat(snapshots(50, 0)).isEqualTo(2);
    }

    @Test
    void whatTwoSnapshotsLeftCountsAgainAfterAnHourOrAFailure() {
        assertThat(snapshots(10_000, 7_000)).isEqualTo(2);
        assertThat(IntStream.range(0, 36)
                        .mapToLong(each -> snapshots(10_000, 7_000))
                        .sum())
                .isEqualTo(2);

        space.forget();
        assertThat(snapshots(10_000, 7_000)).isEqualTo(2);
    }
}
