package io.sluice.queuegroups.shard.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sluice.log.api.LogStateMachine.LivePins;
import org.junit.jupiter.api.Test;

class CompressionRatiosTest {
    private final CompressionRatios ratios = new CompressionRatios();

    /** Each entry in this range has 1,000 live bytes. */
    private static LivePins live(long from, long to) {
        return (first, last) -> 1_000 * Math.max(0, Math.min(last, to) - Math.max(first, from) + 1);
    }

    private void add(long first, long last, int storedBytes) {
        for (long index = first; index <= last; index++) {
            ratios.add(index, 1_000, storedBytes, storedBytes == 1_000 ? 1_000 : 0);
        }
    }

    @Test
    void weighsOnlyTheLiveMessages() {
        add(0, 159, 1_000);
        assertThat(ratios.isEmpty()).isTrue();
        add(160, 319, 200);
        add(320, 639, 1_000);

        assertThat(ratios.storedShare(live(160, 319), 0, 639)).isCloseTo(0.2, within(0.001));
        assertThat(ratios.storedShare(live(0, 319), 0, Long.MAX_VALUE)).isCloseTo(0.6, within(0.001));
        assertThat(ratios.storedShare(live(0, 639), 200, 210)).isCloseTo(0.2, within(0.001));
        assertThat(ratios.storedShare(live(0, 639), 320, 639)).isEqualTo(1);
        assertThat(ratios.storedShare(live(0, 100), 0, 639)).isEqualTo(1);

        ratios.removeDead(live(0, 100));
        assertThat(ratios.isEmpty()).isTrue();
    }

    @Test
    void aBacklogWithoutCompressionCountsInFullBesideACompressingNeighbour() {
        for (long index = 0; index < 160; index++) {
            ratios.add(index, 5_000, 1_800, 1_000);
        }
        assertThat(ratios.storedShare(live(0, 159), 0, 159)).isEqualTo(1);
        assertThat(ratios.storedShare(live(0, 159), 32, 63)).isCloseTo(1, within(0.001));
        assertThat(ratios.storedShare((first, last) -> 5_000 * (last - first + 1), 0, 159))
                .isCloseTo(0.36, within(0.001));
    }

    @Test
    void continuesAfterASnapshotAndIgnoresADamagedOne() {
        add(0, 20, 200);
        byte[] encoded = ratios.encode();
        CompressionRatios restored = CompressionRatios.decode(encoded);
        restored.add(21, 21_000, 21_000, 0);
        restored.add(22, 42_000, 0, 0);
        assertThat(restored.storedShare(live(0, 22), 0, 22)).isCloseTo(0.3, within(0.001));

        encoded[20]++;
        assertThat(CompressionRatios.decode(encoded).isEmpty()).isTrue();
    }

    @Test
    void hasALimitedSizeAndCountsThePlainEntriesBetweenJoinedRanges() {
        long end = 32L * 3 * CompressionRatios.MAX_RANGES;
        for (long index = 0; index < end; index += 32) {
            add(index, index + 15, 200);
            add(index + 16, index + 31, 1_000);
        }
        assertThat(ratios.size()).isLessThanOrEqualTo(CompressionRatios.MAX_RANGES);
        assertThat(ratios.storedShare(live(0, end), 0, end)).isCloseTo(0.6, within(0.01));
    }
}
