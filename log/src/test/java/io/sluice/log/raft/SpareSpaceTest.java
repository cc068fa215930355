package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.RecordType;
import io.sluice.log.segment.SegmentInfo;
import io.sluice.log.segment.SegmentOptions;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.spi.CrashFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two logs with ten spare files each, on a disk that something else fills. */
final class SpareSpaceTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final long RESERVE_BYTES = 6 * SEGMENT_BYTES;

    private final CrashFiles files = new CrashFiles(1);
    private final List<SegmentStore> logs = new ArrayList<>();
    private final SpareSpace space = new SpareSpace(RESERVE_BYTES, this::freeBytes);
    private long sizeBytes;

    private long freeBytes() {
        return sizeBytes - logs.stream().mapToLong(SegmentStore::diskBytes).sum();
    }

    private void leaveFree(long bytes) {
        sizeBytes += bytes - freeBytes();
    }

    @BeforeEach
    void open() throws IOException {
        for (String name : List.of("/a/segments", "/b/segments")) {
            SegmentStore store =
                    SegmentStore.open(files, Path.of(name), new SegmentOptions(SEGMENT_BYTES, 2, 1), failure -> {});
            for (int index = 1; index <= 10; index++) {
                awaitMaintenance(store);
                store.append(List.of(new LogRecord(index, 1, RecordType.DATA, ByteBuffer.allocate(40_000))));
            }
            store.truncatePrefix(10);
            awaitMaintenance(store);
            store.markDead(store.sealed().stream().map(SegmentInfo::name).toList());
            awaitMaintenance(store);
            logs.add(store);
            space.add(store.spares());
        }
        assertThat(space.bytes()).isEqualTo(20 * SEGMENT_BYTES);
    }

    private static void awaitMaintenance(SegmentStore store) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        store.afterMaintenance(() -> done.complete(true));
        done.join();
    }

    @AfterEach
    void close() throws IOException {
        for (SegmentStore log : logs) {
            log.close();
        }
    }

    @Test
    void deletesAtOnceAsManyAsTheDiskNeedsAndIsShortOnlyWithoutAny() {
        leaveFree(2 * RESERVE_BYTES);
        assertThat(space.checkSpace()).isFalse();
        assertThat(logs).extracting(SegmentStore::spareCount).containsExactly(10, 10);

        leaveFree(0);
        assertThat(space.checkSpace()).isFalse();
        assertThat(logs).extracting(SegmentStore::spareCount).containsExactly(4, 4);

        leaveFree(RESERVE_BYTES);
        assertThat(space.checkSpace()).isFalse();
        assertThat(logs).extracting(SegmentStore::spareCount).containsExactly(2, 2);

        leaveFree(0);
        assertThat(space.checkSpace()).isTrue();
        assertThat(space.bytes()).isZero();
    }

    @Test
    void aWriteThatFindsTheDiskFullTakesTheSpaceOfSpares() throws IOException {
        EmergencySpace held =
                new EmergencySpace(Path.of("unused"), RESERVE_BYTES, this::freeBytes, () -> space.deleteOne(true));
        leaveFree(0);
        long neededBytes = 3 * SEGMENT_BYTES;
        long found = held.retryIfFull(() -> {
            if (freeBytes() < neededBytes) {
                throw new IOException("No space left on device");
            }
            return freeBytes();
        });
        assertThat(found).isEqualTo(neededBytes);
    }
}
