package io.sluice.tenantmanager.samples;

import static io.sluice.tenantmanager.samples.SampledTenants.tenant;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.samples.Finding.Kind;
import io.sluice.tenantmanager.spi.ClusterView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
    private static final ClusterView.Node UP = new ClusterView.Node("n1", "a:1", "a:2", "a:3", true, 1L << 40, false);
    private static final ClusterView.Node SILENT = new ClusterView.Node("n2", "", "", "", false, -1, false);
    private static final ClusterView.Node FULL = new ClusterView.Node("n3", "a:1", "a:2", "a:3", true, 100, true);
    private static final ClusterView.Shard LED = new ClusterView.Shard("shard-0", "n1", List.of(), 0);
    private static final ClusterView.Shard LEADERLESS = new ClusterView.Shard("shard-1", "", List.of(), 0);

    private static final TenantSample REFUSED = tenant("full", Map.of(SampledMetric.REFUSED_FOR_STORAGE_BYTES, 12.0));
    private static final TenantSample HELD = tenant("fast", Map.of(SampledMetric.HELD_BY_PUBLISH_MESSAGES, 940.0));
    private static final TenantSample WAITS = tenant(
            "acme",
            Map.of(SampledMetric.LOG_BYTES, 1e6, SampledMetric.LOG_WAIT_MS, 380.0, SampledMetric.LOG_COMMANDS, 10.0));
    private static final TenantSample FLOODS = tenant(
            "noisy",
            Map.of(SampledMetric.LOG_BYTES, 9e6, SampledMetric.LOG_WAIT_MS, 900.0, SampledMetric.LOG_COMMANDS, 10.0));

    @Test
    void theWorstComesFirst() {
        List<TenantSample> tenants = List.of(REFUSED, HELD, WAITS, FLOODS);
        assertThat(kind(List.of(UP, SILENT, FULL), List.of(LED, LEADERLESS), tenants))
                .isEqualTo(Kind.SHARD_WITHOUT_LEADER);
        assertThat(kind(List.of(UP, SILENT, FULL), List.of(LED), tenants)).isEqualTo(Kind.NODE_SILENT);
        assertThat(kind(List.of(UP, FULL), List.of(LED), tenants)).isEqualTo(Kind.DISK_SHORT);
        TenantSample stopped = tenant("hit", Map.of(SampledMetric.QUARANTINED_GROUPS, 1.0));
        assertThat(kind(List.of(UP), List.of(LED), List.of(REFUSED, stopped))).isEqualTo(Kind.GROUP_QUARANTINED);
        assertThat(kind(List.of(UP), List.of(LED), tenants)).isEqualTo(Kind.TENANT_REFUSED);
        assertThat(kind(List.of(UP), List.of(LED), List.of(HELD, WAITS, FLOODS)))
                .isEqualTo(Kind.TENANT_WAITS);
        assertThat(kind(List.of(UP), List.of(LED), List.of(HELD, FLOODS))).isEqualTo(Kind.TENANT_HELD_BACK);
        TenantSample hung = tenant("hung", Map.of(SampledMetric.HUNG_QUEUES, 1.0));
        assertThat(kind(List.of(UP), List.of(LED), List.of(FLOODS, hung))).isEqualTo(Kind.CONSUMER_HUNG);
        TenantSample restored = tenant("restored", Map.of(SampledMetric.EXPIRY_HOLDS, 1.0));
        assertThat(kind(List.of(UP), List.of(LED), List.of(FLOODS, restored))).isEqualTo(Kind.EXPIRY_HELD);
        assertThat(kind(List.of(UP), List.of(LED), List.of(FLOODS))).isEqualTo(Kind.FINE);
    }

    @Test
    void oneTenantsHungConsumerHidesNoFindingOfTheOperator() {
        TenantSample hung = tenant("hung", Map.of(SampledMetric.HUNG_QUEUES, 1.0));
        TenantSample restored = tenant("restored", Map.of(SampledMetric.EXPIRY_HOLDS, 1.0));
        assertThat(kind(List.of(UP), List.of(LED), List.of(hung, restored))).isEqualTo(Kind.EXPIRY_HELD);

        Finding zoneRisk = Finding.of(Kind.ZONE_RISK, "title", "detail");
        assertThat(find(List.of(UP), List.of(LED), List.of(hung), 3).orWorse(zoneRisk))
                .isEqualTo(zoneRisk);
        assertThat(find(List.of(UP), List.of(LED), List.of(REFUSED), 3)
                        .orWorse(zoneRisk)
                        .kind())
                .isEqualTo(Kind.TENANT_REFUSED);
    }

    @Test
    void aWaitingTenantIsNamedWithTheOneThatFillsTheLog() {
        Finding finding = find(List.of(UP), List.of(LED), List.of(WAITS, FLOODS), 3);
        assertThat(finding.title()).isEqualTo("acme waits behind noisy");
        assertThat(finding.detail()).contains("38 ms", "usually 3 ms", "90 %");
        assertThat(finding.cause()).isEqualTo("noisy");
    }

    @Test
    void nobodyIsBlamedWhileNobodyWritesMuch() {
        TenantSample small = tenant("noisy", Map.of(SampledMetric.LOG_BYTES, 9e3, SampledMetric.LOG_COMMANDS, 10.0));
        TenantSample waits = tenant(
                "acme",
                Map.of(
                        SampledMetric.LOG_BYTES,
                        1e3,
                        SampledMetric.LOG_WAIT_MS,
                        380.0,
                        SampledMetric.LOG_COMMANDS,
                        10.0));
        Finding finding = find(List.of(UP), List.of(LED), List.of(waits, small), 3);
        assertThat(finding.kind()).isEqualTo(Kind.LOG_SLOW);
        assertThat(finding.cause()).isEmpty();
    }

    @Test
    void aWaitThatIsUsualForATenantIsNoFinding() {
        assertThat(find(List.of(UP), List.of(LED), List.of(WAITS, FLOODS), 20).kind())
                .isEqualTo(Kind.FINE);
    }

    @Test
    void hazelcastIsMentionedOnlyWithSeveralNodes() {
        ClusterView.Node second = new ClusterView.Node("n2", "a:1", "a:2", "a:3", true, 100, false);

        assertThat(find(List.of(UP), List.of(LED), List.of(HELD), 3).detail())
                .contains("throttled 94 % of the time")
                .doesNotContain("Hazelcast");
        assertThat(find(List.of(UP, second), List.of(LED), List.of(HELD), 3).detail())
                .contains("throttled 94 % of the time", "Hazelcast is slow");
    }

    private static Kind kind(List<ClusterView.Node> nodes, List<ClusterView.Shard> shards, List<TenantSample> tenants) {
        return find(nodes, shards, tenants, 3).kind();
    }

    private static Finding find(
            List<ClusterView.Node> nodes, List<ClusterView.Shard> shards, List<TenantSample> tenants, double usualMs) {
        return new Diagnosis(nodes, shards, tenants, tenant -> usualMs).find();
    }
}
