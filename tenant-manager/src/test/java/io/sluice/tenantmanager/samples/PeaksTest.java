package io.sluice.tenantmanager.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeaksTest {
    private final Peaks peaks = new Peaks();

    private void publish(int seconds, int perSecond) {
        double[] values = new double[SampledMetric.COUNT];
        values[SampledMetric.PUBLISHED.ordinal()] = perSecond;
        values[SampledMetric.BYTES_IN.ordinal()] = 200 * perSecond;
        for (int i = 0; i < seconds; i++) {
            peaks.add(List.of(new TenantSample("acme", values)));
        }
    }

    @Test
    void aPeakCountsAtOnceAndForAnHour() {
        publish(1, 500);
        Peak peak = peaks.of("acme", 0, 0);
        assertThat(peak.of(LimitName.PUBLISH_MESSAGES)).isEqualTo(500);
        assertThat(peak.sustained(LimitName.PUBLISH_MESSAGES)).isEqualTo(50);
        assertThat(peak.averageBytes()).isEqualTo(200);
        publish(3_600, 3);
        assertThat(peaks.of("acme", 0, 0).of(LimitName.PUBLISH_MESSAGES)).isEqualTo(500);
        publish(900, 3);
        assertThat(peaks.of("acme", 0, 0).of(LimitName.PUBLISH_MESSAGES)).isEqualTo(3);
        peaks.forget("acme");
        assertThat(peaks.of("acme", 0, 0).isActive()).isFalse();
    }

    @Test
    void bytesThatAreCountedBeforeTheirMessagesDoNotRaiseTheSize() {
        for (int[] second : new int[][] {{1, 1_000_000}, {4_999, 0}}) {
            double[] values = new double[SampledMetric.COUNT];
            values[SampledMetric.PUBLISHED.ordinal()] = second[0];
            values[SampledMetric.BYTES_IN.ordinal()] = second[1];
            peaks.add(List.of(new TenantSample("acme", values)));
        }
        Peak peak = peaks.of("acme", 0, 0);
        assertThat(peak.averageBytes()).isEqualTo(200);
        assertThat(peak.of(LimitName.MESSAGE_BYTES)).isZero();
    }

    @Test
    void theRecordedTimeBeginsWhenTheNodeServesClients() {
        long tenMinutesNs = 600_000_000_000L;
        assertThat(peaks.of("acme", 0, tenMinutesNs).recordedMs()).isZero();
        peaks.begin(tenMinutesNs);
        assertThat(peaks.of("acme", 0, tenMinutesNs + 2_000_000_000L).recordedMs())
                .isEqualTo(2_000);
    }
}
