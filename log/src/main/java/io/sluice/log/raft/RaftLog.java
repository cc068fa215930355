package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.LogReader;
import io.sluice.log.api.LogStatus;
import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.api.SparseSegment;
import io.sluice.log.segment.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of one shard's Raft log, which {@link RaftLogNode} creates. It passes appends to JRaft, reads
 * entries from the {@link SegmentStore}, and reports the leader and the log's statistics. Safe for any thread.
 */
final class RaftLog implements ReplicatedLog {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** A replica that has not responded for this long counts as unavailable, so snapshots do not wait for it. */
    private static final long SILENT_MS = 3_000;

    private final String name;
    private final ConsensusNode node;
    private final SegmentStore store;
    private final MachineAdapter machine;
    private final Snapshots snapshots;
    private final LongSupplier freeBytes;
    private final SegmentLogStorage storage;
    private final int maxEntryBytes;
    private final LogReader reader;
    /** Orders appends and the close, because no append may reach JRaft after its shutdown. */
    private final Object gate = new Object();

    private final RaftMembership membership;
    private boolean closed;

    RaftLog(Parts parts, ConsensusNode node, SegmentLogStorage storage) {
        this.storage = storage;
        this.name = parts.name();
        this.node = node;
        this.store = parts.store();
        this.machine = parts.machine();
        this.snapshots = parts.snapshots();
        this.freeBytes = parts.freeBytes();
        this.maxEntryBytes = parts.maxEntryBytes();
        this.reader = new StoreReader(store, parts.repairs());
        this.membership = new RaftMembership(
                name,
                node,
                this::appendNothing,
                peer -> machine.leadsSinceBefore(options().lastRespondedMs(peer)),
                new LearnerProgress(name, store::firstIndex, store::lastIndex, this::storedIndexOfMember));
    }

    /** The components of a log other than JRaft's node and storage. */
    record Parts(
            String name,
            SegmentStore store,
            RepairingReader repairs,
            MachineAdapter machine,
            Snapshots snapshots,
            LongSupplier freeBytes,
            int maxEntryBytes) {}

    @Override
    public String name() {
        return name;
    }

    @Override
    public CompletionStage<Long> append(ByteBuffer entry) {
        if (entry.remaining() > maxEntryBytes) {
            throw new IllegalArgumentException(
                    "entry of " + entry.remaining() + " bytes; log.maxEntryBytes is " + maxEntryBytes);
        }
        AppendClosure done = new AppendClosure(this::leader);
        synchronized (gate) {
            if (closed) {
                return CompletableFuture.failedFuture(new LogUnavailableException(name + " is closed"));
            }
            try {
                node.apply(new Task(entry, done));
            } catch (IllegalStateException failed) {
                return CompletableFuture.failedFuture(new LogUnavailableException(name + " has failed"));
            }
        }
        return done.future();
    }

    /**
     * Appends an empty entry, which makes JRaft check the progress of its replicas. The machine does not receive it.
     */
    private void appendNothing() {
        var unused = append(NOTHING).exceptionally(noLongerLeading -> 0L);
    }

    @Override
    public long writingNs() {
        return storage.writingNs();
    }

    @Override
    public void onWrite(WriteListener listener) {
        storage.onWrite(listener);
    }

    @Override
    public long storedIndex(String follower) {
        return options().storedIndex(replica -> replica.getIp().equals(follower));
    }

    @Override
    public boolean isLeader() {
        // JRaft's state is checked too, because a stuck apply thread does not process the end of the leadership.
        return machine.isLeading()
                && node.getNodeState() == State.STATE_LEADER
                && !options().isMuted();
    }

    @Override
    public String leader() {
        return machine.leader();
    }

    @Override
    public LogReader reader() {
        return reader;
    }

    @Override
    public LogStatus status() {
        return new LogStatus(
                store.firstIndex(),
                store.lastIndex(),
                appliedIndex(),
                snapshots.snapshotIndex(),
                store.diskBytes(),
                store.segmentCount(),
                store.spareCount(),
                freeBytes.getAsLong());
    }

    private long appliedIndex() {
        return Math.max(node.knownAppliedIndex(), machine.appliedIndex());
    }

    /** Sets whether this replica must send no entries, heartbeats or requests for votes. */
    void mute(boolean muted) {
        options().mute(muted);
    }

    private long storedIndexOfMember(LogMember replica) {
        return options().storedIndex(Peers.peer(replica).getEndpoint()::equals);
    }

    private RaftNodeOptions options() {
        return (RaftNodeOptions) node.getOptions();
    }

    @Override
    public List<SparseSegment> sparseSegments() {
        return snapshots.sparse();
    }

    @Override
    public CompletionStage<Void> snapshot() {
        return snapshots.take();
    }

    /** Takes a last snapshot. Never fails, because the log is complete without this snapshot. */
    CompletableFuture<Void> snapshotBeforeStop() {
        return snapshots.takeBeforeStop().exceptionally(failure -> {
            LOG.info("log {} took no last snapshot, so the next start replays more: {}", name, failure.getMessage());
            return null;
        });
    }

    @Override
    public boolean hasReplicaCatchingUp() {
        long missing = options().lowestMissing(SILENT_MS);
        return missing <= store.lastIndex() && SnapshotRule.cutsOff(missing, snapshots.snapshotIndex());
    }

    @Override
    public RaftMembership membership() {
        return membership;
    }

    List<String> voters() {
        Configuration members = node.getCurrentConf();
        return members == null
                ? List.of()
                : members.listPeers().stream().map(PeerId::getIp).sorted().toList();
    }

    boolean isClosed() {
        synchronized (gate) {
            return closed;
        }
    }

    @Override
    public synchronized void close() {
        synchronized (gate) {
            if (closed) {
                return;
            }
            closed = true;
        }
        machine.closing();
        node.shutdown();
        try {
            node.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        snapshots.close();
        try {
            store.close();
        } catch (IOException e) {
            // All confirmed entries are on disk. Only the record that marks a clean close is missing.
            LOG.warn("log {} was not closed cleanly: {}", name, e.getMessage());
        }
    }
}
