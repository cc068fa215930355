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
 * JRaft's callbacks as the shard's machine wants them.
 *
 * <p>*Confined to:* the apply thread (JRaft's state machine thread), but for the figures, which any thread may read.
 */
final class MachineAdapter implements StateMachine {
    private final LogStateMachine machine;
    private final Snapshots snapshots;
    private final FatalOnce fatal;
    private final String self;
    private final OwnDisk disk;
    private final RunningCalls calls;
    /** Kept here, since asking consensus would wait for its lock, which it holds over a force of the disk. */
    private volatile String leader = "";

    private final ApplyPause pause = new ApplyPause(Duration.ofSeconds(1));
    private volatile long leadingTerm;
    private volatile long leadingSinceMs;
    private volatile long appliedIndex;
    /** The log's own snapshot is loaded before it follows anyone. Later ones come from a leader. */
    private boolean hasFollowed;

    /** @param self id of this node */
    MachineAdapter(
            String self,
            LogStateMachine machine,
            Snapshots snapshots,
            OwnDisk disk,
            FatalOnce fatal,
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

    /** 0 while this replica does not lead. */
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

    /** Entries are on disk. */
    void appended() {
        disk.appended();
    }

    /** The log is going to close. */
    void closing() {
        disk.close();
        snapshots.abandon();
    }

    /** Id of the node that leads, empty while none is known. */
    String leader() {
        return leader;
    }

    /** Last entry of our own log that was applied; a snapshot does not count. */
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
                // Nothing in it: appended by a change of members for its own sake.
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
                // JRaft leaves the reader of an installed snapshot open, which would keep its folder and segments.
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
        // Members are consensus's own business.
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
