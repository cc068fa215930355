package io.sluice.tenantmanager.transfer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class ImportRoomTest {
    private static final long MB = 1 << 20;

    private final Semaphore large = new Semaphore(1);

    private ImportRoom admit(long heapMb, long usedMb, Long stateBytes) throws TransferRefused {
        ImportRoom room = new ImportRoom(heapMb * MB, usedMb * MB, large);
        room.admit(80 << 20, 80 * MB, stateBytes);
        return room;
    }

    @Test
    void takesOneLargeTenantAtATime() throws TransferRefused {
        ImportRoom first = admit(512, 0, 120 * MB);
        assertThatThrownBy(() -> admit(512, 0, 120 * MB)).hasMessageContaining("another large tenant");
        first.close();
        admit(512, 0, 120 * MB).close();
    }

    @Test
    void namesAHeapThatIsEnough() throws TransferRefused {
        assertThatThrownBy(() -> admit(512, 200, 120 * MB)).hasMessageContaining("SLUICE_HEAP to 801m");
        admit(801, 200, 120 * MB).close();
        assertThatThrownBy(() -> admit(512, 0, null)).hasMessageContaining("1/32");
    }
}
