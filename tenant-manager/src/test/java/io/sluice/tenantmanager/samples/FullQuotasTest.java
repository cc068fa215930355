package io.sluice.tenantmanager.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullQuotasTest {
    private final ControlState state = new ControlState();
    private long index;

    FullQuotasTest() {
        apply(new NodeCommand.EnterNode("n1", FormatVersion.NEWEST, List.of("n1"), 2, 1, List.of(), false));
        apply(Commands.tenant(
                "acme", Commands.group("a", Commands.queue("q")), Commands.group("b", Commands.queue("q"))));
    }

    private void apply(ControlCommand command) {
        new ControlMachine(state).apply(++index, Commands.entry(index, command));
    }

    private void limit(LimitName name, long max) {
        LimitPatch limits = new LimitPatch(false, Map.of(name, Amount.quota(max)), List.of(), null);
        apply(new ControlCommand.PutTenant(
                "acme", null, null, limits, null, List.of(), List.of(), true, 1, 1, null, null));
    }

    private Optional<Finding> find(Map<SampledMetric, Double> figures) {
        return FullQuotas.find(state, List.of(SampledTenants.tenant("acme", figures)));
    }

    @ParameterizedTest
    @CsvSource({
        "STORAGE_BYTES, STORAGE_BYTES, 178, exceeded",
        "STORAGE_BYTES, STORAGE_BYTES, 96, nearly full",
        "STORAGE_BYTES, STORAGE_BYTES, 94,",
        "CONNECTIONS, CONNECTIONS, 100, full",
        "CONNECTIONS, CONNECTIONS, 99,",
        "UNACKED_MESSAGES, UNACKED, 100, full",
        "UNACKED_MESSAGES, UNACKED, 99,"
    })
    void reportsAQuotaThatIsUsedUpWithoutAnyRefusal(LimitName limit, SampledMetric metric, double used, String level) {
        limit(limit, 100);

        assertThat(find(Map.of(metric, used)).map(Finding::title))
                .isEqualTo(Optional.ofNullable(level).map(is -> "The quota " + limit.label() + " of acme is " + is));
    }

    @ParameterizedTest
    @CsvSource({"QUEUES", "GROUPS"})
    void reportsQueuesAndGroupsOnlyAboveTheirLimit(LimitName limit) {
        limit(limit, 2);
        assertThat(find(Map.of(SampledMetric.READY, 1.0))).isEmpty();
        limit(limit, 1);
        assertThat(find(Map.of(SampledMetric.READY, 1.0)).orElseThrow().detail())
                .contains("uses 2 of 1");
    }

    @Test
    void namesThePulsarTopicsWhoseAckedMessagesCount() {
        Map<SampledMetric, Double> full = Map.of(SampledMetric.STORAGE_BYTES, 100.0);
        definePulsarTopic(Map.of("form", "stream", "keepUnacked", true));
        assertThat(find(full).orElseThrow().detail()).contains("such as a/orders (1 in all)", "set evictAcked=true");

        definePulsarTopic(Map.of("evictAcked", true));
        assertThat(find(full).orElseThrow().detail()).doesNotContain("evictAcked");
    }

    private void definePulsarTopic(Map<String, Object> options) {
        var topic = new ControlCommand.QueueSpec("orders", options, Map.of("pulsar.topic", "created"));
        apply(Commands.tenant("acme", Commands.group("a", topic)));
        limit(LimitName.STORAGE_BYTES, 100);
    }

    @Test
    void namesTheQuotaThatIsExceededMost() {
        limit(LimitName.CONNECTIONS, 10);
        limit(LimitName.STORAGE_BYTES, 100);

        Map<SampledMetric, Double> figures =
                Map.of(SampledMetric.CONNECTIONS, 10.0, SampledMetric.STORAGE_BYTES, 150.0);
        assertThat(find(figures).orElseThrow().limit()).isEqualTo("storageBytes");
    }
}
