package io.sluice.tenantmanager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.ControlCommand.QueueSpec;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueMemoryTest {
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);

    /** Room for 1,024 queues. */
    private final QueueMemory memory = new QueueMemory(state, machine, 16 << 20);

    private long index;

    private static ControlCommand tenant(String name, int queueCount) {
        QueueSpec[] queues = IntStream.range(0, queueCount)
                .mapToObj(i -> Commands.queue("q" + i))
                .toArray(QueueSpec[]::new);
        return Commands.tenant(name, Commands.group("g", queues));
    }

    private void apply(ControlCommand command) {
        assertThat(memory.growth(command).refused()).isNull();
        assertThat(machine.apply(++index, Commands.entry(index, command)).result())
                .isInstanceOf(ControlResult.Done.class);
        state.verify();
    }

    @Test
    void aTenantGetsAsManyQueuesAsStayFreeAndAFewInAnyCase() {
        apply(tenant("first", 512));
        assertThat(memory.growth(tenant("first", 513)).refused().message()).contains("513 queues", "SLUICE_HEAP");
        assertThat(memory.growth(tenant("second", 257)).refused()).isNotNull();
        apply(tenant("second", 256));
        apply(tenant("third", 128));
        apply(tenant("small", 100));
    }

    @Test
    void queuesThatExistCanBeChangedAndDeletedOnesMakeRoom() {
        apply(tenant("first", 512));
        apply(tenant("second", 256));
        apply(tenant("first", 512));

        apply(new ControlCommand.DeleteTenant("first"));
        apply(tenant("second", 512));
    }

    @Test
    void requestsOnTheirWayToTheLogCount() {
        QueueMemory.Growth first = memory.reserve(tenant("first", 512));
        assertThat(memory.reserve(tenant("second", 512)).refused()).isNotNull();

        memory.release(first);
        assertThat(memory.reserve(tenant("second", 512)).refused()).isNull();
    }

    @Test
    void requestsThatAddNothingTakeNothingFromOthers() {
        apply(tenant("first", 512));
        assertThat(memory.reserve(tenant("first", 512)).refused()).isNull();
        assertThat(memory.reserve(tenant("over-quota", 2_000)).refused()).isNotNull();

        apply(tenant("second", 256));
    }
}
