package io.sluice.log.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Utils;
import io.sluice.log.api.LogStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Connects JRaft to a shard's {@link LogStateMachine}. It passes on committed entries, snapshots and changes of the
 * leader, completes the future of each append once the entry is applied, and tracks the leader and the applied index.
 *
 * <p><em>Confined to:</em> the apply thread (JRaft's state machine thread). Any thread may call the getters.
 */
final class MachineAdapter implements StateMachine {
    private final LogStateMachine machine;
    private final Snapshots snapshots;
    private final FatalErrorReporter fatal;
    private final String self;
    private final LocalWriteBarrier disk;
    private final RunningCalls calls;
    /** Cached here, because asking JRaft would wait for its lock, which it keeps during an fsync. */
    private volatile String leader = "";

    private final ApplyPause pause = new ApplyPause(Duration.ofSeconds(1));
    private volatile long leadingTerm;
    private volatile long leadingSinceMs;
    private volatile long appliedIndex;
    /**
     * Whether this replica has followed a leader. Its own snapshot is loaded before that, so later snapshots come from
     * a leader.
     */
    private boolean hasFollowed;

    /** @param self id of this node */
    MachineAdapter(
            String self,
            LogStateMachine machine,
            Snapshots snapshots,
            LocalWriteBarrier disk,
            FatalErrorReporter fatal,
            RunningCalls calls) {
        this.calls = calls;
        this.self = self;
        this.disk = disk;
        this.machine = machine;
        this.snapshots = snapshots;
        this.fatal = fatal;
    }

    boolean isLeading() {
        return leadingTerm != 0;
    }

    /** Returns the term in which this replica leads, or 0 while it does not lead. */
    long leadingTerm() {
        return leadingTerm;
    }

    /** Returns whether this replica leads, and already did before the given time of {@link Utils#monotonicMs}. */
    boolean leadsSinceBefore(long timeMs) {
        return isLeading() && leadingSinceMs < timeMs;
    }

    ApplyPause pause() {
        return pause;
    }

    /** Signals that new entries are on this replica's disk. */
    void appended() {
        disk.appended();
    }

    /** Prepares the close of the log: limits the wait for the disk, and abandons a running snapshot. */
    void closing() {
        disk.close();
        snapshots.abandon();
    }

    /** Returns the node id of the leader, or an empty string while it is unknown. */
    String leader() {
        return leader;
    }

    /** Returns the last entry that was applied from this replica's log. Loading a snapshot does not change it. */
    long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void onApply(Iterator entries) {
        while (entries.hasNext()) {
            long index = entries.getIndex();
            ByteBuffer entry = entries.getData().slice().asReadOnlyBuffer();
            int bytes = entry.remaining();
            int plainBytes = machine.plainBytes(entry);
            disk.await(index);
            pause.pass();
            long beganNs = System.nanoTime();
            try {
                // Membership changes and backups append empty entries, which the machine does not receive.
                if (bytes > 0) {
                    calls.run(() -> machine.apply(index, entry));
                }
            } catch (RuntimeException | Error bug) {
                fatal.report(bug);
                throw bug;
            }
            long applyNs = System.nanoTime() - beganNs;
            appliedIndex = index;
            if (entries.done() instanceof AppendClosure append) {
                append.applied(index);
            }
            snapshots.applied(bytes, plainBytes, applyNs);
            entries.next();
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            calls.run(() -> snapshots.save(machine, writer, done));
        } catch (RuntimeException | Error bug) {
            fatal.report(bug);
            throw bug;
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            snapshots.restore(machine, Path.of(reader.getPath()), reader.load().getLastIncludedIndex());
            if (hasFollowed) {
                // JRaft leaves the reader of an installed snapshot open, which would keep its directory and segments.
                reader.close();
            }
            return true;
        } catch (IOException | RuntimeException | Error e) {
            fatal.report(e);
            return false;
        }
    }

    @Override
    public void onLeaderStart(long term) {
        // The machine starts work on other threads, and that work asks whether the log leads.
        leader = self;
        leadingSinceMs = Utils.monotonicMs();
        leadingTerm = term;
        calls.run(() -> machine.onLeading(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        leadingTerm = 0;
        follow("");
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        hasFollowed = true;
        follow(context.getLeaderId().getIp());
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        follow("");
    }

    private void follow(String other) {
        leader = other;
        calls.run(() -> machine.onFollowing(other));
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        // The machine does not depend on the members.
    }

    @Override
    public void onError(RaftException error) {
        leadingTerm = 0;
        leader = "";
        fatal.report(error);
    }

    @Override
    public void onShutdown() {
        leadingTerm = 0;
        leader = "";
    }
}
