package io.sluice.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateSearchTest {
    @ParameterizedTest
    @ValueSource(ints = {200, 1_234, 9_999, 10_000, 10_001, 480_000})
    void findsTheLimitToWithinATwelfth(int limit) throws Exception {
        assertThat(RateSearch.highest(10_000, rate -> rate <= limit)).isBetween(limit * 12 / 13 - 1, limit);
    }

    @Test
    void returnsZeroIfTheLowestRateFails() throws Exception {
        assertThat(RateSearch.highest(10_000, rate -> rate < RateSearch.MIN_RATE))
                .isZero();
    }
}
