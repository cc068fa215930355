package io.sluice.queuegroups.machine.transaction;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.MarkCommand;
import io.sluice.queuegroups.api.command.MarkedCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.api.transaction.TransactionPhase;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.UncommittedRecords;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IdleProducers;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Combines the objects of one group that serve Kafka transactions, and passes commands to them. A home group
 * coordinates the transactions, and any group can have branches of them. {@code GroupMachine} creates this object with
 * its first command of a Kafka transaction, unless {@link #respondIfThrottleReport} answers that command.
 */
public final class GroupTransactions {
    private static final int HEAP_BYTES = 1_200;

    private final TransactionBranches branches;
    private final MarkerOutboxes markers;
    private final TransactionRows rows;
    private final ThrottleClock throttleClock = new ThrottleClock();
    private final TransactionCoordinator coordinator;

    public GroupTransactions(GroupContext context, UncommittedRecords streams, OffsetStage offsets) {
        this.branches = new TransactionBranches(streams);
        this.markers = new MarkerOutboxes(context, branches);
        this.rows = new TransactionRows(context);
        this.coordinator = new TransactionCoordinator(context, rows, markers, offsets, throttleClock);
    }

    public TransactionBranches branches() {
        return branches;
    }

    public MarkerOutboxes markers() {
        return markers;
    }

    /**
     * Responds with success if the command is a gateway's report of throttling, from format version 6 on, and returns
     * whether it did. Such a report extends the timeouts of open transactions by the time for which the gateway has
     * delayed the group's clients. Call this method only for a group that has no transaction state yet, and so has no
     * timeout to extend. A throttled consumer then does not create that state.
     */
    public static boolean respondIfThrottleReport(GroupContext context, CommandReader command) {
        boolean reportsThrottling = command.type() == CommandType.TRANSACT
                && context.shard().has(FormatFeature.TRANSACTION_EXTENSIONS)
                && TransactCommand.read(command.payload()).step().kind() == TransactionStep.Kind.EXTEND;
        if (reportsThrottling) {
            context.emit(ClientKey.of(command), new ShardEvent.Transacted(command.sender(), StepOutcome.done(0)));
        }
        return reportsThrottling;
    }

    /**
     * Applies a MARK with markers for this group, a MARKED that confirms this group's markers, or a client's TRANSACT.
     */
    public void apply(CommandReader command) {
        switch (command.type()) {
            case MARK -> MarkCommand.read(command.payload()).markers().forEach(branches::apply);
            case MARKED -> coordinator.confirmMarkers(MarkedCommand.read(command.payload()));
            default ->
                coordinator.apply(
                        ClientKey.of(command),
                        TransactCommand.read(command.payload()).step());
        }
    }

    public TransactionPage page(TransactionPage.Query query, long nowMs) {
        return TransactionPages.of(rows, query, nowMs);
    }

    public void tick(WorkBudget budget) {
        coordinator.tick(budget);
    }

    public long nextDueMs() {
        return rows.nextDueMs();
    }

    /**
     * Aborts all open transactions and fences every producer, in a group from a backup, an export or a recovery. A
     * producer that still runs would otherwise commit a transaction of which the group has only a part. Branches in
     * sibling groups end only when the markers arrive.
     */
    public void fenceAll() {
        coordinator.fenceAll();
    }

    /**
     * Finishes all transactions of these groups, whose logs may end at different moments, and fences their producers. A
     * branch is committed only if its home group still has a COMMIT marker for it, or has it as the latest, committed
     * transaction of its producer. All other branches are aborted. May be called only while no node runs.
     */
    public static void finishAll(Map<Long, GroupTransactions> byGroupId) {
        Map<TransactionStep.Writer, Long> committed = new LinkedHashMap<>();
        for (GroupTransactions home : byGroupId.values()) {
            home.fenceAll();
            home.markers.ids().forEach(id -> home.deliver(id.toGroupId(), byGroupId.get(id.toGroupId())));
            home.rows.all().stream()
                    .filter(row -> row.phase == TransactionPhase.COMMITTED)
                    .forEach(row -> committed.put(row.writer, row.number));
        }
        for (GroupTransactions group : byGroupId.values()) {
            group.branches.endAll(begin -> committed.getOrDefault(begin.writer(), 0L) == begin.number());
        }
    }

    /** Applies all waiting markers for one group directly. Discards them if that group is missing. */
    private void deliver(long toGroupId, @Nullable GroupTransactions target) {
        for (MarkCommand head = markers.head(toGroupId); head != null; head = markers.head(toGroupId)) {
            if (target != null) {
                head.markers().forEach(target.branches::apply);
            }
            coordinator.confirmMarkers(head.arrivedAt(toGroupId));
        }
    }

    /** Returns the transactional ids that may be evicted. */
    public IdleProducers idleIds() {
        return rows;
    }

    /** Returns how many transactional ids were evicted since the last call. */
    public long takeEvictedCount() {
        return rows.takeEvictedCount();
    }

    public StateHeap heap() {
        return StateHeap.ofSubscriptions(HEAP_BYTES + rows.heapBytes() + markers.heapBytes())
                .plus(StateHeap.ofBacklog(branches.heapBytes()));
    }

    public void verify() {
        rows.verify(markers.count());
        branches.verify();
    }

    public void write(StateWriter out) {
        rows.write(out);
        markers.write(out);
        branches.write(out);
        throttleClock.write(out);
    }

    public void read(StateReader in) {
        rows.read(in);
        markers.read(in);
        branches.read(in);
        throttleClock.read(in);
    }
}
