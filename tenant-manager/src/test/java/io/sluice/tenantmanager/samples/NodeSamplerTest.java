package io.sluice.tenantmanager.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.metrics.Meters.TenantMeters;
import io.sluice.metrics.ReadableMeters;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.fakes.CountingMeters;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeSamplerTest {
    private final ReadableMeters meters = new ReadableMeters(new CountingMeters());
    private final AtomicLong nowNs = new AtomicLong();
    private final NodeSampler sampler = new NodeSampler(meters, nowNs::get);

    @Test
    void countersBecomeRatesAndGaugesStay() {
        TenantMeters acme = meters.tenant("acme");
        acme.counter("published", "").add(100);
        acme.gauge("ready", "", () -> 70);
        acme.gauge("backlog", "", () -> 40);
        acme.counter("throttled.ms", "", "limit", "publish.messagesPerSecond").add(500);
        nowNs.addAndGet(2_000_000_000L);
        TenantSample first = sampler.sample().get(0);
        assertThat(first.get(SampledMetric.PUBLISHED)).isEqualTo(50);
        assertThat(first.waiting()).isEqualTo(40);
        assertThat(first.throttled()).containsEntry(LimitName.PUBLISH_MESSAGES, 0.25);
        nowNs.addAndGet(1_000_000_000L);
        TenantSample second = sampler.sample().get(0);
        assertThat(second.get(SampledMetric.PUBLISHED)).isZero();
        assertThat(second.waiting()).isEqualTo(40);
    }

    @Test
    void aQuietTenantIsLeftOut() {
        meters.tenant("acme").counter("published", "");
        nowNs.addAndGet(1_000_000_000L);
        assertThat(sampler.sample()).isEmpty();
    }
}
