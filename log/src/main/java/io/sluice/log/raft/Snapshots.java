package io.sluice.log.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.LogStateMachine.Capture;
import io.sluice.log.api.LogStateMachine.LivePins;
import io.sluice.log.api.LogStateMachine.WriteThrottle;
import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.SparseSegment;
import io.sluice.log.segment.LinkedSegment;
import io.sluice.log.segment.SegmentInfo;
import io.sluice.log.segment.SegmentStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes and restores a log's snapshots, one at a time, and so frees the log's disk space. Message bodies stay in the
 * log's segment files, and the state refers to their entries. At each snapshot, this class marks the segments that the
 * state no longer refers to as <em>dead</em>, so that the store can release them for reuse. It also lists the
 * <em>sparse</em> segments, whose few live messages the leader should append again.
 *
 * <p><b>Why releasing a segment is safe at any crash.</b> The apply thread determines the dead segments at exactly the
 * index N that the snapshot captures, among the segments that end at or below N. They are marked dead only when
 * snapshot N is on disk under its final name. After a crash, the state is rebuilt from N or a newer snapshot, and from
 * the entries above N. The state at N refers to nothing in those segments. An entry above N can refer only to itself,
 * or to entries that the state refers to. So no later state refers to those segments either.
 *
 * <p>A replay needs none of their entries: the store releases a segment only below the durable start of the <em>Raft
 * range</em>, the entries that Raft still needs. JRaft moves that start after the snapshot is saved, and only up to the
 * previous snapshot. The same is true right after a restore of N. {@link #restore} explains why more segments are dead
 * then.
 *
 * <p><em>Confined to:</em> the apply thread for {@link #save}, {@link #applied} and {@link #restore}. Any thread may
 * call the other methods.
 */
final class Snapshots implements AutoCloseable {
    static final String STATE_DIRECTORY = "state";
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    /**
     * The lowest ratio of stored to uncompressed size with which live messages are counted. Appending messages again
     * costs their uncompressed size, so emptying a segment of very compressible messages is not worth it.
     */
    private static final double MIN_STORED_SHARE = 1.0 / 16;

    private final String log;
    private final SegmentStore store;
    private final RepairingReader repairs;
    private final SnapshotRule rule;
    private final int relocateBelowPercent;
    private final WriteThrottle throttle;
    private final EmergencySpace emergencySpace;
    private final ExecutorService thread;
    private volatile Consumer<Closure> starter = done -> done.run(new Status(RaftError.EBUSY, "not started"));
    private volatile List<SparseSegment> sparse = List.of();
    private volatile long snapshotIndex;
    private volatile boolean abandoned;
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile @Nullable Covered covered;
    private CompletableFuture<Void> newest = CompletableFuture.completedFuture(null);
    private @Nullable Waiting waiting;
    private volatile List<String> deadWhenSaved = List.of();

    /** The throttle and the emergency space that all logs of a node share when they write snapshots. */
    record Disk(WriteThrottle throttle, EmergencySpace emergencySpace) {}

    Snapshots(
            String log,
            SegmentStore store,
            RepairingReader repairs,
            SnapshotRule rule,
            int relocateBelowPercent,
            Disk disk) {
        this.log = log;
        this.store = store;
        this.repairs = repairs;
        this.rule = rule;
        this.throttle = disk.throttle();
        this.emergencySpace = disk.emergencySpace();
        this.relocateBelowPercent = relocateBelowPercent;
        this.thread = Executors.newSingleThreadExecutor(task -> {
            Thread created = new Thread(task, "log-snapshot-" + log);
            created.setDaemon(true);
            return created;
        });
    }

    /** @param snapshotStarter makes JRaft take a snapshot, and run the closure with the result */
    void start(Consumer<Closure> snapshotStarter) {
        starter = snapshotStarter;
    }

    List<SparseSegment> sparse() {
        return sparse;
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    /**
     * Returns the index of the last restored snapshot, or 0. Up to that index, the snapshot's segments contain every
     * entry that the state refers to, and supersede this replica's own log.
     */
    long coveredIndex() {
        Covered now = covered;
        return now == null ? 0 : now.index();
    }

    /** The segments of a restored snapshot. Up to its index, only these segments are valid. */
    private record Covered(List<LinkedSegment> segments, long index) {}

    /** Counts an entry towards the next snapshot. */
    void applied(int storedBytes, int plainBytes, long applyNs) {
        if (storedBytes < plainBytes) {
            rule.noteCompressedEntry();
        }
        // JRaft applies a whole backlog before it saves, so one request covers all snapshots that become due meanwhile.
        if (rule.isDueAfter(plainBytes, applyNs, snapshotIndex) && !requested.getAndSet(true)) {
            var unused = take().exceptionally(failure -> {
                        LOG.warn(
                                "{}: snapshot not taken: {}. The log is complete without it, and the node"
                                        + " retries. If this continues, check the disk",
                                log,
                                failure.getMessage());
                        return null;
                    })
                    .thenRun(() -> requested.set(false));
        }
    }

    /** Takes a snapshot unless startup would replay very little. The future also waits for a running snapshot. */
    CompletableFuture<Void> takeBeforeStop() {
        if (rule.isDueAtStop()) {
            return take();
        }
        synchronized (this) {
            return newest;
        }
    }

    /** Aborts the snapshot that is being written, because JRaft would wait for it when the log closes. */
    void abandon() {
        abandoned = true;
    }

    /** Takes a snapshot, after any running snapshot has ended. */
    synchronized CompletableFuture<Void> take() {
        newest = newest.handle((done, failure) -> null).thenCompose(previous -> takeNow());
        return newest;
    }

    private CompletableFuture<Void> takeNow() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        long before = snapshotIndex;
        thread.execute(() -> {
            // JRaft creates the snapshot's directory and meta file itself, and stops the replica if that fails.
            emergencySpace.freeSpaceIfFull();
            starter.accept(status -> saved(status, before, future));
        });
        return future;
    }

    private void saved(Status status, long before, CompletableFuture<Void> future) {
        if (!status.isOk()) {
            future.completeExceptionally(new LogUnavailableException("snapshot of " + log + ": " + status));
            return;
        }
        store.markDead(deadWhenSaved);
        synchronized (this) {
            // After this callback, JRaft's log thread moves the range's start past the previous snapshot.
            waiting = new Waiting(before, future);
        }
        truncated();
    }

    /**
     * Called when the start of the Raft range may have moved. It does not wait for deletions, so any thread may call
     * it, including the thread that appends.
     */
    void truncated() {
        Covered installed = covered;
        if (installed != null) {
            // Only now are the local entries that the snapshot supersedes sealed, or truncated to its index.
            store.keepOnly(installed.segments(), installed.index());
        }
        Waiting done;
        synchronized (this) {
            done = waiting;
            if (done == null || (done.before() > 0 && store.firstIndex() <= done.before())) {
                return;
            }
            waiting = null;
        }
        store.afterMaintenance(() -> done.future().complete(null));
    }

    /** A saved snapshot whose future completes once the range starts after the previous snapshot. */
    private record Waiting(long before, CompletableFuture<Void> future) {}

    void save(LogStateMachine machine, SnapshotWriter writer, Closure done) {
        long index = writer.getCurrentMeta().getLastIncludedIndex();
        Capture capture = machine.capture();
        List<SegmentInfo> below = sealedBelow(index);
        LivePins pins = machine.livePins();
        List<SparseSegment> live = measureLiveBytes(pins, below);
        List<String> dead = dead(below, live);
        PinnedSegments pinned = PinnedSegments.at(index, store, pins);
        rule.taken();
        requested.set(false);
        thread.execute(() -> {
            long beganNs = System.nanoTime();
            Status status = write(capture, writer, pinned);
            if (status.isOk()) {
                rule.written(System.nanoTime() - beganNs);
                deadWhenSaved = dead;
                publish(live, index);
                emergencySpace.freeSpaceIfFull();
            }
            done.run(status);
        });
    }

    private Status write(Capture capture, SnapshotWriter writer, PinnedSegments pinned) {
        try {
            Path directory = Path.of(writer.getPath()).resolve(STATE_DIRECTORY);
            Files.createDirectories(directory);
            capture.write(directory, this::awaitThrottle);
            List<String> names = new ArrayList<>(pinned.write(store, Path.of(writer.getPath())));
            SnapshotFiles.forceAll(directory).forEach(name -> names.add(STATE_DIRECTORY + "/" + name));
            for (String name : names) {
                if (!writer.addFile(name, PinnedSegments.metaOf(name))) {
                    return new Status(RaftError.EIO, "snapshot file %s not taken", name);
                }
            }
            return Status.OK();
        } catch (IOException | RuntimeException e) {
            if (abandoned) {
                return new Status(RaftError.EBUSY, "snapshot of %s: the log closes", log);
            }
            if (emergencySpace.isDiskFull()) {
                // EIO would end the node. The log is complete without this snapshot, and consumers can continue.
                LOG.warn(
                        "{}: snapshot not written, because the disk is full. The log is complete without"
                                + " it, but free some space",
                        log);
                return new Status(RaftError.EBUSY, "snapshot of %s: the disk is full", log);
            }
            LOG.error("{}: snapshot not written; the node exits. Check the disk, and start the node again", log, e);
            return new Status(RaftError.EIO, "snapshot of %s: %s", log, e.getMessage());
        }
    }

    private void awaitThrottle(long bytes) throws IOException {
        if (abandoned) {
            throw new IOException("the log closes");
        }
        throttle.await(bytes);
    }

    /**
     * Replaces the machine's state with that of a durable snapshot, which this replica took or the leader sent.
     *
     * <p>The snapshot's segments contain every entry that its state refers to, and the store adopts those that it
     * lacks. So every other segment that ends at or below the snapshot's index is dead, even if the state refers to its
     * indexes: the local log may have had other entries at these indexes. Once JRaft has discarded the local log, this
     * applies to the active segment too ({@link #truncated}).
     */
    void restore(LogStateMachine machine, Path snapshot, long index) throws IOException {
        List<LinkedSegment> linked = PinnedSegments.read(snapshot);
        if (linked != null) {
            repairs.reading(store, () -> {
                store.adopt(linked, snapshot.resolve(PinnedSegments.DIRECTORY));
                return true;
            });
        }
        // The log below the snapshot is discarded next. So a copied snapshot must be durable first, with its file
        // names.
        SnapshotFiles.forceAll(snapshot);
        machine.restore(snapshot.resolve(STATE_DIRECTORY));
        if (linked != null) {
            covered = new Covered(linked, index);
            store.keepOnly(linked, index);
        }
        List<SegmentInfo> below = sealedBelow(index);
        List<SparseSegment> live = measureLiveBytes(machine.livePins(), below);
        publish(live, index);
        store.markDead(dead(below, live));
    }

    private List<SegmentInfo> sealedBelow(long index) {
        return store.sealed().stream()
                .filter(segment -> segment.lastIndex() <= index)
                .toList();
    }

    private static List<SparseSegment> measureLiveBytes(LivePins pins, List<SegmentInfo> segments) {
        List<SparseSegment> measured = new ArrayList<>(segments.size());
        for (SegmentInfo segment : segments) {
            long bytes = segment.lastIndex() < segment.firstIndex() ? 0 : liveBytes(pins, segment);
            measured.add(new SparseSegment(segment.firstIndex(), segment.lastIndex(), bytes, segment.sizeBytes()));
        }
        return measured;
    }

    /**
     * Returns the live bytes that are compared with the size of the segment's file, to decide whether the segment is
     * sparse. The result is 0 only if nothing is live.
     *
     * <p>Compressed messages count with their stored size, which is scaled up as if the whole file had been written. A
     * snapshot ends a segment early, so compressed messages that were just appended again may fill only a small part of
     * it. Without the scaling, that segment would be sparse again after each snapshot.
     */
    static long liveBytes(LivePins pins, SegmentInfo segment) {
        long plainBytes = pins.liveBytes(segment.firstIndex(), segment.lastIndex());
        double share = Math.max(MIN_STORED_SHARE, pins.storedShare(segment.firstIndex(), segment.lastIndex()));
        double scale = share * segment.sizeBytes() / Math.max(1, segment.usedBytes());
        return scale >= 1 ? plainBytes : (long) Math.ceil(plainBytes * scale);
    }

    private static List<String> dead(List<SegmentInfo> segments, List<SparseSegment> live) {
        List<String> dead = new ArrayList<>();
        for (int i = 0; i < segments.size(); i++) {
            if (live.get(i).liveBytes() == 0) {
                dead.add(segments.get(i).name());
            }
        }
        return dead;
    }

    private void publish(List<SparseSegment> live, long index) {
        snapshotIndex = index;
        sparse = live.stream()
                .filter(segment -> segment.liveBytes() > 0 && segment.livePercent() < relocateBelowPercent)
                .sorted(Comparator.comparingLong(SparseSegment::liveBytes))
                .toList();
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
