package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.config.LogSettings;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.spi.FileLayer;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SingleNodeTest {

    @TempDir
    Path folder;

    private LogNode node;
    private ReplicatedLog log;
    private ListMachine machine;
    private final List<Throwable> fatal = new ArrayList<>();

    static LogSettings settings(int segmentBytes) {
        return new LogSettings(
                1,
                segmentBytes,
                2,
                Math.min(64 << 10, segmentBytes / 2),
                64 << 10,
                2,
                256 << 10,
                1L << 30,
                30,
                1 << 20,
                0);
    }

    private void open() throws Exception {
        open(FileLayer.disk());
    }

    private void open(FileLayer files) throws Exception {
        open(files, settings(256 << 10));
    }

    private void open(FileLayer files, LogSettings settings) throws Exception {
        LogNodeOptions options = LogNodeOptions.of("n1", "test", "127.0.0.1", 0, folder, settings)
                .withFiles(files);
        node = LogNodes.start(options, new NoMeters(), (name, cause) -> fatal.add(cause));
        machine = new ListMachine();
        log = node.open("shard-0", machine);
        machine.awaitLeading();
    }

    @AfterEach
    void close() {
        if (node != null) {
            node.close();
        }
    }

    private long appendMany(int count) throws Exception {
        for (int i = 1; i < count; i++) {
            var unused = log.append(ByteBuffer.wrap(new byte[] {'x'}));
            if (i % 1_000 == 0) {
                append("x");
            }
        }
        return append("last");
    }

    @Test
    void manySmallEntriesCauseASnapshot() throws Exception {
        open();
        appendMany(2 * SnapshotRule.MAX_REPLAY_ENTRIES);

        Eventually.holds("a snapshot is taken", () -> log.status().snapshotIndex() > 0);
    }

    @Test
    void aBacklogThatIsAppliedAtOnceCausesNoSeriesOfSnapshots() throws Exception {
        open(FileLayer.disk(), ReplicaGroup.settings(256 << 10, 256 << 10, 1L << 30));
        machine.mayApply = new CompletableFuture<>();
        long lastIndex = log.status().lastIndex() + 200;
        for (int i = 0; i < 200; i++) {
            var unused = log.append(ByteBuffer.allocate(32 << 10));
        }
        Eventually.holds("all are stored", () -> log.status().lastIndex() >= lastIndex);

        machine.mayApply.complete(null);
        append("after the backlog");
        CompletableFuture<Void> last = log.snapshot().toCompletableFuture();
        while (!last.isDone()) {
            append("traffic");
        }

        assertThat(machine.captureCount).hasValueLessThan(12);
    }

    @Test
    void aStopTakesASnapshotUnlessThereIsNextToNothingToReplay() throws Exception {
        open();
        long lastIndex = appendMany(SnapshotRule.MIN_STOP_ENTRIES);
        Eventually.holds("the last snapshot has all entries", () -> {
            node.snapshotBeforeStop();
            return log.status().snapshotIndex() == lastIndex;
        });
        node.close();

        open();
        assertThat(machine.restored).isTrue();
        append("one more");
        node.snapshotBeforeStop();
        assertThat(log.status().snapshotIndex()).isEqualTo(lastIndex);
    }

    @Test
    void aStopGivesUpASnapshotThatTakesLong() throws Exception {
        open();
        appendMany(2 * SnapshotRule.MIN_STOP_ENTRIES);
        machine.writesForEver = true;
        CompletableFuture.runAsync(() -> {
                    node.snapshotBeforeStop();
                    node.close();
                })
                .get(60, TimeUnit.SECONDS);

        open();
        assertThat(machine.restored).isFalse();
        assertThat(machine.applied).hasSize(2 * SnapshotRule.MIN_STOP_ENTRIES);
        assertThat(fatal).isEmpty();
    }

    private long append(String text) throws Exception {
        return append(text, text.length());
    }

    private long append(String text, int bytes) throws Exception {
        ByteBuffer entry = ByteBuffer.allocate(Math.max(bytes, text.length()));
        entry.put(text.getBytes(StandardCharsets.UTF_8));
        while (entry.hasRemaining()) {
            entry.put((byte) ' ');
        }
        return log.append(entry.flip()).toCompletableFuture().get(60, SECONDS);
    }

    @Test
    void appliesAndReplaysAfterRestart() throws Exception {
        open();
        for (int i = 0; i < 100; i++) {
            append("entry " + i);
        }
        List<String> before = List.copyOf(machine.applied);
        assertThat(before).hasSize(100).endsWith("entry 99");
        assertThat(log.isLeader()).isTrue();
        assertThat(log.leader()).isEqualTo("n1");

        node.close();
        open();
        assertThat(machine.applied).isEqualTo(before);
        assertThat(fatal).isEmpty();
    }

    @Test
    void refusesAppendsAndStillTellsItsStatusOnceClosed() throws Exception {
        open();
        long last = append("entry");
        node.close();

        assertThat(log.append(ByteBuffer.allocate(1)))
                .failsWithin(10, SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(LogUnavailableException.class);
        assertThat(log.status().appliedIndex()).isEqualTo(last);
    }

    @Test
    void keepsTheOrderOfAppendsThatAreInFlightTogether() throws Exception {
        open();
        List<CompletableFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            all.add(log.append(ByteBuffer.wrap(("e" + i).getBytes(StandardCharsets.UTF_8)))
                    .toCompletableFuture());
        }
        long previous = 0;
        for (CompletableFuture<Long> one : all) {
            long index = one.get(60, SECONDS);
            assertThat(index).isGreaterThan(previous);
            previous = index;
        }
        assertThat(machine.applied).hasSize(2000).endsWith("e1999");
    }

    @Test
    void restoresASnapshotAndReplaysOnlyTheRest() throws Exception {
        open();
        append("one");
        log.snapshot().toCompletableFuture().get(60, SECONDS);
        append("two");
        node.close();
        open();
        assertThat(machine.restored).isTrue();
        assertThat(machine.applied).containsExactly("one", "two");
        assertThat(log.status().snapshotIndex()).isPositive();
    }

    @Test
    void releasesSegmentsThatNothingPinsAndKeepsPinnedBodiesReadable() throws Exception {
        open();
        long pin = append("pin me", 1000);
        fillSegments();
        int before = log.status().segmentCount();
        log.snapshot().toCompletableFuture().get(60, SECONDS);
        append("more");
        log.snapshot().toCompletableFuture().get(60, SECONDS);
        assertThat(log.status().segmentCount()).isLessThan(before).isGreaterThan(1);
        assertThat(log.status().spareCount())
                .isGreaterThanOrEqualTo(before - log.status().segmentCount());
        assertThat(log.status().firstIndex()).isGreaterThan(pin);
        assertThat(log.sparseSegments()).singleElement().satisfies(sparse -> {
            assertThat(sparse.liveBytes()).isEqualTo(1000);
            assertThat(sparse.firstIndex()).isLessThanOrEqualTo(pin);
        });

        node.close();
        open();
        assertThat(text(log.reader().read(pin))).isEqualTo("pin me");
        assertThat(log.reader().cached(pin)).isNull();

        append("free " + pin);
        log.snapshot().toCompletableFuture().get(60, SECONDS);
        assertThat(log.reader().read(pin)).isNull();
    }

    @Test
    void appendsGoOnWhileSegmentsAreReleased() throws Exception {
        open();
        fillSegments();
        log.snapshot().toCompletableFuture().get(60, SECONDS);
        node.close();
        CompletableFuture<Boolean> releasing = new CompletableFuture<>();
        CompletableFuture<Boolean> appended = new CompletableFuture<>();
        open(SlowDisk.releasingAfter(() -> releasing.complete(true) && appended.get()));
        append("more");
        CompletableFuture<Void> snapshot = log.snapshot().toCompletableFuture();
        try {
            releasing.get(60, SECONDS);
            fillSegments();
            assertThat(log.status().segmentCount()).isGreaterThan(10);
            assertThat(snapshot).isNotDone();
        } finally {
            appended.complete(true);
        }
        snapshot.get(60, SECONDS);
        assertThat(fatal).isEmpty();
    }

    private void fillSegments() throws Exception {
        for (int i = 0; i < 40; i++) {
            append("filler " + i, 60_000);
        }
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString().trim();
    }

    @Test
    void readsFromTheTailCacheWithoutTheDisk() throws Exception {
        open();
        long index = append("fresh");
        assertThat(text(log.reader().cached(index))).isEqualTo("fresh");
        assertThat(log.reader().cached(index).isReadOnly()).isTrue();
        assertThat(log.reader().cached(index + 1)).isNull();
    }

    @Test
    void endsTheNodeOnceWhenApplyThrows() throws Exception {
        open();
        append("fine");
        CompletableFuture<Long> outcome = log.append(ByteBuffer.wrap("bug".getBytes(StandardCharsets.UTF_8)))
                .toCompletableFuture();
        assertThatThrownBy(() -> outcome.get(60, SECONDS)).isNotNull();
        assertThat(fatal).hasSize(1);
    }

    @Test
    void refusesADataFolderThatIsInUse() throws Exception {
        open();
        LogNodeOptions second = LogNodeOptions.of("n2", "test", "127.0.0.1", 0, folder, settings(256 << 10));
        assertThatThrownBy(() -> LogNodes.start(second, new NoMeters(), (name, cause) -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("in use");
    }

    @Test
    void namesThePortThatIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            int port = taken.getLocalPort();
            LogNodeOptions second =
                    LogNodeOptions.of("n2", "test", "127.0.0.1", port, folder.resolve("n2"), settings(256 << 10));
            assertThatThrownBy(() -> LogNodes.start(second, new NoMeters(), (name, cause) -> {}))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("cluster.raftPort " + port)
                    .hasMessageEndingWith("Address already in use");
        }
    }
}
