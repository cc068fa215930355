package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogStateMachine.LivePins;
import io.sluice.log.segment.SegmentInfo;
import org.junit.jupiter.api.Test;

/** How the live bytes of a segment of 1,000 bytes count for relocation. */
class CompressedSegmentsTest {
    private record Pins(long plainBytes, double share) implements LivePins {
        @Override
        public long liveBytes(long firstIndex, long lastIndex) {
            return plainBytes;
        }

        @Override
        public double storedShare(long firstIndex, long lastIndex) {
            return share;
        }
    }

    private static long counted(long plainBytes, double share, long usedBytes) {
        return Snapshots.liveBytes(new Pins(plainBytes, share), new SegmentInfo("s", 1, 1, 9, 1_000, usedBytes));
    }

    @Test
    void plainMessagesCountAsTheyAre() {
        assertThat(counted(100, 1, 1_000)).isEqualTo(100);
        assertThat(counted(100, 1, 120)).isEqualTo(100);
    }

    @Test
    void compressedMessagesCountWithTheirStoredSizeButNeverAsNone() {
        assertThat(counted(800, 0.25, 1_000)).isEqualTo(200);
        assertThat(counted(1, 0.0001, 1_000)).isEqualTo(1);
        assertThat(counted(0, 0.25, 1_000)).isZero();
    }

    @Test
    void copiesInASegmentThatWasSealedEarlyAreNotRelocatedAgain() {
        assertThat(counted(800, 0.25, 200)).isEqualTo(800);
    }

    @Test
    void zerosAreNotRelocatedForTheFewBytesThatTheyPin() {
        assertThat(counted(16_000, 0.0001, 1_000)).isEqualTo(1_000);
    }
}
