package io.sluice.tenantmanager.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.fakes.RecordingShards;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantExportTest {
    private final ControlState state = new ControlState();
    private final HeapAccount heap = new HeapAccount(250 << 20);

    TenantExportTest() {
        new ControlMachine(state).apply(1, Commands.entry(1, Commands.tenant("acme")));
    }

    @Test
    void piecesAreChargedBeforeTheFirstIsRead() throws IOException {
        try (TenantExport export = new TenantExport(state, new RecordingShards(), heap)) {
            long tenantId = export.capture("acme").tenant().id();
            assertThat(heap.heldBytes(tenantId, HeapUse.BUFFERS)).isEqualTo(512 << 10);
        }
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void aTenantThatHasFilledTheAccountIsExported() throws IOException {
        heap.charge(state.tenant("acme").id(), HeapUse.BACKLOG, heap.capacityBytes());
        for (int i = 0; i < 2; i++) {
            try (TenantExport export = new TenantExport(state, new RecordingShards(), heap)) {
                assertThat(export.capture("acme").tenant().name()).isEqualTo("acme");
            }
        }
    }

    @Test
    void anExportWaitsUntilTheOtherOneEnds() throws IOException {
        heap.charge(state.tenant("acme").id(), HeapUse.BACKLOG, heap.capacityBytes());
        try (TenantExport first = new TenantExport(state, new RecordingShards(), heap);
                TenantExport second = new TenantExport(state, new RecordingShards(), heap)) {
            first.capture("acme");
            TransferQueue.Ticket ticket = new TransferQueue(1, 60_000).enter(first::close);
            assertThat(ticket.awaitMemory(() -> second.capture("acme")).tenant().name())
                    .isEqualTo("acme");
        }
    }

    @Test
    void anExportWaitsForTheMemoryOfAShardsLeaderAndHoldsNothingMeanwhile() {
        ControlMachine machine = new ControlMachine(state);
        machine.apply(2, Commands.entry(2, Commands.tenant("shop", Commands.group("orders"))));
        machine.apply(
                3,
                Commands.entry(
                        3,
                        new ControlCommand.ConfirmTasks(
                                List.copyOf(state.tasks().keySet()))));
        RecordingShards shards = new RecordingShards();
        shards.exports = ask -> Future.failedFuture(ExportAsk.NO_MEMORY);
        TransferQueue.Ticket ticket = new TransferQueue(1, 60_000).enter(() -> {
            throw new IOException("waits with " + heap.usedBytes() + " bytes");
        });
        try (TenantExport export = new TenantExport(state, shards, heap)) {
            assertThatThrownBy(() -> ticket.awaitMemory(() -> export.capture("shop")))
                    .hasMessage("waits with 0 bytes");
        }
    }
}
