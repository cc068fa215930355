package io.sluice.format0.migrate;

import io.sluice.format0.migrate.OldJars.Old;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** A copy of one replica of a log, recovered by the older release. Closing it deletes the copy. */
final class OldReplica implements Closeable {
    /** The order in which Raft elects: of a majority, the newest has every committed entry. */
    static final Comparator<OldReplica> OLDEST_FIRST = Comparator.<OldReplica>comparingLong(replica -> replica.lastTerm)
            .thenComparingLong(replica -> replica.lastIndex);

    private static final String SNAPSHOT = "snapshot_";
    private static final int SPARE_SEGMENT_BYTES = 1 << 20;

    private final OldJars jars;
    private final Path copy;
    private final String node;
    private final Old store;
    private final boolean votes;
    private final long snapshotIndex;
    private final long lastIndex;
    private final long lastTerm;

    OldReplica(OldJars jars, OldFolder folder, String log, Path copy) throws IOException {
        this.jars = jars;
        this.copy = copy;
        this.node = folder.node();
        Folders.copy(folder.path().resolve(log), copy);
        Old files = jars.type("io.sluice.log.spi.FileLayer").call("disk");
        Old replica = jars.type("io.sluice.log.raft.ReplicaFile").make(files, copy);
        votes = replica.call("read").text("stage").equals("MEMBER");
        Old options = jars.type("io.sluice.log.segment.SegmentOptions").make(SPARE_SEGMENT_BYTES, 0, 0L);
        // Background work only prepares and deletes files of the copy.
        Consumer<Throwable> ignore = failure -> {};
        store = jars.type("io.sluice.log.segment.SegmentStore")
                .call("open", files, copy.resolve("segments"), options, ignore);
        snapshotIndex = Folders.list(copy.resolve("snapshots")).stream()
                .map(Folders::name)
                .filter(name -> name.matches(SNAPSHOT + "\\d+"))
                .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT.length())))
                .max()
                .orElse(0);
        long snapshotTerm = snapshotIndex == 0 ? 0 : snapshotTerm();
        boolean continues = store.number("lastIndex") > snapshotIndex && !contradictsSnapshot(snapshotTerm);
        lastIndex = continues ? store.number("lastIndex") : snapshotIndex;
        lastTerm = continues ? record(lastIndex).number("term") : snapshotTerm;
    }

    private Path snapshot() {
        return copy.resolve("snapshots").resolve(SNAPSHOT + snapshotIndex);
    }

    private long snapshotTerm() throws IOException {
        Old options = jars.type("com.alipay.sofa.jraft.option.RaftOptions").make();
        Old table = jars.type("com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable")
                .make(options);
        String file = snapshot().resolve("__raft_snapshot_meta").toString();
        if (!table.call("loadFromFile", file).as(Boolean.class)) {
            throw new IOException("snapshot " + snapshotIndex + " is damaged");
        }
        return table.call("getMeta").number("getLastIncludedTerm");
    }

    /** So it is if the node ended after it got a snapshot from the leader, and before it dropped its own entries. */
    private boolean contradictsSnapshot(long snapshotTerm) {
        return snapshotIndex >= store.number("firstIndex")
                && record(snapshotIndex).number("term") != snapshotTerm;
    }

    String node() {
        return node;
    }

    /** False for a replica that is still being filled. */
    boolean votes() {
        return votes;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Takes in the segments of the newest snapshot, and returns the folder of its state; null if there is none. */
    @Nullable
    Path restoreSnapshot() {
        if (snapshotIndex == 0) {
            return null;
        }
        Old linked = jars.type("io.sluice.log.raft.PinnedSegments").call("read", snapshot());
        if (!linked.isNull()) {
            store.call("adopt", linked, snapshot().resolve("segments"));
            if (lastIndex == snapshotIndex) {
                // As a starting node does. Entries of its own log may differ from the snapshot's.
                store.call("reset", snapshotIndex + 1, snapshotIndex);
            }
            store.call("keepOnly", linked, snapshotIndex);
            store.call("awaitMaintenance");
        }
        return snapshot().resolve("state");
    }

    /** Passes on each entry after the snapshot, with its index. */
    void replay(ObjLongConsumer<ByteBuffer> machine) {
        for (long index = snapshotIndex + 1; index <= lastIndex; index++) {
            Old record = held(store.call("readForward", index), index);
            ByteBuffer body = body(record);
            if (record.text("type").equals("DATA") && body.hasRemaining()) {
                machine.accept(body, index);
            }
        }
    }

    ByteBuffer entry(long index) {
        return body(record(index));
    }

    private Old record(long index) {
        return held(store.call("read", index), index);
    }

    private static Old held(Old record, long index) {
        if (record.isNull()) {
            throw new UncheckedIOException(new IOException("entry " + index + " is missing"));
        }
        return record;
    }

    private static ByteBuffer body(Old record) {
        return record.call("body").as(ByteBuffer.class).slice().asReadOnlyBuffer();
    }

    @Override
    public void close() throws IOException {
        store.call("close");
        Folders.delete(copy);
    }
}
