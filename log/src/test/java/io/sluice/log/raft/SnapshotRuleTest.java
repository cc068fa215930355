package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SnapshotRuleTest {
    private final AtomicLong missing = new AtomicLong(Long.MAX_VALUE);
    private boolean isSegmentNearlyFull;
    private final SnapshotRule rule =
            new SnapshotRule(ReplicaGroup.settings(800, 2000, 1), missing::get, () -> isSegmentNearlyFull);

    private int bytesUntilDue(long newestIndex) {
        int bytes = 0;
        do {
            bytes += 10;
        } while (!rule.isDueAfter(10, 0, newestIndex));
        return bytes;
    }

    @Test
    void isDueAfterSoManyBytesAndAgain() {
        assertThat(bytesUntilDue(0)).isEqualTo(800);
        assertThat(bytesUntilDue(100)).isEqualTo(800);
    }

    /** The entries are empty, so their bytes never count. */
    private int entriesUntilDue(long entryNs) {
        int count = 1;
        while (!rule.isDueAfter(0, entryNs, 100) && count < 1_000_000) {
            count++;
        }
        return count;
    }

    @Test
    void isDueAfterManySmallEntriesOrFewSlowOnes() {
        assertThat(entriesUntilDue(1)).isEqualTo(2 * SnapshotRule.MAX_REPLAY_ENTRIES);
        assertThat(entriesUntilDue(SnapshotRule.MAX_REPLAY_NS / 10)).isEqualTo(20);
        isSegmentNearlyFull = true;
        assertThat(entriesUntilDue(1)).isEqualTo(SnapshotRule.MAX_REPLAY_ENTRIES);
        assertThat(entriesUntilDue(SnapshotRule.MAX_REPLAY_NS / 10)).isEqualTo(10);
        assertThat(entriesUntilDue(1)).isEqualTo(SnapshotRule.MAX_REPLAY_ENTRIES);
    }

    @Test
    void spendsAtMostATenthOfTheApplyTimeOnWritingALargeState() {
        rule.written(3 * SnapshotRule.MAX_REPLAY_NS);
        assertThat(entriesUntilDue(SnapshotRule.MAX_REPLAY_NS / 10)).isEqualTo(300);
    }

    @Test
    void manySmallEntriesWaitForALaggingReplicaAndNoLonger() {
        missing.set(100);
        assertThat(entriesUntilDue(1)).isEqualTo(1_000_000);
        missing.set(102);
        assertThat(entriesUntilDue(1)).isLessThan(SnapshotRule.MAX_REPLAY_ENTRIES / 4);
    }

    @Test
    void waitsBoundedForTheEndOfASegmentWithCompressedEntries() {
        rule.noteCompressedEntry();
        assertThat(bytesUntilDue(0)).isEqualTo(1_200);
        assertThat(bytesUntilDue(0)).isEqualTo(800);

        rule.noteCompressedEntry();
        isSegmentNearlyFull = true;
        assertThat(bytesUntilDue(0)).isEqualTo(800);
    }

    @Test
    void waitsBoundedForWhoNeedsWhatWouldBeCutOff() {
        missing.set(100);
        assertThat(bytesUntilDue(98)).isEqualTo(800);
        assertThat(bytesUntilDue(100)).isEqualTo(2000);
        missing.set(102);
        assertThat(bytesUntilDue(100)).isEqualTo(800);
    }

    @Test
    void waitsForWhoHasJustTheNewestSnapshotsEntrySinceConsensusComparesThatOne() {
        missing.set(101);
        assertThat(bytesUntilDue(100)).isEqualTo(2000);
    }

    @Test
    void theFirstSnapshotCutsNothingOffAndWaitsForNobody() {
        missing.set(1);
        assertThat(bytesUntilDue(0)).isEqualTo(800);
    }

    @Test
    void goesOnSoonAfterTheLastOneCaughtUp() {
        missing.set(50);
        for (int bytes = 10; bytes < 1200; bytes += 10) {
            assertThat(rule.isDueAfter(10, 0, 100)).isFalse();
        }
        missing.set(102);
        assertThat(bytesUntilDue(100)).isLessThanOrEqualTo(110);
    }

    @Test
    void writersAndReceiversAreHeldToTheRate() {
        AtomicLong clockNs = new AtomicLong();
        SnapshotRateLimiter throttle = new SnapshotRateLimiter(1000, clockNs::get);
        assertThat(throttle.takeNs(100)).isZero();
        assertThat(throttle.takeNs(500)).isEqualTo(500_000_000);
        clockNs.addAndGet(500_000_000);
        assertThat(throttle.takeNs(100)).isEqualTo(100_000_000);
        clockNs.addAndGet(10_000_000_000L);
        assertThat(throttle.takeNs(100)).isZero();
    }
}
