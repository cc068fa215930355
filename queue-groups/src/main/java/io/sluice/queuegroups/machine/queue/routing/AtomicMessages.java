package io.sluice.queuegroups.machine.queue.routing;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.queuegroups.machine.queue.PartitionOutboxes;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.RoomClaims;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.queue.work.WorkQueueLimits;
import io.sluice.queuegroups.machine.state.Check;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages in several queues of one group, either all of them or none. The exception is a full queue that the
 * caller allows to be skipped. Atomic publishes and {@link RoutedMessages} use one instance for each attempt: they
 * {@link #add} the messages, call {@link #prepareAndCheck}, and then {@link #store} them.
 *
 * <p><em>Invariants:</em> from format version 2 on, {@link #prepareAndCheck} removes no live message. If it finds no
 * shortage, {@link #store} stores all messages, except those for skipped queues.
 */
public final class AtomicMessages {
    private final Queues queues;
    private final ByteBuffer entry;
    private final Map<Queue, List<NewRun>> all = new LinkedHashMap<>();
    /** The messages that need capacity in each queue: without duplicates, and without those for other partitions. */
    private final Map<Queue, List<NewRun>> needingCapacity = new LinkedHashMap<>();
    /** The queues that must dead-letter older messages before the new ones fit. */
    private final Map<Queue, WorkQueueLimits> overflowing = new LinkedHashMap<>();

    private final Map<Queue, List<NewRun>> skipped = new LinkedHashMap<>();

    private LongPredicate isSettledIn = queueId -> false;

    /**
     * A queue that cannot store its messages, because it or the outbox of one of its partitions is full, or because the
     * tenant is at its limit of deduplication ids.
     *
     * @param ids how many more ids the tenant would have to store, for this queue and all that were checked before; 0
     *     for a queue that was skipped
     */
    public record Shortage(Queue queue, long ids) {}

    public AtomicMessages(Queues queues, ByteBuffer entry) {
        this.queues = queues;
        this.entry = entry;
    }

    /**
     * Lets the messages take {@linkplain RoomClaims claimed} room in the queues of which the same command settles
     * messages. If those commands were rejected, such a queue would never get the room.
     */
    public void settlesIn(LongPredicate queueIds) {
        isSettledIn = queueIds;
    }

    public void add(Queue queue, List<NewRun> newRuns) {
        all.computeIfAbsent(queue, any -> new ArrayList<>()).addAll(newRuns);
        needingCapacity
                .computeIfAbsent(queue, any -> new ArrayList<>())
                .addAll(queues.deduplication()
                        .withoutDuplicates(queue, PartitionOutboxes.forThisPartition(queue, newRuns), entry));
    }

    /**
     * Evaluates the selectors of all queues, within the budget. The caller must check {@link RoutingBudget#isExceeded}
     * afterwards, which is also true if a queue is closed for now.
     */
    public void prepareRouting(RoutingBudget budget) {
        all.forEach((queue, newRuns) -> queues.intake().admit(budget, queue, newRuns, entry));
    }

    /** Returns an upper limit of the deduplication ids that these messages add: messages without an id count too. */
    public long maxNewIdCount() {
        return needingCapacity.entrySet().stream()
                .filter(each -> each.getKey().definition().dedupes())
                .mapToLong(each -> NewRun.messages(each.getValue()))
                .sum();
    }

    /**
     * Returns the first queue that cannot store its messages, or null if all can. It first removes expired or fully
     * read messages and expired ids as far as needed, and touches the queues. So it changes replicated state even if it
     * finds a shortage.
     *
     * @param otherIdCount the deduplication ids that the same atomic publish adds in other groups
     */
    public @Nullable Shortage prepareAndCheck(long otherIdCount) {
        return prepareAndCheck(otherIdCount, queue -> false);
    }

    /**
     * As {@link #prepareAndCheck(long)}, but a full queue that passes the predicate is no shortage. It is moved to
     * {@link #skipped()} instead.
     */
    @Nullable
    Shortage prepareAndCheck(long otherIdCount, Predicate<Queue> skippable) {
        Map<Queue, MessageLoad> arriving = new LinkedHashMap<>();
        needingCapacity.forEach((queue, newRuns) -> {
            arriving.put(queue, MessageLoad.of(newRuns));
            WorkBacklog backlog = queue.backlog();
            if (backlog != null) {
                backlog.freeCapacityBeforeCheck(newRuns);
            }
            queues.scheduler().touch(queue);
        });
        long ids = otherIdCount;
        for (Map.Entry<Queue, List<NewRun>> each : needingCapacity.entrySet()) {
            Queue queue = each.getKey();
            MessageLoad load = MessageLoad.of(each.getValue());
            boolean noneStays = load.messages() == 0 && queue.definition().partitions() > 1;
            boolean fits = queues.partitions().canTake(queue, all.getOrDefault(queue, List.of()))
                    && (isSettledIn.test(queue.definition().queueId())
                            || queues.claims().admitsAll(queue, each.getValue(), entry))
                    && (noneStays
                            || queue.tryFreeCapacityFor(each.getValue(), entry)
                            || tryPlanDeadLettering(queue, load, arriving));
            if (!fits && skippable.test(queue)) {
                overflowing.remove(queue);
                skipped.put(queue, Objects.requireNonNull(all.remove(queue)));
                continue;
            }
            ids += queue.definition().dedupes() ? load.messages() : 0;
            if (!fits || !queues.deduplication().tryFreeIdCapacity(queue, ids)) {
                return new Shortage(queue, ids);
            }
        }
        return null;
    }

    /**
     * As {@link #prepareAndCheck(long)}, for an atomic publish through exchanges. It skips full queues that refuse only
     * their own copy. If a message would then reach no queue, the result is a shortage of a skipped queue.
     */
    public @Nullable Shortage prepareAndCheckRouted() {
        Shortage shortage = prepareAndCheck(0, queue -> queue.definition().refusesOwnCopy());
        if (shortage != null || skipped.isEmpty()) {
            return shortage;
        }
        BitSet taken = new BitSet();
        all.values().stream()
                .flatMap(List::stream)
                .map(NewRun::run)
                .forEach(run -> taken.set(run.ordinal(), run.ordinal() + run.count()));
        for (Map.Entry<Queue, List<NewRun>> each : skipped.entrySet()) {
            if (each.getValue().stream()
                    .map(NewRun::run)
                    .anyMatch(run -> taken.nextClearBit(run.ordinal()) < run.ordinal() + run.count())) {
                return new Shortage(each.getKey(), 0);
            }
        }
        return null;
    }

    /** Returns the full queues that {@link #store} skips, with their messages. */
    Map<Queue, List<NewRun>> skipped() {
        return skipped;
    }

    /**
     * Offers the skipped queues their messages after {@link #store}, since some may still fit. Refused copies go to the
     * queue's dead-letter exchange if its options say so, and are otherwise lost. Returns the last queue that refused a
     * message, or null if none did.
     */
    public @Nullable Queue offerToSkipped() {
        Queue refusing = null;
        for (Map.Entry<Queue, List<NewRun>> each : skipped.entrySet()) {
            Queue queue = each.getKey();
            int taken = queues.intake().offer(queue, each.getValue(), entry);
            if (taken < NewRun.messages(each.getValue())) {
                refusing = queue;
            }
            if (queue.definition().deadLettersRefusedCopy()) {
                NewRun.singles(each.getValue(), entry).stream().skip(taken).forEach(copy -> deadLetter(queue, copy));
            }
        }
        return refusing;
    }

    /** Sends a message that a full queue has refused to that queue's dead-letter exchange. */
    static void deadLetter(Queue full, NewRun copy) {
        full.totals().publish(copy.run());
        full.totals().deadLetterToExchange(copy.run(), DeadLetterReason.OVERFLOW);
    }

    /**
     * Returns whether the load fits once the queue has dead-lettered older messages, and its dead-letter queue has
     * capacity for those. It moves no message, but adds the queue to {@link #overflowing}, so that {@link #store} does.
     *
     * @param arriving what each queue receives from this atomic publish, directly or as dead letters; this method adds
     *     to it
     */
    private boolean tryPlanDeadLettering(Queue queue, MessageLoad load, Map<Queue, MessageLoad> arriving) {
        long deadLetterQueueId = queue.definition().deadLetterQueueId();
        WorkBacklog full = queue.backlog();
        WorkBacklog deadLetterBacklog =
                queue.definition().hasDeadLetterQueue() ? queues.backlog(deadLetterQueueId) : null;
        if (full == null || deadLetterBacklog == null || queues.inboxes().refusesMovedMessages(deadLetterQueueId)) {
            return false;
        }
        MessageLoad excess = full.limits().excess(load);
        if (excess == null) {
            return false;
        }
        overflowing.put(queue, full.limits());
        MessageLoad sum =
                arriving.merge(Objects.requireNonNull(queues.find(deadLetterQueueId)), excess, MessageLoad::plus);
        return deadLetterBacklog.limits().canTake(sum.messages(), sum.bytes());
    }

    /**
     * Stores the messages. Overflowing queues come last, so that dead-letter queues get their own messages first: more
     * may be dead-lettered than was estimated.
     */
    public void store() {
        all.keySet().stream().filter(queue -> !overflowing.containsKey(queue)).forEach(this::store);
        overflowing.forEach((full, limits) -> {
            limits.deadLetterExcess(MessageLoad.of(needingCapacity.getOrDefault(full, List.of())));
            store(full);
        });
    }

    private void store(Queue queue) {
        List<NewRun> newRuns = all.getOrDefault(queue, List.of());
        int taken = queues.intake().offerDespiteClaims(queue, newRuns, entry);
        Check.same(NewRun.messages(newRuns), taken, "messages that a queue took of an atomic publish");
        queues.scheduler().touch(queue);
    }
}
