package io.sluice.tenantmanager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DefinitionSizes;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DefinitionHeapTest {
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);

    /** One tenant can have some 550 queues. */
    private final HeapAccount account = new HeapAccount(4_900_000);

    private final DefinitionHeap memory = new DefinitionHeap(state, machine, account);

    private long index;

    private static ControlCommand tenant(String name, int queueCount) {
        QueueSpec[] queues = IntStream.range(0, queueCount)
                .mapToObj(i -> Commands.queue("q" + i))
                .toArray(QueueSpec[]::new);
        return Commands.tenant(name, Commands.group("g", queues));
    }

    private void apply(ControlCommand command) {
        assertThat(memory.growth(command).refused()).isNull();
        chargeShards(-1);
        ControlMachine.Applied applied = machine.apply(++index, Commands.entry(index, command));
        assertThat(applied.result()).isInstanceOf(ControlResult.Done.class);
        state.verify();
        memory.count(applied.tenants());
        chargeShards(1);
    }

    private void chargeShards(int sign) {
        state.tenants()
                .values()
                .forEach(each -> account.charge(each.id(), HeapUse.QUEUES, sign * DefinitionSizes.inShards(each)));
    }

    private static ControlCommand change(Map<String, Object> options, Map<String, String> labels) {
        return Commands.tenant("first", Commands.group("g", new QueueSpec("events", options, labels)));
    }

    @Test
    void aTenantOverItsShareSetsBoundsButAddsNoTexts() {
        apply(tenant("first", 512));
        apply(change(Map.of("form", "topic"), Map.of()));
        account.charge(99, HeapUse.BACKLOG, 1 << 20);
        apply(change(Map.of("maxMessages", 5), Map.of()));
        assertThat(memory.growth(change(Map.of(), Map.of("a", "b"))).refused()).isNotNull();
        assertThat(memory.growth(change(Map.of("form", "topic", "subscriptions", Map.of("s", "#")), Map.of()))
                        .refused())
                .isNotNull();
    }

    @Test
    void theHeapThatADeletionKeepsIncludesNoAdvance() {
        DefinitionHeap.Growth creation = memory.reserve(tenant("first", 10));
        apply(tenant("first", 10));
        memory.logged(creation);
        assertThat(memory.advancedForNewTenantsBytes()).isPositive().isEqualTo(creation.shardBytes());
        memory.counted(creation);

        DefinitionHeap.Growth growth = memory.reserve(tenant("first", 100));
        apply(tenant("first", 100));
        memory.logged(growth);
        long keptBytes = memory.keptBytes(state.tenant("first"), 0);
        memory.counted(growth);
        assertThat(growth.shardBytes()).isPositive();
        assertThat(memory.keptBytes(state.tenant("first"), 0)).isEqualTo(keptBytes);
    }

    @Test
    void aRestoredStateIsChargedAnewAndADeletedTenantNotAtAll() {
        apply(tenant("first", 512));
        HeapAccount restarted = new HeapAccount(1_000);
        new DefinitionHeap(state, machine, restarted).countAll();
        assertThat(restarted.usedBytes()).isEqualTo(DefinitionSizes.inControl(state.tenant("first")));
        apply(new ControlCommand.DeleteTenant("first"));
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void aTenantGetsQueuesUpToItsShare() {
        apply(tenant("first", 512));
        assertThat(memory.growth(tenant("first", 600)).refused().message()).contains("600 queues", "SLUICE_HEAP");
        assertThat(memory.growth(tenant("second", 257)).refused()).isNotNull();
        apply(tenant("second", 128));
        apply(tenant("third", 50));
        apply(tenant("small", 10));
    }

    @Test
    void queuesThatExistCanBeChangedAndDeletedOnesMakeRoom() {
        apply(tenant("first", 512));
        apply(tenant("second", 128));
        apply(tenant("first", 512));

        apply(new ControlCommand.DeleteTenant("first"));
        apply(tenant("second", 512));
    }

    @Test
    void requestsOnTheirWayToTheLogCount() {
        DefinitionHeap.Growth first = memory.reserve(tenant("first", 512));
        assertThat(memory.reserve(tenant("second", 512)).refused()).isNotNull();

        memory.logged(first);
        memory.counted(first);
        assertThat(memory.reserve(tenant("second", 512)).refused()).isNull();
    }

    @Test
    void requestsThatAddNothingTakeNothingFromOthers() {
        apply(tenant("first", 512));
        assertThat(memory.reserve(tenant("first", 512)).refused()).isNull();
        assertThat(memory.reserve(tenant("over-quota", 2_000)).refused()).isNotNull();

        apply(tenant("second", 128));
    }
}
