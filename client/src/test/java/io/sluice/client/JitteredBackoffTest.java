package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JitteredBackoffTest {
    @Test
    void doublesUpToItsBoundAndStartsOverWhenReset() {
        JitteredBackoff backoff = new JitteredBackoff(10, 50, () -> 1.0);
        assertThat(new long[] {backoff.nextMs(), backoff.nextMs(), backoff.nextMs(), backoff.nextMs()})
                .containsExactly(10, 20, 40, 50);
        backoff.reset();
        assertThat(backoff.nextMs()).isEqualTo(10);
    }

    @Test
    void byDefaultAClientTriesEverySecondHoweverLongItsNodeIsDown() {
        ClientOptions options =
                ClientOptions.builder().seeds("node:1").tenant("t").key("k").build();
        assertThat(options.maxBackoffMs()).isEqualTo(1_000);
    }

    @Test
    void drawsFromTheUpperHalf() {
        assertThat(new JitteredBackoff(100, 100, () -> 0.0).nextMs()).isEqualTo(50);
    }
}
