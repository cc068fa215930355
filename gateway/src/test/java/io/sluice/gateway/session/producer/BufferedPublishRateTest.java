package io.sluice.gateway.session.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness;
import io.sluice.tenantmanager.api.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients that know no publish credit, as JSON clients, get of their tenant's rate. */
final class BufferedPublishRateTest {
    private static final int SECONDS = 10;

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void getTheRateAndNoMore(long perSecond) {
        Harness harness = new Harness(new Limits.Rate(perSecond, perSecond));
        AtomicLong confirmed = new AtomicLong();
        List<BufferedFlooder> flooders = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            flooders.add(new BufferedFlooder(
                    i < 2 ? harness.loop : harness.elsewhere, harness.time, i % 2 == 0, confirmed::incrementAndGet));
        }
        run(harness, flooders, 2);
        confirmed.set(0);
        run(harness, flooders, SECONDS);
        assertThat(100.0 * confirmed.get() / (perSecond * SECONDS)).isBetween(95.0, 105.0);
    }

    private static void run(Harness harness, List<BufferedFlooder> flooders, int seconds) {
        for (int ms = 0; ms < seconds * 1_000; ms++) {
            harness.time.pass(1);
            flooders.forEach(BufferedFlooder::step);
            harness.time.run();
        }
    }
}
