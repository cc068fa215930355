package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.QueueUsage;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.SoftDeletedUsage;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A view of the resources that one group uses: the runs that pin log entries, its heap, and the counts towards its
 * tenant's limits. It also reports them to the tenant's ledger, and rewrites the runs for a move.
 */
public final class GroupFootprint {
    private static final int HEAP_BYTES = 7_200;

    private final GroupMachine group;
    private final Queues queues;
    private final TemporaryQueues temporaryQueues;
    private final PendingReleases releases;

    /** Receives runs, each with the id of its queue. */
    @FunctionalInterface
    public interface RunVisitor {
        void visit(long queueId, Run run);
    }

    GroupFootprint(GroupMachine group, TemporaryQueues temporaryQueues, PendingReleases releases) {
        this.group = group;
        this.queues = group.queues();
        this.temporaryQueues = temporaryQueues;
        this.releases = releases;
    }

    /** Returns an estimate of the heap that the group uses apart from its queues and its producers. */
    public StateHeap heap() {
        long ownBytes = HEAP_BYTES
                + queues.exchanges().heapBytes()
                + queues.policies().heapBytes()
                + temporaryQueues.heapBytes()
                + group.linkCursors().heapBytes()
                + group.handlers().declarations().heapBytes()
                + queues.deduplication().heapBytes();
        GroupTransactions transactions = group.transactions();
        StateHeap heap = new StateHeap(
                ownBytes,
                group.sessionStates().heapBytes(),
                queues.outboxes().heapBytes() + group.forwarded().heapBytes(),
                /* unackedBytes= */ 0,
                group.consumers().shared.heapBytes());
        return transactions == null ? heap : heap.plus(transactions.heap());
    }

    /**
     * Updates the usage that a soft-deleted group reports to its tenant's ledger. In any group, it also resets the
     * count of erased bytes once nothing waits for its release. Call it after every change.
     */
    void recountSoftDeleted() {
        if (queues.softDeleted().isWholeGroup()) {
            TenantCounts counts = queues.exchanges()
                    .counts()
                    .plus(new TenantCounts(
                            /* subscriptions= */ 0, temporaryQueues.size(), /* exchanges= */ 0, /* bindings= */ 0));
            queues.softDeleted()
                    .recountGroup(
                            group.deleted()
                                    ? SoftDeletedUsage.NONE
                                    : new SoftDeletedUsage(
                                            /* storageBytes= */ 0,
                                            heap().totalBytes(),
                                            /* unsettledRuns= */ 0,
                                            /* lanes= */ 0,
                                            counts));
        }
        if (!group.isReleasing()) {
            queues.softDeleted().clearErasedBytes();
        }
    }

    /** Adds the group's counts towards the tenant's limits to the ledger, after those counts were reset. */
    void addToLedger() {
        group.producers().addToLedger();
        addCountsTo(group.context().ledger());
    }

    /**
     * Adds the group's counts, except those of its producers, to the given ledger. A second call would add them again.
     */
    void addCountsTo(TenantLedger ledger) {
        QueueUsage usage = new QueueUsage(queues.all());
        ledger.addUnsettledRuns(usage.unsettledRuns());
        ledger.addStickyKeys(usage.stickyKeyCount());
        ledger.addSubscriptions(usage.topicSubscriptions());
        ledger.addDedupeIds(queues.deduplication().idCount());
        ledger.addLanes(usage.laneCount());
        ledger.addTemporaryQueues(temporaryQueues.size());
        queues.exchanges().countIn(ledger);
        queues.softDeleted().usages().forEach(load -> load.excludeCounts(ledger, 1));
    }

    /**
     * Visits the runs of all wills, outboxes and queues, each with the id of its queue or outbox; for a will that is
     * {@link OutboxId#WILLS}. Runs that wait for their release are not visited.
     *
     * @param wanted selects the chunks to decode. The runs of the other chunks are skipped
     */
    public void forEachRun(Predicate<Chunk> wanted, RunVisitor visitor) {
        group.sessionStates().forEachWill(run -> visitor.visit(OutboxId.WILLS, run));
        queues.outboxes().forEachRun(wanted, (run, queueId) -> visitor.visit(queueId, run));
        for (Queue queue : queues.all()) {
            long queueId = queue.definition().queueId();
            queue.forEachRun(wanted, run -> visitor.visit(queueId, run));
            queues.deferred().forEachRun(queueId, wanted, run -> visitor.visit(queueId, run));
        }
    }

    /** Visits the locations of all messages and index pages, including those that wait for their release. */
    void forEachPinned(Consumer<Run> messages, Consumer<Run> pages) {
        LocationVisit locations = new LocationVisit(chunk -> true, pages);
        forEachRun(locations, (queueId, run) -> messages.accept(run));
        releases.forEach(locations, messages);
    }

    /** Applies the rewriter to every live run of the group. */
    public void rewriteAll(RunDeque.Rewriter rewriter) {
        queues.outboxes().rewriteAll(rewriter);
        group.sessionStates().rewriteWills(run -> true, rewriter);
        for (Queue queue : queues.all()) {
            queue.rewrite(chunk -> true, run -> true, rewriter);
            queues.deferred().rewrite(queue.definition().queueId(), chunk -> true, run -> true, rewriter);
            queues.scheduler().reschedule(queue);
        }
    }
}
