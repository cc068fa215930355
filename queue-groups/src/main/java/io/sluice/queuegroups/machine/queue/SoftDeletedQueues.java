package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.SoftDeletedUsage;
import io.sluice.queuegroups.machine.store.TenantLedger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Stores which queues of a group are soft-deleted, and whether the whole group is. In both cases a queue is
 * <em>frozen</em>: it gets no ticks and delivers nothing. The queues stay in {@link Queues}, so snapshots, moves and
 * relocation treat them like any other. {@code QueueCarryOver} performs the deletions and undeletions.
 *
 * <p><em>Invariants:</em> the {@link SoftDeletedUsage} of each frozen queue and of all soft-deleted subscriptions is
 * <em>set aside</em>: the ledger still has it, but does not count it towards the tenant's quotas.
 */
public final class SoftDeletedQueues {
    /** The key in {@link #usages} for what a soft-deleted group uses apart from its queues. */
    private static final long GROUP = 0;

    private static final int ARRAY_BYTES = 24;

    private final TenantLedger ledger;
    private final DeferredMessages deferred;
    private final StateMap<DeletedQueue> queues = new StateMap<>();
    /** The usage of each frozen queue, by queue id. It is derived state. */
    private final Map<Long, SoftDeletedUsage> usages = new TreeMap<>();
    /**
     * The usage of each queue's soft-deleted subscriptions, whether the queue is frozen or not. It is derived state.
     */
    private final Map<Long, SoftDeletedUsage> subscriptionUsages = new TreeMap<>();
    /**
     * The bytes of soft-deleted queues and subscriptions that were erased, and that ticks may have yet to release. They
     * stay set aside meanwhile. This is not replicated state.
     */
    private long erasedBytes;

    private boolean wholeGroup;

    /**
     * A soft-deleted queue.
     *
     * @param routing the encoded routing changes that restore its bindings
     */
    private record DeletedQueue(long queueId, long controlIndex, List<byte[]> routing) {}

    SoftDeletedQueues(TenantLedger ledger, DeferredMessages deferred) {
        this.ledger = ledger;
        this.deferred = deferred;
    }

    /** Returns whether the queue itself is soft-deleted, not just its group. It then has no name and no bindings. */
    public boolean has(long queueId) {
        return !queues.isEmpty() && queues.find(queueId) != null;
    }

    public boolean isWholeGroup() {
        return wholeGroup;
    }

    public boolean isFrozen(long queueId) {
        return wholeGroup || has(queueId);
    }

    /** Returns whether no queue is frozen. Soft-deleted subscriptions do not count. */
    public boolean isEmpty() {
        return !wholeGroup && queues.isEmpty();
    }

    /** Returns the ids of the queues that are soft-deleted themselves, not just with their group. */
    public List<Long> ids() {
        return queues.readOnly().stream().map(DeletedQueue::queueId).toList();
    }

    /** Returns the control index of the queue's latest deletion. The queue itself must be soft-deleted. */
    public long controlIndex(long queueId) {
        return queues.get(queueId).controlIndex;
    }

    /**
     * Marks a queue as soft-deleted. A repeated deletion keeps the bindings that the first one saved, and the greater
     * control index.
     *
     * @param routing the changes that restore the queue's bindings
     */
    public void add(long queueId, long controlIndex, List<RoutingChange> routing) {
        DeletedQueue known = queues.find(queueId);
        queues.put(
                queueId,
                known == null
                        ? new DeletedQueue(
                                queueId,
                                controlIndex,
                                routing.stream().map(RoutingChange::toBytes).toList())
                        : new DeletedQueue(queueId, Math.max(controlIndex, known.controlIndex), known.routing));
    }

    /**
     * Marks a soft-deleted queue as undeleted, so that its usage counts again. Returns the routing changes that restore
     * its bindings. The caller must apply them, and index the queue by its name.
     */
    public List<RoutingChange> remove(long queueId) {
        replace(queueId, SoftDeletedUsage.NONE);
        return Objects.requireNonNull(queues.remove(queueId)).routing.stream()
                .map(RoutingChange::ofBytes)
                .toList();
    }

    /** Soft-deletes or undeletes the whole group. The caller must touch each queue of the group afterwards. */
    public void setWholeGroup(boolean deleted) {
        wholeGroup = deleted;
        List.copyOf(usages.keySet()).stream()
                .filter(id -> !isFrozen(id))
                .forEach(id -> replace(id, SoftDeletedUsage.NONE));
    }

    /**
     * Removes all records of a queue. Its bytes that were set aside stay so until {@link #clearErasedBytes}. Called for
     * each queue that is removed from the group.
     */
    void onErased(long queueId) {
        addErasedBytes(usages.getOrDefault(queueId, SoftDeletedUsage.NONE).storageBytes()
                + subscriptionUsages
                        .getOrDefault(queueId, SoftDeletedUsage.NONE)
                        .storageBytes());
        queues.remove(queueId);
        replace(queueId, SoftDeletedUsage.NONE);
        replace(subscriptionUsages, queueId, SoftDeletedUsage.NONE);
    }

    /** Keeps that many bytes of erased data set aside until {@link #clearErasedBytes} is called. */
    public void addErasedBytes(long bytes) {
        erasedBytes += bytes;
        ledger.addSoftDeleted(bytes, 0);
    }

    /** Updates the usage of a queue's soft-deleted subscriptions, after they have changed. */
    public void recountSubscriptions(Queue queue) {
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named != null) {
            replace(
                    subscriptionUsages,
                    queue.definition().queueId(),
                    named.softDeleted().usage());
        }
    }

    /** Erases the queue's soft-deleted subscriptions with their messages. Its other subscriptions stay. */
    public void eraseSubscriptions(Queue queue, PendingReleases releases) {
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named != null) {
            addErasedBytes(named.softDeleted().eraseAll(releases));
            recountSubscriptions(queue);
        }
    }

    /** Stops setting the erased bytes aside. Called when the group has no messages left to release. */
    public void clearErasedBytes() {
        ledger.addSoftDeleted(-erasedBytes, 0);
        erasedBytes = 0;
    }

    /** Updates the usage of a frozen queue. Called after each change of that queue. */
    void recount(Queue queue) {
        long queueId = queue.definition().queueId();
        DeletedQueue deleted = queues.find(queueId);
        long routingBytes = deleted == null
                ? 0
                : deleted.routing.stream()
                        .mapToLong(each -> ARRAY_BYTES + (long) each.length)
                        .sum();
        QueueUsage sums = new QueueUsage(List.of(queue));
        replace(
                queueId,
                new SoftDeletedUsage(
                        storedBytes(queue),
                        queue.heap().totalBytes() + deferred.heapBytes(queueId) + routingBytes,
                        sums.unsettledRuns(),
                        sums.laneCount(),
                        new TenantCounts(
                                sums.topicSubscriptions(),
                                /* localQueues= */ 0,
                                /* exchanges= */ 0,
                                /* bindings= */ 0)));
    }

    private long storedBytes(Queue queue) {
        return QueueUsage.storedBytes(queue) + deferred.bytes(queue.definition().queueId());
    }

    /** Updates what a soft-deleted group uses apart from its queues. Called after each change of that group. */
    public void recountGroup(SoftDeletedUsage usage) {
        replace(GROUP, usage);
    }

    private void replace(long id, SoftDeletedUsage usage) {
        replace(usages, id, usage);
    }

    private void replace(Map<Long, SoftDeletedUsage> byId, long id, SoftDeletedUsage usage) {
        SoftDeletedUsage before = usage.equals(SoftDeletedUsage.NONE) ? byId.remove(id) : byId.put(id, usage);
        if (before != null) {
            before.exclude(ledger, -1);
        }
        if (!usage.equals(SoftDeletedUsage.NONE)) {
            usage.exclude(ledger, 1);
        }
    }

    /** Returns all usage that is set aside now. */
    public Stream<SoftDeletedUsage> usages() {
        return Stream.of(
                        usages.values(), subscriptionUsages.values(), List.of(SoftDeletedUsage.ofBytes(erasedBytes, 0)))
                .flatMap(Collection::stream);
    }

    void verify(Queue frozen) {
        SoftDeletedUsage usage = usages.getOrDefault(frozen.definition().queueId(), SoftDeletedUsage.NONE);
        QueueUsage sums = new QueueUsage(List.of(frozen));
        Check.same(storedBytes(frozen), usage.storageBytes(), "bytes of a frozen queue");
        Check.same(sums.unsettledRuns(), usage.unsettledRuns(), "unsettled runs of a frozen queue");
        Check.same(sums.topicSubscriptions(), usage.counts().subscriptions(), "subscriptions of a frozen queue");
        Check.same(0, frozen.stats().consumers(), "consumers of a frozen queue");
    }

    public void write(StateWriter out) {
        out.bool(wholeGroup);
        queues.write(out, (queue, to) -> {
            to.varint(queue.queueId);
            to.varint(queue.controlIndex);
            to.varint(queue.routing.size());
            queue.routing.forEach(to::bytes);
        });
    }

    /** Reads the state. It must be called before the queues are read. */
    public void read(StateReader in) {
        wholeGroup = in.bool();
        for (int left = in.count(); left > 0; left--) {
            DeletedQueue queue =
                    new DeletedQueue(in.queueId(in.varint()), in.controlIndex(in.varint()), new ArrayList<>());
            for (int changes = in.count(); changes > 0; changes--) {
                queue.routing.add(in.bytes(in.count()));
            }
            queues.put(queue.queueId, queue);
        }
    }
}
