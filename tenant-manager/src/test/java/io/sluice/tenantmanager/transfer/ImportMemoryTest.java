package io.sluice.tenantmanager.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.archive.ArchiveReader;
import io.sluice.archive.ArchiveWriter;
import io.sluice.archive.Item;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ImportMemoryTest {
    private static final long MB = 1 << 20;

    private final HeapAccount heap = new HeapAccount(260 * MB);
    private final TransferQueue.Ticket impatient = new TransferQueue(1, 0).enter(() -> {});

    private ImportMemory admit(long heapMb, long usedMb, Long stateBytes) throws IOException {
        heap.charge(1, HeapUse.BACKLOG, usedMb * MB - heap.usedBytes());
        ImportMemory room = new ImportMemory(heapMb * MB, heap, impatient);
        room.admit(80 << 20, 80 * MB, stateBytes);
        return room;
    }

    @Test
    void takesOneLargeTenantAtATime() throws IOException {
        ImportMemory first = admit(512, 0, 120 * MB);
        assertThatThrownBy(() -> admit(512, 0, 120 * MB)).hasMessageContaining("another large tenant");
        first.close();
        admit(512, 0, 120 * MB).close();
    }

    @Test
    void recordsAreChargedBeforeTheyAreReadAndImagesBeforeTheyAreDecoded() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        ArchiveWriter writer = new ArchiveWriter(archive, 0);
        writer.write(new Item.ImagePart(ByteBuffer.allocate(1 << 20)));
        writer.finish();
        try (ImportMemory room = new ImportMemory(512 * MB, heap, impatient)) {
            room.partEnded();
            ArchiveReader cut =
                    new ArchiveReader(new ByteArrayInputStream(archive.toByteArray(), 0, 100), 2 * MB, room);
            assertThatThrownBy(cut::next).hasMessageContaining("ends early");
            assertThat(heap.heldBytes(HeapAccount.IMPORTED)).isGreaterThanOrEqualTo(3 * MB);

            room.admit(1 << 20, MB, null);
            assertThat(heap.heldBytes(HeapAccount.IMPORTED)).isGreaterThanOrEqualTo(13 * MB);
        }
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void aFullNodeTakesTheLargestRecordAndImageOfOneImportAtATime() throws IOException {
        heap.charge(1, HeapUse.BACKLOG, 300 * MB);
        ImportMemory first = new ImportMemory(512 * MB, heap, impatient);
        first.admitRecord(32 << 20);
        first.admit(16 << 20, 16 * MB, null);

        ImportMemory second = new ImportMemory(512 * MB, heap, impatient);
        assertThatThrownBy(() -> second.admitRecord(1 << 20)).hasMessageContaining("no memory for another import");
        first.close();
        second.admitRecord(1 << 20);
    }

    @Test
    void importsOnAFullNodeNeedTheLoanOnlyForOneImageAtATime() throws IOException {
        heap.charge(1, HeapUse.BACKLOG, 300 * MB);
        try (ImportMemory first = new ImportMemory(512 * MB, heap, impatient);
                ImportMemory second = new ImportMemory(512 * MB, heap, impatient)) {
            first.partEnded();
            second.partEnded();
            second.admitRecord(30 << 20);
            second.admitRecord(1 << 20);
            first.admit(10 << 20, 10 * MB, null);
            assertThat(heap.heldBytes(HeapAccount.IMPORTED)).isGreaterThanOrEqualTo(3 * MB);

            assertThatThrownBy(() -> second.admitRecord(30 << 20)).hasMessageContaining("no memory for another");

            first.partEnded();
            first.admitRecord(1 << 20);
            second.admit(10 << 20, 10 * MB, null);
        }
        assertThat(heap.heldBytes(HeapAccount.IMPORTED)).isZero();
    }

    @Test
    void namesAHeapThatIsEnough() throws IOException {
        assertThatThrownBy(() -> admit(512, 200, 120 * MB)).hasMessageContaining("SLUICE_HEAP to 801m");
        admit(801, 200, 120 * MB).close();
        assertThatThrownBy(() -> admit(512, 0, null)).hasMessageContaining("1/32");
    }

    @Test
    void anImportWaitsUntilTheOtherOneEnds() throws IOException {
        ImportMemory first = admit(512, 0, 120 * MB);
        try (ImportMemory second = new ImportMemory(512 * MB, heap, new TransferQueue(1, 60_000).enter(first::close))) {
            second.admit(80 << 20, 80 * MB, 120 * MB);
            assertThatThrownBy(() -> admit(512, 0, 120 * MB)).hasMessageContaining("another large tenant");
        }
    }

    @Test
    void anImportMustFitBesideTheTenantThatItHasWaitedFor() throws IOException {
        ImportMemory first = admit(512, 0, 120 * MB);
        TransferQueue.Ticket ticket = new TransferQueue(1, 60_000).enter(() -> {
            heap.charge(2, HeapUse.BACKLOG, 120 * MB);
            first.close();
        });
        try (ImportMemory second = new ImportMemory(512 * MB, heap, ticket)) {
            assertThatThrownBy(() -> second.admit(80 << 20, 80 * MB, 120 * MB)).hasMessageContaining("SLUICE_HEAP");
        }
    }
}
