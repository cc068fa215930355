package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PrefetchCountTest {
    private static final long MILLI_NS = 1_000_000;

    @Test
    void growsToItsBoundWhileMessagesAreAckedFast() {
        PrefetchCount count = new PrefetchCount(0);
        for (int ms = 0; ms < 500; ms++) {
            boolean unused = count.received(500, ms * MILLI_NS);
        }
        assertThat(count.value()).isEqualTo(PrefetchCount.MAX_COUNT);
    }

    @Test
    void staysLowWhereTheHandlerIsSlow() {
        PrefetchCount count = new PrefetchCount(0);
        assertThat(count.received(PrefetchCount.MIN_COUNT, 0)).isFalse();
        for (int ms = 10; ms < 10_000; ms += 10) {
            assertThat(count.received(1, ms * MILLI_NS)).isFalse();
        }
        assertThat(count.value()).isEqualTo(PrefetchCount.MIN_COUNT);
    }

    @Test
    void aFirstBurstSaysNothingAboutTheHandler() {
        PrefetchCount count = new PrefetchCount(0);
        assertThat(count.received(PrefetchCount.MIN_COUNT, 0)).isFalse();
        assertThat(count.received(PrefetchCount.MIN_COUNT, MILLI_NS)).isTrue();
    }

    /** As on a long way, or beside others who keep the server busy. */
    @Test
    void growsWhereTheRoundTripTakesLongerThanTheHandler() {
        PrefetchCount count = new PrefetchCount(0);
        for (int trip = 1; trip <= 20; trip++) {
            long nowNs = 300L * trip * MILLI_NS;
            count.acked(trip - 1, nowNs);
            boolean unused = count.received(count.value(), nowNs);
            count.acking(trip, nowNs);
        }
        assertThat(count.value()).isEqualTo(PrefetchCount.MAX_COUNT);
    }

    @Test
    void staysLowWhereAHandlerTakesAllAndAcksLate() {
        PrefetchCount count = new PrefetchCount(0);
        for (int batch = 1; batch <= 20; batch++) {
            count.acked(batch - 1, (1_000L * batch + 1) * MILLI_NS);
            assertThat(count.received(count.value(), (1_000L * batch + 1) * MILLI_NS))
                    .isFalse();
            count.acking(batch, 1_000L * (batch + 1) * MILLI_NS);
        }
    }

    @Test
    void keepsWhatTheApplicationSaid() {
        PrefetchCount count = new PrefetchCount(7);
        for (int ms = 0; ms < 100; ms++) {
            assertThat(count.received(500, ms * MILLI_NS)).isFalse();
        }
        assertThat(count.value()).isEqualTo(7);
    }
}
