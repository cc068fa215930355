package io.sluice.tenantmanager.samples;

import static io.sluice.tenantmanager.samples.SampledTenants.tenant;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private final History history = new History(2, 4, 2);

    @Test
    void aPointIsTheAverageOfItsStepAndOldOnesGoFirst() {
        for (int second = 0; second < 10; second++) {
            history.add(List.of(tenant("acme", Map.of(SampledMetric.PUBLISHED, (double) second))));
        }
        assertThat(published("acme")).containsExactly(4.5f, 6.5f, 8.5f);
    }

    @Test
    void aStepWithoutActivityIsZero() {
        history.add(List.of(tenant("acme", Map.of(SampledMetric.PUBLISHED, 4.0))));
        for (int second = 1; second < 6; second++) {
            history.add(List.of());
        }
        assertThat(published("acme")).containsExactly(2f, 0f, 0f);
    }

    @Test
    void theQuietestTenantGivesWayAndActiveOnesStay() {
        history.add(List.of(active("a"), active("b")));
        history.add(List.of(active("b"), active("c")));
        history.add(List.of(active("b"), active("c"), active("d")));
        history.add(List.of(active("b"), active("c"), active("d")));
        assertThat(history.points("a")).isEmpty();
        assertThat(history.points("b")).isNotEmpty();
        assertThat(history.points("c")).isNotEmpty();
        assertThat(history.points("d")).isEmpty();
    }

    @Test
    void aBusyTenantReplacesOneThatIsOnlyConnected() {
        TenantSample connected = tenant("b", Map.of(SampledMetric.CONNECTIONS, 1.0));
        history.add(List.of(active("a"), connected));
        history.add(List.of(active("a"), connected, tenant("noisy", Map.of(SampledMetric.PUBLISHED, 100.0))));
        assertThat(published("noisy")).containsExactly(50f);
        assertThat(history.points("b")).isEmpty();
    }

    @Test
    void aDeletedTenantIsForgotten() {
        history.add(List.of(active("a")));
        history.add(List.of());
        history.forget("a");
        assertThat(history.points("a")).isEmpty();
    }

    private static TenantSample active(String name) {
        return tenant(name, Map.of(SampledMetric.PUBLISHED, 1.0));
    }

    private List<Float> published(String tenant) {
        return history.points(tenant).stream().map(point -> point[0]).toList();
    }
}
