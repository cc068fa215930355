package io.sluice.tenantmanager.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.fakes.RecordingShards;
import java.io.IOException;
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
}
