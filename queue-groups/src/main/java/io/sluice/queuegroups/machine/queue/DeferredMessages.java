package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Partitioner;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.deferred.DeferredRuns;
import io.sluice.queuegroups.machine.queue.deferred.QueueDeferrals;
import io.sluice.queuegroups.machine.queue.deferred.ReleaseOutbox;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled and prepared messages of one home group, by queue. They wait beside their queue, whatever its type, and
 * share its life cycle: they are frozen, undeleted and erased with it. A message that is due or committed goes into an
 * outbox, and so reaches its partition exactly once, and waits there if the queue is full.
 *
 * <p>Callers must touch a queue whose messages they change. Its {@link QueueScheduler} then ticks them.
 */
public final class DeferredMessages {
    private final GroupContext context;
    private final Outboxes outboxes;
    private final StateMap<OfQueue> byQueue = new StateMap<>();

    private record OfQueue(long queueId, QueueDeferrals deferrals) {}

    DeferredMessages(GroupContext context, Outboxes outboxes) {
        this.context = context;
        this.outboxes = outboxes;
    }

    public boolean isEmpty() {
        return byQueue.isEmpty();
    }

    /** Returns null if the queue has no deferred message, and remembers no outcome. */
    public @Nullable QueueDeferrals find(long queueId) {
        OfQueue found = byQueue.find(queueId);
        return found == null ? null : found.deferrals;
    }

    public QueueDeferrals getOrCreate(long queueId) {
        if (find(queueId) == null) {
            byQueue.put(queueId, new OfQueue(queueId, new QueueDeferrals(context)));
        }
        return byQueue.get(queueId).deferrals;
    }

    /** Visits the queues that {@link #find} finds, also frozen ones. The visitor must change nothing. */
    public void forEach(ObjLongConsumer<QueueDeferrals> visitor) {
        byQueue.readOnly().forEach(each -> visitor.accept(each.deferrals, each.queueId));
    }

    private long measure(long queueId, ToLongFunction<QueueDeferrals> measure) {
        QueueDeferrals found = find(queueId);
        return found == null ? 0 : measure.applyAsLong(found);
    }

    public long count(long queueId) {
        return measure(queueId, QueueDeferrals::count);
    }

    public long scheduledCount(long queueId) {
        return measure(queueId, found -> found.scheduled().count());
    }

    public long bytes(long queueId) {
        return measure(queueId, QueueDeferrals::bytes);
    }

    public long heapBytes(long queueId) {
        return measure(queueId, QueueDeferrals::heapBytes);
    }

    public DeferralOutcome decide(QueueDefinition queue, DecideCommand command) {
        QueueDeferrals found = find(queue.queueId());
        return found == null ? DeferralOutcome.UNKNOWN : found.decide(command, new Release(queue));
    }

    public void advance(QueueDefinition queue, AdvanceSchedulesCommand command) {
        QueueDeferrals found = find(queue.queueId());
        if (found != null) {
            found.advance(command, new Release(queue));
        }
    }

    long nextDueMs(long queueId) {
        QueueDeferrals found = find(queueId);
        return found == null ? Run.NEVER : found.nextDueMs();
    }

    void tick(QueueDefinition queue, WorkBudget budget) {
        QueueDeferrals found = find(queue.queueId());
        if (found != null) {
            found.tick(queue.queueId(), budget, new Release(queue));
            removeIfEmpty(queue.queueId());
        }
    }

    private void removeIfEmpty(long queueId) {
        if (byQueue.get(queueId).deferrals.isEmpty()) {
            byQueue.remove(queueId);
        }
    }

    /** Each partition has its own outbox, so a full one does not hold up the others. */
    private final class Release implements ReleaseOutbox {
        private final QueueDefinition queue;

        Release(QueueDefinition queue) {
            this.queue = queue;
        }

        @Override
        public long add(Run waiting, long dueMs) {
            long id = outboxOf(waiting);
            outboxes.add(context.groupId(), id, DeferredRuns.released(waiting, context.nowMs(), dueMs));
            return outboxes.firstPosition(id) + outboxes.waitingCount(id) - 1;
        }

        @Override
        public boolean holds(Run waiting, long position) {
            return outboxes.firstPosition(outboxOf(waiting)) <= position;
        }

        private long outboxOf(Run waiting) {
            int partition = DeferredRuns.partitionIn(waiting, queue.partitions());
            return switch (partition) {
                case Partitioner.ANY -> queue.queueId() | OutboxId.WILLS;
                case 0 -> OutboxId.forFirstPartition(queue.queueId());
                default -> OutboxId.forPartition(queue.queueId(), partition);
            };
        }
    }

    /** Drops the scheduled messages, and returns their number. Prepared ones stay, as unacked messages do. */
    long purge(long queueId, PendingReleases releases) {
        QueueDeferrals found = find(queueId);
        if (found == null) {
            return 0;
        }
        long count = found.purge(releases);
        removeIfEmpty(queueId);
        return count;
    }

    /** Drops all messages of a removed queue, and returns their number. */
    public long releaseAll(long queueId, PendingReleases releases) {
        OfQueue removed = byQueue.remove(queueId);
        return removed == null ? 0 : removed.deferrals.releaseAll(releases);
    }

    /** Passes the messages of a merge source to its successor, where clients look for their ids. */
    public void merge(long sourceId, long successorId) {
        QueueDeferrals source = find(sourceId);
        if (source != null && find(successorId) == null) {
            byQueue.remove(sourceId);
            byQueue.put(successorId, new OfQueue(successorId, source));
        } else if (source != null) {
            source.moveTo(getOrCreate(successorId));
            removeIfEmpty(sourceId);
        }
    }

    /** As {@link Queue#forEachRun}. */
    public void forEachRun(long queueId, Predicate<Chunk> wanted, Consumer<Run> visitor) {
        QueueDeferrals found = find(queueId);
        if (found != null) {
            found.forEachRun(wanted, visitor);
        }
    }

    /** As {@link Queue#rewrite}. */
    public void rewrite(long queueId, Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        QueueDeferrals found = find(queueId);
        if (found != null) {
            found.rewrite(wanted, wantedRun, rewriter);
        }
    }

    void verify(LongPredicate queueExists) {
        forEach((deferrals, queueId) -> {
            Check.that(
                    queueExists.test(queueId) && !deferrals.isEmpty(),
                    "deferred messages have no queue, or none waits");
            deferrals.verify();
        });
    }

    public void write(StateWriter out) {
        byQueue.write(out, (each, to) -> {
            to.varint(each.queueId);
            each.deferrals.write(to);
        });
    }

    /** Reads the state. It must be called before the queues are read. */
    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            long queueId = in.queueId(in.varint());
            byQueue.put(queueId, new OfQueue(queueId, QueueDeferrals.read(in, context)));
        }
    }
}
