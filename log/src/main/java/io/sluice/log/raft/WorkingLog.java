package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogReader;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.OfflineLog;
import io.sluice.log.segment.LinkedSegment;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.RecordType;
import io.sluice.log.segment.SegmentInfo;
import io.sluice.log.segment.SegmentOptions;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.segment.SpareFiles;
import io.sluice.log.segment.TrimmedSegments;
import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * A working copy of a log in a scratch directory, for a restore or a disaster recovery while no node runs. It is opened
 * from a backup or from a stopped replica. The caller replays it into a state machine, and then writes new replicas
 * that start with a snapshot of that state.
 */
public final class WorkingLog implements OfflineLog {
    /**
     * Is added to the term of new replicas. Former members may have run further elections, and their terms must stay
     * below those of the new members.
     */
    private static final long TERM_GAP = 1_000;

    /** The segment size does not matter: nothing is appended, and existing segments record their own size. */
    private static final SegmentOptions NO_APPENDS =
            new SegmentOptions(/* segmentBytes= */ 64 << 10, /* spareSegments= */ 0, /* tailCacheBytes= */ 0);

    private final SegmentStore store;
    private final Path state;
    private final long snapshotIndex;
    private final long lastIndex;
    private final long lastTerm;

    private WorkingLog(SegmentStore store, Path snapshot, long snapshotIndex, long lastIndex, long lastTerm) {
        this.store = store;
        this.state = snapshot.resolve(Snapshots.STATE_DIRECTORY);
        this.snapshotIndex = snapshotIndex;
        this.lastIndex = lastIndex;
        this.lastTerm = lastTerm;
    }

    /** Opens a scratch directory that contains the files of a backup. The files are modified. */
    public static OfflineLog ofImage(Path directory, long snapshotIndex, long lastIndex, long term) throws IOException {
        Path segments = directory.resolve(PinnedSegments.DIRECTORY);
        for (String name : FileLayer.disk().list(segments)) {
            TrimmedSegments.expand(segments.resolve(name));
        }
        return new WorkingLog(openStore(directory), directory, snapshotIndex, lastIndex, term);
    }

    /** Copies a stopped replica into an empty scratch directory. All its entries are treated as committed. */
    public static OfflineLog ofReplica(Path replica, Path scratch) throws IOException {
        Path segments = replica.resolve(PinnedSegments.DIRECTORY);
        FileUtils.copyDirectory(
                segments.toFile(),
                scratch.resolve(PinnedSegments.DIRECTORY).toFile(),
                file -> !SpareFiles.isSpareOrReleased(file.getName()));
        SegmentStore store = openStore(scratch);
        try {
            long index = SnapshotFiles.newestIndex(replica);
            Path snapshot = SnapshotFiles.directory(replica, index);
            long term = index == 0 ? 0 : termOf(snapshot);
            LogRecord joint = index < store.firstIndex() ? null : store.read(index);
            LogRecord last = store.read(store.lastIndex());
            adopt(store, snapshot, index, scratch);
            // A replica that stopped while it installed a snapshot may have entries that contradict it.
            return last == null || last.index() <= index || (joint != null && joint.term() != term)
                    ? new WorkingLog(store, snapshot, index, index, term)
                    : new WorkingLog(store, snapshot, index, last.index(), last.term());
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static long termOf(Path snapshot) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        Path file = snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        if (!table.loadFromFile(file.toString()) || !table.hasMeta()) {
            throw new IOException(file + " cannot be read");
        }
        return table.getMeta().getLastIncludedTerm();
    }

    private static void adopt(SegmentStore store, Path snapshot, long index, Path scratch) throws IOException {
        List<LinkedSegment> linked = PinnedSegments.read(snapshot);
        if (linked == null) {
            return;
        }
        List<SegmentInfo> stored = store.upTo(index);
        for (LinkedSegment segment : linked) {
            if (stored.stream()
                    .noneMatch(own ->
                            own.generation() == segment.generation() && own.lastIndex() >= segment.lastIndex())) {
                String name = segment.fileName();
                Files.copy(snapshot.resolve(PinnedSegments.DIRECTORY).resolve(name), scratch.resolve(name));
            }
        }
        store.adopt(linked, scratch);
        // Drop the entries that the snapshot supersedes.
        if (store.lastIndex() < index) {
            store.truncatePrefix(index + 1);
        }
        store.keepOnly(linked, index);
    }

    private static SegmentStore openStore(Path log) throws IOException {
        // Background failures are ignored, because that work only prepares and deletes spare files.
        return SegmentStore.open(FileLayer.disk(), log.resolve(PinnedSegments.DIRECTORY), NO_APPENDS, failure -> {});
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long lastTerm() {
        return lastTerm;
    }

    @Override
    public ByteBuffer entry(long index) throws IOException {
        LogRecord record = store.read(index);
        return record == null ? ByteBuffer.allocate(0) : record.body().slice();
    }

    @Override
    public void replay(LogStateMachine machine) throws IOException {
        machine.readFrom(new LogReader() {
            @Override
            public @Nullable ByteBuffer cached(long index) {
                return null;
            }

            @Override
            public @Nullable ByteBuffer read(long index) throws IOException {
                LogRecord record = store.read(index);
                return record == null ? null : record.body().slice();
            }
        });
        if (snapshotIndex > 0) {
            machine.restore(state);
        }
        for (long index = snapshotIndex + 1; index <= lastIndex; index++) {
            LogRecord record = store.readForward(index);
            if (record == null) {
                throw new IOException("entry " + index + " is missing");
            }
            if (record.type() == RecordType.DATA && record.body().hasRemaining()) {
                machine.apply(index, record.body().slice());
            }
        }
    }

    @Override
    public void writeReplicas(LogStateMachine machine, long index, LogMembers members, List<Path> directories)
            throws IOException {
        long term = lastTerm + TERM_GAP;
        Configuration peers = Peers.configuration(members);
        SnapshotMeta meta = SnapshotMeta.newBuilder()
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(term)
                .addAllPeers(peers.listPeers().stream().map(PeerId::toString).toList())
                .addAllLearners(
                        peers.listLearners().stream().map(PeerId::toString).toList())
                .build();
        for (Path directory : directories) {
            writeSnapshot(machine, meta, SnapshotFiles.directory(directory, index));
            SegmentStore.createEmpty(FileLayer.disk(), directory.resolve(PinnedSegments.DIRECTORY), index + 1);
            SeededLog.makeMember(FileLayer.disk(), directory, term);
            SnapshotFiles.forceAll(directory);
        }
    }

    private void writeSnapshot(LogStateMachine machine, SnapshotMeta meta, Path snapshot) throws IOException {
        machine.capture().write(Files.createDirectories(snapshot.resolve(Snapshots.STATE_DIRECTORY)), bytes -> {});
        PinnedSegments.at(lastIndex, store, machine.livePins()).write(store, snapshot);
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        table.setMeta(meta);
        SnapshotFiles.forceAll(snapshot).forEach(name -> table.addFile(name, PinnedSegments.metaOf(name)));
        if (!table.saveToFile(
                snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString())) {
            throw new IOException("cannot write the list of files in " + snapshot);
        }
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
