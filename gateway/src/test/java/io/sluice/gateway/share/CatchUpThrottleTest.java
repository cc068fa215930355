package io.sluice.gateway.share;

import static io.sluice.gateway.share.CatchUpThrottle.BYTES_PER_MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpThrottleTest {
    private double level = 10;
    private final CatchUpThrottle turns = new CatchUpThrottle(() -> level);

    @Test
    void linksShareOneScheduleInProportionToTheLevelAndTheirReads() {
        assertThat(turns.nextReadMs(100, BYTES_PER_MILLISECOND)).isEqualTo(110);
        assertThat(turns.nextReadMs(100, 2 * BYTES_PER_MILLISECOND)).isEqualTo(130);
        level = 2;
        assertThat(turns.nextReadMs(500, BYTES_PER_MILLISECOND)).isEqualTo(502);
    }

    @Test
    void aSmallReadDoesNotWaitBehindTheOthers() {
        assertThat(turns.nextReadMs(100, BYTES_PER_MILLISECOND)).isEqualTo(110);
        assertThat(turns.nextReadMs(100, CatchUpThrottle.MIN_READ_BYTES - 1)).isEqualTo(100);
    }

    @Test
    void theWaitHasALimitAndEndsWithTheContention() {
        assertThat(turns.nextReadMs(100, Integer.MAX_VALUE)).isEqualTo(100 + CatchUpThrottle.MAX_WAIT_MS);
        level = 0.5;
        assertThat(turns.nextReadMs(200, BYTES_PER_MILLISECOND)).isEqualTo(200);
        level = 10;
        assertThat(turns.nextReadMs(200, BYTES_PER_MILLISECOND)).isEqualTo(210);
    }
}
