package io.sluice.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.spi.CrashFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SpareFilesTest {
    private static final Path DIRECTORY = Path.of("/log/segments");
    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int STEP_BYTES = SEGMENT_BYTES / 4;
    private static final SegmentOptions OPTIONS = new SegmentOptions(SEGMENT_BYTES, 2, 1);

    private final CrashFiles files = new CrashFiles(1);
    private SegmentStore store = open(OPTIONS);

    private SegmentStore open(SegmentOptions options) {
        try {
            Maintenance direct = new Maintenance(
                    DIRECTORY,
                    failure -> {
                        throw new AssertionError(failure);
                    },
                    new DirectExecutor());
            return SegmentStore.open(files, DIRECTORY, options, direct);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void fill(int segments) throws IOException {
        for (int i = 0; i < segments; i++) {
            store.append(List.of(new LogRecord(store.lastIndex() + 1, 1, RecordType.DATA, ByteBuffer.allocate(8000))));
        }
    }

    private void releaseAll() throws IOException {
        store.truncatePrefix(store.lastIndex());
        store.markDead(store.sealed().stream().map(SegmentInfo::name).toList());
    }

    /** Returns the steps in which space was given back. */
    private int pass(int seconds) throws IOException {
        int steps = 0;
        for (int i = 0; i < seconds; i++) {
            store.spares().secondPassed();
            long before = store.spares().bytes();
            if (store.spares().shrink(STEP_BYTES)) {
                assertThat(before - store.spares().bytes()).isEqualTo(STEP_BYTES);
                steps++;
            }
        }
        return steps;
    }

    private long bytesInFolder() {
        return files.list(DIRECTORY).stream()
                .filter(name -> !name.equals("range"))
                .mapToLong(name -> files.sizeBytes(DIRECTORY.resolve(name)))
                .sum();
    }

    @Test
    void anIdleLogGivesSpaceBackInStepsAndGoesOnAfterACrash() throws IOException {
        fill(10);
        releaseAll();
        assertThat(store.spareCount()).isEqualTo(10);
        assertThat(pass(SegmentPool.UNUSED_S - 1)).isZero();
        assertThat(pass(6)).isEqualTo(6);
        assertThat(store.diskBytes()).isEqualTo(bytesInFolder());

        files.forceDirectory(DIRECTORY);
        files.crash();
        store = open(OPTIONS);
        assertThat(pass(2 * SegmentPool.UNUSED_S)).isEqualTo(8 * 4 - 6);
        assertThat(bytesInFolder()).isEqualTo(3 * SEGMENT_BYTES).isEqualTo(store.diskBytes());
    }

    @Test
    void aSpareThatSomebodyLinksIsNotWrittenAgain() throws IOException {
        fill(4);
        releaseAll();
        List<Path> links = new ArrayList<>();
        for (String name : files.list(DIRECTORY)) {
            if (name.endsWith(".spare")) {
                links.add(DIRECTORY.resolveSibling(name));
                files.link(DIRECTORY.resolve(name), DIRECTORY.resolveSibling(name));
            }
        }
        fill(2);
        assertThat(links).isNotEmpty();
        for (Path link : links) {
            assertThat(files.linkCount(link)).isOne();
        }
    }

    @Test
    void sparesThatAnOperatorDeletedAreReplaced() throws IOException {
        fill(8);
        releaseAll();
        for (String name : files.list(DIRECTORY)) {
            if (name.endsWith(".spare")) {
                files.delete(DIRECTORY.resolve(name));
            }
        }
        pass(SegmentPool.UNUSED_S - 1);
        store.spares().secondPassed();
        assertThat(store.spares().shrink(STEP_BYTES)).isTrue();
        fill(2);
        assertThat(store.read(store.lastIndex() - 1)).isNotNull();
        assertThat(store.diskBytes()).isEqualTo(bytesInFolder());
    }

    @Test
    void aSlowLogKeepsWhatItUsesBetweenTwoReleasesAndNoMore() throws IOException {
        fill(30);
        releaseAll();
        List<Integer> steps = new ArrayList<>();
        for (int cycle = 0; cycle < 4; cycle++) {
            steps.add(0);
            for (int i = 0; i < 10; i++) {
                fill(1);
                steps.set(cycle, steps.get(cycle) + pass(SegmentPool.UNUSED_S / 2));
            }
            releaseAll();
        }
        assertThat(steps).containsExactly(0, 18 * 4, 0, 0);
        assertThat(store.spareCount()).isEqualTo(12);
    }

    @Test
    void aFileThatIsLinkedFromElsewhereIsNeitherWrittenNorCut() throws IOException {
        fill(5);
        Path copy = Path.of("/copy/first");
        files.link(DIRECTORY.resolve(store.sealed().get(0).name()), copy);
        releaseAll();
        assertThat(files.linkCount(copy)).isOne();
        assertThat(store.spareCount()).isEqualTo(4);

        List<String> spares = files.list(DIRECTORY).stream()
                .filter(SpareFiles::isSpareOrReleased)
                .toList();
        for (String name : spares) {
            files.link(DIRECTORY.resolve(name), copy.resolveSibling(name));
        }
        for (int i = 0; i < 2 * SegmentPool.UNUSED_S; i++) {
            store.spares().secondPassed();
            store.spares().shrink(STEP_BYTES);
        }
        assertThat(store.spareCount()).isEqualTo(2);
        assertThat(spares).allMatch(name -> files.sizeBytes(copy.resolveSibling(name)) == SEGMENT_BYTES);
    }

    @Test
    void aLinkedFileWaitsOverARestartAndThenForTheReadsOfItsSnapshot() throws Exception {
        fill(2);
        SegmentInfo first = store.sealed().get(0);
        Path link = Path.of("/log/snapshots/snapshot_1/segments", LinkedSegment.fileName(first.generation()));
        store.link(first.name(), link);
        releaseAll();
        files.crash();
        List<Integer> sparesDuringReads = new ArrayList<>();
        store = SegmentStore.open(files, DIRECTORY, OPTIONS, failure -> {}, new PoolOwner() {
            @Override
            public void count(FileEvent event) {}

            @Override
            public void awaitSnapshotReads() {
                sparesDuringReads.add(store.spareCount());
            }
        });
        CompletableFuture<Boolean> prepared = new CompletableFuture<>();
        store.afterMaintenance(() -> prepared.complete(true));
        prepared.join();
        pass(2 * SegmentPool.UNUSED_S);
        assertThat(files.linkCount(link)).isEqualTo(2);
        assertThat(store.spareCount()).isOne();

        files.delete(link);
        pass(1);
        assertThat(sparesDuringReads).containsExactly(1);
        assertThat(store.spareCount()).isEqualTo(2);
        store.close();
        assertThat(store.spares().deleteOne(true)).isFalse();
    }

    @Test
    void anInstalledSegmentIsRecycledToo() throws IOException {
        fill(2);
        SegmentInfo first = store.sealed().get(0);
        LinkedSegment linked = new LinkedSegment(first.generation(), first.firstIndex(), first.lastIndex());
        Path snapshot = Path.of("/log/snapshots/snapshot_1/segments");
        store.link(first.name(), snapshot.resolve(linked.fileName()));
        releaseAll();
        store.adopt(List.of(linked), snapshot);
        files.delete(snapshot.resolve(linked.fileName()));
        pass(1);
        assertThat(store.read(1)).isNotNull();
        assertThat(store.spareCount()).isOne();

        releaseAll();
        assertThat(store.spareCount()).isEqualTo(2);
        assertThat(store.diskBytes()).isEqualTo(bytesInFolder());
    }

    @Test
    void sparesOfAnotherSizeAreNeverUsedAndGoInSteps() throws IOException {
        fill(4);
        releaseAll();
        store.close();
        store = open(new SegmentOptions(2 * SEGMENT_BYTES, 2, 1));
        assertThat(store.spareCount()).isOne();
        assertThat(pass(20)).isEqualTo(4 * 4);
    }
}
