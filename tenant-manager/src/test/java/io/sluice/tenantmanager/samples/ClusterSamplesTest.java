package io.sluice.tenantmanager.samples;

import static io.sluice.tenantmanager.samples.SampledTenants.tenant;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSamplesTest {
    private static final long SECOND_NS = 1_000_000_000L;

    private final ClusterSamples board = new ClusterSamples();

    @Test
    void addsUpWhatTheNodesCountAndTakesTheLargestPauseOfThem() {
        TenantSample here =
                tenant("acme", Map.of(SampledMetric.PUBLISHED, 10.0, SampledMetric.HELD_BY_PUBLISH_BYTES, 900.0));
        TenantSample there =
                tenant("acme", Map.of(SampledMetric.PUBLISHED, 5.0, SampledMetric.HELD_BY_PUBLISH_BYTES, 700.0));
        board.take("n1", List.of(here), 0);
        board.take("n2", SampleCodec.samples(SampleCodec.write("n2", List.of(there))), 0);
        TenantSample acme = board.tenants(0).get(0);
        assertThat(acme.get(SampledMetric.PUBLISHED)).isEqualTo(15);
        assertThat(acme.throttledShare()).isEqualTo(0.9);
    }

    @Test
    void aSilentNodeNoLongerCounts() {
        board.take("n1", List.of(tenant("acme", Map.of(SampledMetric.PUBLISHED, 10.0))), 0);
        assertThat(board.tenants(3 * SECOND_NS)).hasSize(1);
        assertThat(board.tenants(4 * SECOND_NS)).isEmpty();
    }
}
