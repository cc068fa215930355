package io.sluice.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.connect.postgres.PgSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CapturePositionTest {
    @Test
    void remembersAnInterruptedSnapshotAfterTheStreamHasPassedIt() {
        CapturePosition due =
                new CapturePosition(WalMark.at(1), Map.of("t", TableMark.PAUSED.with(SnapshotNeed.VALUES)), List.of());
        CapturePosition begun = due.overlapping(
                        new CapturePosition.Overlap(Set.of("t"), new PgSnapshot.Visibility(7, Set.of(), 5)))
                .at(WalMark.at(9));

        assertThat(due.isUnfinished("t")).isFalse();
        assertThat(begun.isUnfinished("t")).isTrue();
        assertThat(begun.needing("t", SnapshotNeed.NONE).at(WalMark.at(9)).overlaps())
                .isEmpty();
    }
}
