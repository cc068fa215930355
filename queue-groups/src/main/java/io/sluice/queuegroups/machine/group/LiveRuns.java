package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Searches the groups for the runs and index pages that still refer to a range of log entries, so that the leader's
 * {@code Relocator} can relocate them. It skips deleted groups, and runs that only wait for their release. See
 * {@link GroupQueries#liveRuns}.
 */
public final class LiveRuns implements QueueSearch<List<LiveRun>>, QueueWalk.Visitor {
    /** The number of visited runs that count as one unit of work in a {@link QueueWalk}. */
    private static final int RUNS_PER_UNIT = 16;

    /** A search ends with this many runs, however small they are. Relocating a run takes about 400 bytes of heap. */
    private static final int MAX_RUNS = 16_384;

    private static final Comparator<LiveRun> ORDER = Comparator.comparingLong(LiveRun::groupId)
            .thenComparingLong(LiveRun::queueId)
            .thenComparingLong(LiveRun::index)
            .thenComparingInt(LiveRun::firstOrdinal);

    private final Groups groups;
    private final long firstIndex;
    private final long lastIndex;
    private final QueueWalk walk = new QueueWalk();
    private final List<LiveRun> found = new ArrayList<>();
    private long bytesLeft;
    private int seenRuns;

    public LiveRuns(Groups groups, long firstIndex, long lastIndex, long maxBytes) {
        this.groups = groups;
        this.firstIndex = firstIndex;
        this.lastIndex = lastIndex;
        this.bytesLeft = maxBytes;
    }

    @Override
    public boolean step() {
        return walk.step(groups, this) && bytesLeft > 0;
    }

    @Override
    public int group(GroupMachine group) {
        seenRuns = 0;
        group.sessionStates().forEachWill(run -> collect(group, OutboxId.WILLS, run));
        group.queues()
                .outboxes()
                .forEachRun(LocationVisit.withPages(this::mayOverlap), (run, queueId) -> collect(group, queueId, run));
        return seenRuns / RUNS_PER_UNIT;
    }

    @Override
    public int queue(GroupMachine group, Queue queue) {
        seenRuns = 0;
        long queueId = queue.definition().queueId();
        queue.forEachRun(LocationVisit.withPages(this::mayOverlap), run -> collect(group, queueId, run));
        group.queues().deferred().forEachRun(queueId, this::mayOverlap, run -> collect(group, queueId, run));
        return seenRuns / RUNS_PER_UNIT;
    }

    private boolean mayOverlap(Chunk chunk) {
        return bytesLeft > 0 && chunk.maxIndex() >= firstIndex && chunk.minIndex() <= lastIndex;
    }

    private void collect(GroupMachine group, long queueId, Run run) {
        seenRuns++;
        if (run.failure() != null) {
            run.visitFailure(reason -> collect(group, queueId, reason));
        }
        if (bytesLeft > 0 && run.index() >= firstIndex && run.index() <= lastIndex) {
            found.add(of(group, queueId, run));
            bytesLeft = found.size() < MAX_RUNS ? bytesLeft - run.bytes() : 0;
        }
    }

    @Override
    public List<LiveRun> found() {
        found.sort(ORDER);
        return withoutOverlaps(found);
    }

    /** Removes overlaps from the sorted runs. Several parts of a topic may refer to the same messages. */
    private static List<LiveRun> withoutOverlaps(List<LiveRun> sorted) {
        List<LiveRun> result = new ArrayList<>(sorted.size());
        LiveRun last = null;
        for (LiveRun run : sorted) {
            int overlap = last == null || !last.sharesQueueAndEntry(run) ? 0 : last.endOrdinal() - run.firstOrdinal();
            if (overlap < run.count()) {
                last = run.withoutFirst(Math.max(0, overlap));
                result.add(last);
            }
        }
        return result;
    }

    private static LiveRun of(GroupMachine group, long queueId, Run run) {
        return new LiveRun(
                group.tenantId(), group.groupId(), queueId, run.index(), run.ordinal(), run.count(), run.bytes());
    }
}
