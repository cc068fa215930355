package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongAVLTreeSet;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queues of one group. It dispatches each queue that a command has <em>touched</em>, and ticks each queue that
 * is due. {@code GroupMachine} calls {@link #dispatch} at the end of each command and tick.
 *
 * <p>All its state is derived from the queues, and none of it is in a snapshot.
 */
public final class QueueScheduler {
    private static final long LARGE_PRIME = 2_654_435_761L;

    private final GroupContext context;
    private final Queues queues;
    private final StateMap<Queue> byId;
    private final QueueDueTimes due;
    private final ObjectLinkedOpenHashSet<Queue> touched = new ObjectLinkedOpenHashSet<>(2);

    /**
     * The queues that {@linkplain Queue#needsDispatch need a further dispatch}. The leader logs FAN_OUT commands for
     * them.
     */
    private final ObjectLinkedOpenHashSet<Queue> unfinished = new ObjectLinkedOpenHashSet<>(2);

    /** The temporary queues that this command has dispatched. It is empty between two commands. */
    private final ArrayDeque<Queue> dispatchedTemporary = new ArrayDeque<>(1);

    /** The ids of the queues whose redrive sleeps, except frozen ones. */
    private final LongAVLTreeSet sleeping = new LongAVLTreeSet();

    /** The queues that this command or tick has touched only to find that their work must still wait. */
    private final ObjectLinkedOpenHashSet<Queue> stillWaiting = new ObjectLinkedOpenHashSet<>(0);

    private boolean refusedForward;

    QueueScheduler(GroupContext context, Queues queues, StateMap<Queue> byId) {
        this.context = context;
        this.queues = queues;
        this.byId = byId;
        this.due = new QueueDueTimes(context);
    }

    /** Schedules a dispatch of the queue before the current command ends. */
    public void touch(Queue queue) {
        touched.add(queue);
    }

    /** Touches the queue with this id, which must exist. */
    public void touch(long queueId) {
        touch(byId.get(queueId));
    }

    /** Touches the queue and a subscription, which {@link Queue#touch} may remove if it has lost its last consumer. */
    public void touch(Queue queue, Subscription subscription) {
        queue.touch(subscription);
        touched.add(queue);
    }

    /** As {@link #touch(Queue, Subscription)}, but the queue is dispatched before all that were touched so far. */
    public void touchFirst(Queue queue, Subscription subscription) {
        queue.touch(subscription);
        touched.addAndMoveToFirst(queue);
    }

    /** Applies a FAN_OUT: touches the queues that need a further dispatch, in the order of their ids. */
    public void touchUnfinished() {
        unfinished.stream()
                .mapToLong(queue -> queue.definition().queueId())
                .sorted()
                .forEach(queueId -> touch(byId.get(queueId)));
    }

    /** Returns whether any queue needs a further {@link #dispatch}, although no tick is due for it. */
    public boolean anyUnfinished() {
        return !unfinished.isEmpty();
    }

    /** Records that this command is a FORWARD of which no message was accepted. */
    public void noteRefusedForward() {
        refusedForward = true;
    }

    /**
     * Wakes and touches the sleeping redrives, unless this command or tick has only found that work must still wait.
     * Otherwise two such tasks would keep each other awake. Call it once, before {@link #dispatch}.
     */
    public void wakeRedrives() {
        boolean unchanged = refusedForward || !stillWaiting.isEmpty() && stillWaiting.containsAll(touched);
        refusedForward = false;
        stillWaiting.clear();
        // A closed queue opens without any command.
        if (!sleeping.isEmpty() && (!unchanged || queues.inboxes().anyClosed())) {
            for (long queueId : sleeping.toLongArray()) {
                if (byId.find(queueId) instanceof WorkQueue work) {
                    work.redrive().wake();
                    touch(work);
                }
            }
            sleeping.clear();
        }
    }

    private static boolean sleeps(Queue queue) {
        return queue instanceof WorkQueue work && work.redrive().isAsleep();
    }

    /**
     * Dispatches the touched queues in the order of their touches, except the frozen ones, and reschedules all of them.
     * Removes a touched delay queue that is empty and has no exchange.
     *
     * @return the earliest time at which one of them, the deduplication or the policies need a tick
     */
    public long dispatch() {
        long dueMs = Run.NEVER;
        while (!touched.isEmpty()) {
            Queue queue = touched.removeFirst();
            if (!queues.softDeleted().isFrozen(queue.definition().queueId())) {
                queue.dispatch();
                queues.claims().update(queue);
            }
            if (LocalQueueIds.isLocal(queue.definition().queueId())) {
                dispatchedTemporary.add(queue);
            }
            dueMs = Math.min(dueMs, reschedule(queue));
            queues.delays().removeIfObsolete(queue);
        }
        return Math.min(
                dueMs,
                Math.min(queues.deduplication().nextDueMs(), queues.policies().nextDueMs()));
    }

    /**
     * Removes and returns the next temporary queue or delay queue that {@link #dispatch} has visited, or null. The
     * caller checks whether it has gained its first consumer or lost its last one.
     */
    public @Nullable Queue pollDispatchedTemporary() {
        return dispatchedTemporary.poll();
    }

    /**
     * Marks the queue as changed, stores whether it needs another dispatch, and stores and returns the time of its next
     * tick. For a frozen queue, it updates the soft-deleted usage instead, and returns {@link Run#NEVER}. It must
     * follow every change of a queue; {@link #dispatch} calls it.
     */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    public long reschedule(Queue queue) {
        queue.markChanged();
        queue.updateOverlap();
        boolean exists = byId.find(queue.definition().queueId()) == queue;
        if (exists && queues.softDeleted().isFrozen(queue.definition().queueId())) {
            due.remove(queue.definition().queueId());
            unfinished.remove(queue);
            sleeping.remove(queue.definition().queueId());
            queues.softDeleted().recount(queue);
            return Run.NEVER;
        }
        long dueMs = due.update(queue, dueMs(queue), exists);
        if (exists) {
            updateUnfinished(queue);
            updateSleeping(queue);
        }
        return dueMs;
    }

    private long dueMs(Queue queue) {
        return Math.min(
                queue.nextDueMs(),
                queues.deferred().nextDueMs(queue.definition().queueId()));
    }

    private void updateSleeping(Queue queue) {
        if (sleeps(queue)) {
            sleeping.add(queue.definition().queueId());
        } else if (!sleeping.isEmpty()) {
            sleeping.remove(queue.definition().queueId());
        }
    }

    private void updateUnfinished(Queue queue) {
        if (queue.needsDispatch()) {
            unfinished.add(queue);
        } else if (!unfinished.isEmpty()) {
            unfinished.remove(queue);
        }
    }

    public long nextDueMs() {
        return Math.min(
                due.nextMs(),
                Math.min(queues.deduplication().nextDueMs(), queues.policies().nextDueMs()));
    }

    /**
     * Ticks and touches the queues that are due as far as the budget allows, and removes expired deduplication ids. It
     * visits no other queues, since a group may have thousands.
     *
     * <p>Queues are ticked by ascending id. If too many are due for one tick, it starts at a pseudo-random one, so that
     * queues which are always due do not starve the others.
     */
    public void tick(WorkBudget budget) {
        LongArrayList ids = due.dueIds();
        int first = ids.size() < WorkBudget.MAX_VISITS
                ? 0
                : Math.floorMod(context.shard().index() * LARGE_PRIME, ids.size());
        for (int i = 0; i < ids.size() && budget.visit(); i++) {
            Queue queue = byId.get(ids.getLong((first + i) % ids.size()));
            long storedBefore = queue instanceof WorkQueue ? queue.storedMessages() : 0;
            queue.tick(budget);
            updateSleeping(queue);
            if (sleeps(queue) && queue.storedMessages() == storedBefore) {
                stillWaiting.add(queue);
            }
            queues.deferred().tick(queue.definition(), budget);
            touch(queue);
        }
        queues.deduplication().tick(budget);
    }

    /** Cancels the dispatch that this command has scheduled for the queue. */
    void untouch(Queue queue) {
        touched.remove(queue);
    }

    void untouchAll() {
        touched.clear();
    }

    /** Removes the due times of a queue. */
    void unschedule(long queueId) {
        sleeping.remove(queueId);
        due.remove(queueId);
    }

    void removeUnfinished(Queue queue) {
        unfinished.remove(queue);
    }

    void verify(Queue queue) {
        Check.that(queue.needsDispatch() == unfinished.contains(queue), "unfinished queues are wrong");
        Check.that(sleeps(queue) == sleeping.contains(queue.definition().queueId()), "sleeping redrives are wrong");
        due.verify(queue, dueMs(queue));
    }
}
