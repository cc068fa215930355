package io.sluice.queuegroups.shard.relocation;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.api.FatalLogError;
import io.sluice.log.api.LogStatus;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.api.SparseSegment;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Context;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees disk space. It empties sparse segments by appending their live messages again, at a limited rate and charged to
 * the messages' tenants. It also requests snapshots, after which the log releases the segments that nothing refers to.
 *
 * <p>The log itself takes a snapshot after a number of written bytes, but after a large backlog was consumed, nothing
 * may be written for a long time. So this class also requests a snapshot when the segments contain much more than the
 * live messages. It pauses while a replica catches up, since its snapshots would make that replica start over. Once the
 * log's own snapshots have overtaken the replica anyway, it empties segments again, so that the replica's next copy is
 * smaller.
 *
 * <p><em>Invariants:</em> it runs one step at a time, and a step moves at most about {@code bytesPerStep}. <em>Confined
 * to:</em> the shard's context.
 */
public final class Relocator {
    private static final Logger LOG = LoggerFactory.getLogger(Relocator.class);
    /** The pause between two snapshots for dead segments. */
    private static final int STEPS_BETWEEN_SNAPSHOTS = 10;

    private final Context context;
    private final ReplicatedLog log;
    private final ShardStateMachine machine;
    private final ShardLeader leader;
    private final Limits limits;
    private final Reads reads;
    private final DeadSpace deadSpace;
    private final LongOpenHashSet emptied = new LongOpenHashSet();
    private boolean working;
    private boolean movedInRound;
    private int stepsSinceSnapshot;
    private int stepsSinceWeighing;
    /** The stored bytes for each plain byte of the live messages, as last computed. */
    private double storedShare = 1;

    private long seenSnapshotIndex;
    private long seenTerm;
    /** The newest snapshot when a replica began to catch up; -1 while none does. */
    private long restsAtIndex = -1;
    /**
     * The log's last index at the newest snapshot that emptying did not cause. Only segments up to it are emptied. The
     * snapshot after emptying seals the segment that took the moved messages, which is then sparse itself: emptying
     * that one too would never end.
     */
    private long emptyUpToIndex;

    /**
     * @param bytesPerStep message bytes that one step moves
     * @param maxCommandBytes message bytes of one RELOCATE
     * @param segmentBytes size of a segment file
     */
    public record Limits(long bytesPerStep, int maxCommandBytes, long segmentBytes) {}

    /** @param fatal told when the log is not what was written */
    public record Reads(StoredMessageReader messages, FatalLogError fatal) {}

    public Relocator(
            Context context,
            ReplicatedLog log,
            ShardStateMachine machine,
            ShardLeader leader,
            Limits limits,
            Reads reads) {
        this.context = context;
        this.log = log;
        this.machine = machine;
        this.leader = leader;
        this.limits = limits;
        this.reads = reads;
        this.deadSpace = new DeadSpace(limits.segmentBytes());
    }

    /**
     * Called about once a second while the shard leads here. Leaves alone what groups that move need.
     *
     * @param liveBytes plain message bytes that the state refers to, as last reported
     */
    public void step(long liveBytes) {
        stepsSinceSnapshot++;
        updateStoredShare();
        if (working) {
            return;
        }
        if (machine.term() != seenTerm) {
            seenTerm = machine.term();
            deadSpace.forget();
        }
        LogStatus status = log.status();
        boolean catchingUp = log.hasReplicaCatchingUp();
        if (!catchingUp || restsAtIndex < 0) {
            restsAtIndex = catchingUp ? status.snapshotIndex() : -1;
        }
        if (restsAtIndex == status.snapshotIndex()) {
            return;
        }
        long fixedFrom = machine.fixedFrom();
        if (status.snapshotIndex() != seenSnapshotIndex) {
            seenSnapshotIndex = status.snapshotIndex();
            emptyUpToIndex = status.lastIndex();
        }
        List<SparseSegment> sparse = log.sparseSegments().stream()
                .filter(segment -> segment.lastIndex() < fixedFrom && segment.lastIndex() <= emptyUpToIndex)
                .toList();
        if (!sparse.isEmpty()) {
            working = true;
            finish(empty(sparse, 0, limits.bytesPerStep())
                    .compose(moved -> catchingUp ? Future.succeededFuture() : releaseIfEmptied(sparse)));
        } else if (!catchingUp
                && fixedFrom == Long.MAX_VALUE
                && stepsSinceSnapshot >= STEPS_BETWEEN_SNAPSHOTS
                && isMostlyDead(status, liveBytes)) {
            working = true;
            finish(snapshot().onFailure(failure -> deadSpace.forget()));
        }
    }

    private void updateStoredShare() {
        if (!machine.hasCompressedEntries()) {
            storedShare = 1;
        } else if (++stepsSinceWeighing >= STEPS_BETWEEN_SNAPSHOTS) {
            stepsSinceWeighing = 0;
            context.executeBlocking(machine::storedShare, false).onSuccess(share -> storedShare = share);
        }
    }

    private boolean isMostlyDead(LogStatus status, long liveBytes) {
        long sealedBytes = (status.segmentCount() - 1) * limits.segmentBytes();
        // Also without new entries, for the second snapshot of a pair.
        return status.appliedIndex() >= status.firstIndex()
                && deadSpace.wantsSnapshot(sealedBytes, (long) (liveBytes * storedShare));
    }

    private void finish(Future<?> work) {
        work.onFailure(this::failed).onComplete(outcome -> working = false);
    }

    private Future<Void> snapshot() {
        stepsSinceSnapshot = 0;
        return Future.fromCompletionStage(log.snapshot(), context);
    }

    private Future<Void> releaseIfEmptied(List<SparseSegment> sparse) {
        if (!sparse.stream().allMatch(segment -> emptied.contains(segment.firstIndex()))) {
            return Future.succeededFuture();
        }
        emptied.clear();
        if (!movedInRound) {
            // Live bytes are counted by blocks of entries, so an empty segment can stay sparse for its neighbour's
            // messages. Without this, each step would take a snapshot for it, and so start another segment.
            emptyUpToIndex = 0;
        }
        movedInRound = false;
        return snapshot().onSuccess(done -> seenSnapshotIndex = log.status().snapshotIndex());
    }

    /** Empties the segments from the {@code at}-th on until the budget is used up. */
    private Future<Void> empty(List<SparseSegment> sparse, int at, long budgetBytes) {
        if (at == sparse.size() || budgetBytes <= 0 || !leader.leads()) {
            return Future.succeededFuture();
        }
        SparseSegment segment = sparse.get(at);
        if (emptied.contains(segment.firstIndex())) {
            return empty(sparse, at + 1, budgetBytes);
        }
        return liveRuns(segment, budgetBytes).compose(runs -> {
            if (runs.isEmpty()) {
                emptied.add(segment.firstIndex());
                return empty(sparse, at + 1, budgetBytes);
            }
            movedInRound = true;
            long bytes = runs.stream().mapToLong(LiveRun::bytes).sum();
            return move(runs).compose(moved -> empty(sparse, at, budgetBytes - Math.max(1, bytes)));
        });
    }

    private Future<List<LiveRun>> liveRuns(SparseSegment segment, long maxBytes) {
        return context.executeBlocking(
                () -> machine.search(now -> now.groups().liveRuns(segment.firstIndex(), segment.lastIndex(), maxBytes)),
                false);
    }

    private Future<?> move(List<LiveRun> runs) {
        RelocationReader reader = new RelocationReader(runs, limits.maxCommandBytes(), machine.machineVersion());
        return Future.fromCompletionStage(reader.read(reads.messages).toCompletionStage(), context)
                .compose(new CopyAppender(context, leader::propose, bytes -> 0)::append);
    }

    private void failed(Throwable failure) {
        if (failure instanceof DamagedLogException) {
            reads.fatal.onFatal(log.name(), failure);
        }
        LOG.warn(
                "{}: a sparse segment could not be emptied now, will try again: {}. If this continues,"
                        + " check the disk",
                log.name(),
                failure.getMessage());
    }
}
