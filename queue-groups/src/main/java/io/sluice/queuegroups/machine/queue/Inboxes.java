package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardVerdict;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of FORWARD commands in the queues of one group, and skips those that a repeated FORWARD brings
 * again. An <em>inbox</em> has the next outbox position that a queue expects from each sending group. A full partition
 * may refuse messages whose producer still waits for their outcome; it then responds with a {@link ForwardVerdict},
 * which says which messages it stored. All other messages for a full queue stay in their outbox.
 *
 * <p>A FORWARD starts at the first message of its outbox, and a message leaves the outbox only after it was processed
 * here or dropped. So a position above the expected one loses nothing, and is accepted. For the same reason, a repeated
 * FORWARD can concern only the last refusal, and earlier refusals are not stored.
 *
 * <p>A {@code queueId} here is the id in the FORWARD, which may have additional bits of {@link OutboxId}. So a queue
 * can have several inboxes.
 */
public final class Inboxes {

    private static final int ANY_FLAGS = 0xFFFF;
    private static final long DELETION_TIMEOUT_MS = 5_000;

    private static final long EXPIRY_TIMEOUT_MS = 60_000;

    private final GroupContext context;
    private final Queues queues;
    private final StateMap<Inbox> inboxes = new StateMap<>();

    /**
     * The queues that accept no publishes and no FORWARDs, since they are about to be deleted. See
     * {@link #closeForDeletion}.
     */
    private final StateMap<Deletion> deletions = new StateMap<>();

    private record Deletion(long queueId, long untilMs) {}

    /** The last refusal of each inbox. Only partition 0 sends messages that may be refused. */
    private final StateMap<Refusal> refusals = new StateMap<>();

    /** A verdict that refused forwarded messages, with the outbox position of the first message that it covers. */
    public record Refusal(long queueId, long fromGroupId, long firstPosition, ForwardVerdict verdict) {}

    /**
     * The inbox of one queue.
     *
     * @param nextPositions the next expected outbox position, by the id of the sending group
     */
    private record Inbox(long queueId, TreeMap<Long, Long> nextPositions) {}

    Inboxes(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    /**
     * Applies a FORWARD, and returns its response. That is either the number of messages, counted from its start, that
     * the queue has stored or dropped now or earlier, or an encoded {@link ForwardVerdict}. A new verdict is given only
     * if not even the first message was accepted, and that message is refusable. It stores nothing while the queue
     * {@linkplain #isClosed is closed}.
     */
    public long applyForward(Queue queue, ForwardCommand forward, MessageScanner scanner, ByteBuffer entry) {
        Refusal last = refusals.find(forward.queueId());
        long sinceRefusal = last == null ? 0 : forward.firstPosition() - last.firstPosition;
        if (last != null && last.fromGroupId == forward.fromGroupId() && sinceRefusal < last.verdict.count()) {
            return sinceRefusal < 0
                    ? Math.min(forward.count(), -sinceRefusal)
                    : last.verdict.after((int) sinceRefusal).toResponse();
        }
        long next = nextPosition(forward.queueId(), forward.fromGroupId());
        int duplicateCount = (int) Math.max(0, Math.min(forward.count(), next - forward.firstPosition()));
        if (duplicateCount == forward.count() || isClosed(forward.queueId())) {
            return duplicateCount;
        }
        scanner.skip(duplicateCount);
        List<NewRun> newRuns = scanner.read(forward.count() - duplicateCount, ANY_FLAGS, queue.definition());
        List<NewRun> offered = duplicateCount == 0 ? oversizedAlone(queue, newRuns, forward, entry) : newRuns;
        RoomClaims.Claim claim = queues.claims().redeem(queue, forward);
        boolean confirmed = duplicateCount >= forward.refusableCount();
        int taken = storeOrDrop(queue, offered, entry, some -> store(queue, some, confirmed, entry));
        int stored = duplicateCount + taken;
        ForwardVerdict verdict =
                stored == 0 && forward.refusableCount() > 0 ? decideVerdict(queue, newRuns, forward, entry) : null;
        if (verdict != null) {
            refusals.put(
                    forward.queueId(),
                    new Refusal(forward.queueId(), forward.fromGroupId(), forward.firstPosition(), verdict));
        }
        advance(forward, verdict == null ? stored : verdict.count());
        NewRun refused = stored >= forward.refusableCount() ? firstAfter(taken, offered, entry) : null;
        queues.claims().renew(queue, forward, claim, verdict == null ? stored : verdict.count(), refused, entry);
        queues.balanceCounts(queue);
        return verdict == null ? stored : verdict.toResponse();
    }

    /** Returns the message that follows the first {@code count} ones, or null if there is none. */
    private static @Nullable NewRun firstAfter(int count, List<NewRun> newRuns, ByteBuffer entry) {
        return count < NewRun.messages(newRuns) ? NewRun.singles(newRuns, entry).get(count) : null;
    }

    /**
     * Returns only the first message, as {@linkplain NewRun#oversized oversized}, if it is confirmed and a lowered
     * {@code maxBytes} would make it block an outbox that deferred messages use. Otherwise returns all messages.
     */
    private List<NewRun> oversizedAlone(Queue queue, List<NewRun> newRuns, ForwardCommand forward, ByteBuffer entry) {
        QueueDefinition definition = queue.definition();
        if (definition.maxBytes() == 0
                || !PartitionOutboxes.canFill(definition)
                || forward.refusableCount() > 0
                || (forward.queueId() & OutboxId.WILLS) == 0
                || !context.shard().has(FormatFeature.DEFERRED_MESSAGES)) {
            return newRuns;
        }
        NewRun first = newRuns.get(0).part(entry, 1, true);
        return first.countedBytes() > definition.maxBytes() ? List.of(first.asOversized()) : newRuns;
    }

    /** Sets the expected position behind the first {@code count} messages of the FORWARD, so a repeat skips them. */
    void advance(ForwardCommand forward, int count) {
        Inbox inbox = inboxes.find(forward.queueId());
        if (inbox == null) {
            inbox = new Inbox(forward.queueId(), new TreeMap<>());
            inboxes.put(forward.queueId(), inbox);
        }
        inbox.nextPositions.put(forward.fromGroupId(), forward.firstPosition() + count);
    }

    /**
     * Offers a full partition the refusable messages one by one, and returns which it stored and which it refused. A
     * work queue at its {@code maxMessages} refuses all without an offer. Returns null if not even the first message
     * can be decided now, because the routing budget is used up or the tenant is at its limit of deduplication ids.
     */
    private @Nullable ForwardVerdict decideVerdict(
            Queue queue, List<NewRun> newRuns, ForwardCommand forward, ByteBuffer entry) {
        if (queue instanceof WorkQueue work && work.limits().capacityMessages() <= 0) {
            return queues.deduplication().tryFreeIdCapacity(queue, 1)
                    ? new ForwardVerdict(Math.min(forward.refusableCount(), ForwardVerdict.MAX_COUNT), 0)
                    : null;
        }
        // Smaller messages, updates of other message keys, and messages for other subscriptions may still fit.
        List<NewRun> singles = NewRun.singles(newRuns, entry);
        int max = Math.min(forward.refusableCount(), ForwardVerdict.MAX_OUTCOMES);
        RoutingBudget budget = new RoutingBudget(context, false);
        long allowed = NewRun.messages(queues.intake().prepareRouting(budget, queue, singles.subList(0, max), entry));
        budget.charge();
        long storedBits = 0;
        int count = 0;
        for (; count < allowed && queues.deduplication().tryFreeIdCapacity(queue, 1); count++) {
            storedBits |= (long) queues.intake().offer(queue, List.of(singles.get(count)), entry) << count;
        }
        return count == 0 ? null : new ForwardVerdict(count, storedBits);
    }

    /**
     * Offers the messages to the queue, and returns the number of accepted ones. In format version 4, a full partition
     * of a state queue accepts them beyond its limits.
     *
     * @param confirmed false if they are publishes that may still be rejected, and so must leave claimed room alone
     */
    private int store(Queue queue, List<NewRun> newRuns, boolean confirmed, ByteBuffer entry) {
        int taken = confirmed
                ? queues.intake().offerDespiteClaims(queue, newRuns, entry)
                : queues.intake().offer(queue, newRuns, entry);
        if (taken == 0
                && !context.shard().has(FormatFeature.OUTCOMES_ON_ARRIVAL)
                && queue instanceof StateQueue state
                && queue.definition().partitions() > 1
                && !PartitionOutboxes.anyForOtherPartition(queue, newRuns)) {
            taken = state.refill(newRuns, entry, false);
            queue.totals().countAccepted(taken);
            context.shard()
                    .usage()
                    .countPublished(context, queue.definition(), taken, NewRun.bytes(newRuns, taken, entry));
        }
        return taken;
    }

    /**
     * Applies a FORWARD from the group's own outbox, which refills a queue after a change of its type. No inbox is
     * needed: the outbox's first position shows which messages are new, and advances in the same command.
     *
     * <p>Messages that were in the queue before the change lose their own TTL and their delay. A state queue accepts
     * all messages with a key, even beyond its limits.
     *
     * @param allDeletions whether a state queue also applies the deletion of a message key that has no value
     * @return how many messages left the outbox; 0 for a repeated or late command, or if the queue is full
     */
    public int refill(
            Queue queue, ForwardCommand forward, MessageScanner scanner, ByteBuffer entry, boolean allDeletions) {
        OutboxHead head = queues.outboxes().head(forward.queueId(), 1);
        if (head == null || head.firstPosition() != forward.firstPosition() || forward.count() == 0) {
            return 0;
        }
        int inherited = (int) Math.min(forward.count(), queues.outboxes().inheritedCount(forward.queueId()));
        List<NewRun> newRuns = scanner.read(inherited > 0 ? inherited : forward.count(), ANY_FLAGS, queue.definition());
        if (inherited > 0) {
            // A value of a state queue has no TTL and no delay of its own, even if the message's fields have them.
            newRuns.replaceAll(each -> new NewRun(each.offset(), each.run().withTimes(context.nowMs(), Run.NEVER), 0));
        }
        boolean keepsAll = inherited > 0 && context.shard().has(FormatFeature.RETRIES_ARE_NOT_DUPLICATES);
        long accepted = queue.totals().acceptedCount();
        RoomClaims.Claim claim = queues.claims().redeem(queue, forward);
        int stored = storeOrDrop(
                queue,
                newRuns,
                entry,
                some -> queue instanceof StateQueue state
                        ? state.refill(some, entry, allDeletions)
                        : keepsAll
                                ? queue.offer(some, entry)
                                : queues.deduplication().offer(queue, some, entry));
        // Restore the count of accepted messages: these were already counted when they were confirmed.
        queue.totals().countAccepted((int) (accepted - queue.totals().acceptedCount()));
        queues.outboxes().release(forward.queueId(), forward.firstPosition() + stored);
        queues.outboxes().afterRefillRound(forward.queueId(), stored > 0);
        queues.claims().renew(queue, forward, claim, stored, firstAfter(stored, newRuns, entry), entry);
        queues.balanceCounts(queue);
        return stored;
    }

    /**
     * Passes the messages to {@code storeMessages} as far as a routing budget allows, and touches the queue. A state
     * queue uses no budget here.
     *
     * <p>It drops two kinds of messages that would block the outbox forever, and counts them as dropped: those without
     * a message key for a state queue, and one that alone exceeds the byte limit of a queue that drops its oldest
     * messages. For any other queue, a message that is too large stays in the outbox, unless it is
     * {@linkplain NewRun#oversized oversized}.
     *
     * @param storeMessages stores messages in order, and returns the number of stored ones
     * @return the number of messages, counted from the start, that were stored or dropped
     */
    int storeOrDrop(Queue queue, List<NewRun> newRuns, ByteBuffer entry, ToIntFunction<List<NewRun>> storeMessages) {
        queues.scheduler().touch(queue);
        if (!queue.definition().isState()) {
            RoutingBudget budget = new RoutingBudget(context, false);
            List<NewRun> allowed = queues.intake().prepareRouting(budget, queue, newRuns, entry);
            budget.charge();
            int taken = allowed.isEmpty() ? 0 : storeMessages.applyAsInt(allowed);
            if (taken < NewRun.messages(allowed)
                    && exceedsByteLimit(
                            queue.definition(), NewRun.singles(allowed, entry).get(taken))) {
                queue.totals().dropOnArrival(DropReason.OVERFLOW);
                taken++;
            }
            return taken;
        }
        int count = 0;
        for (NewRun single : NewRun.singles(newRuns, entry)) {
            if (queue.rejectReason(single, entry, false) != null) {
                queue.totals().dropOnArrival(DropReason.UNROUTED);
            } else if (storeMessages.applyAsInt(List.of(single)) == 0) {
                break;
            }
            count++;
        }
        return count;
    }

    /** Returns whether the message alone exceeds the byte limit of a queue that drops its oldest messages when full. */
    private static boolean exceedsByteLimit(QueueDefinition queue, NewRun single) {
        return (queue.isStream() || queue.overflow() == OverflowPolicy.DROP_OLDEST)
                && queue.maxBytes() > 0
                && single.run().bytes() > queue.maxBytes();
    }

    /**
     * Returns the next outbox position that is expected from the group, or 0 if none has arrived from it. Messages
     * below that position are duplicates.
     */
    public long nextPosition(long queueId, long fromGroupId) {
        Inbox inbox = inboxes.find(queueId);
        return inbox == null ? 0 : inbox.nextPositions.getOrDefault(fromGroupId, 0L);
    }

    /** Returns the queue's last refusal, or null if there is none or it concerned another sending group. */
    public @Nullable Refusal lastRefusal(long queueId, long fromGroupId) {
        Refusal last = refusals.find(queueId);
        return last != null && last.fromGroupId == fromGroupId ? last : null;
    }

    /**
     * Makes publishes and FORWARDs to a queue wait until the control shard has deleted it, but for at most
     * {@link #DELETION_TIMEOUT_MS}. Called when a client deletes a defined queue on the condition that it is empty.
     * For dead letters and redriven messages from another queue of the group, see {@link #refusesMovedMessages}.
     */
    public void closeForDeletion(long queueId) {
        close(queueId, DELETION_TIMEOUT_MS);
    }

    /** As {@link #closeForDeletion}, but for long enough to outlast a failover of the control shard. */
    public void closeForExpiry(long queueId) {
        close(queueId, EXPIRY_TIMEOUT_MS);
    }

    private void close(long queueId, long timeoutMs) {
        deletions.put(queueId, new Deletion(queueId, context.nowMs() + timeoutMs));
    }

    /**
     * Returns whether new messages must wait outside the queue, because it is being deleted or its refill is ending.
     * The latter does not apply to an id with {@link OutboxId#WILLS}.
     */
    boolean isClosed(long queueId) {
        long plainId = OutboxId.isForFirstPartition(queueId) ? OutboxId.queueIdOf(queueId) : queueId & ~OutboxId.WILLS;
        return isClosedForDeletion(plainId) || queues.outboxes().isClosed(queueId);
    }

    /** Returns whether any queue or outbox of the group is closed for now. */
    public boolean anyClosed() {
        return deletions.readOnly().stream().anyMatch(deletion -> context.nowMs() < deletion.untilMs)
                || queues.outboxes().anyClosed();
    }

    /**
     * Returns whether the queue counts as full for the dead letters and redriven messages of its group, which pass no
     * inbox. That is so while it is {@linkplain #closeForDeletion closed for its deletion}, from format version 6 on.
     */
    public boolean refusesMovedMessages(long queueId) {
        return isClosedForDeletion(queueId) && context.shard().has(FormatFeature.COMPLETE_DELETION_HOLDS);
    }

    private boolean isClosedForDeletion(long queueId) {
        Deletion deletion = deletions.isEmpty() ? null : deletions.find(queueId);
        return deletion != null && context.nowMs() < deletion.untilMs;
    }

    void remove(long queueId) {
        deletions.remove(queueId);
        inboxes.remove(queueId);
        refusals.remove(queueId);
    }

    void write(StateWriter out) {
        if (out.has(FormatFeature.DELETION_HOLDS)) {
            deletions.write(out, (deletion, to) -> {
                to.varint(deletion.queueId);
                to.varint(deletion.untilMs);
            });
        }
        inboxes.write(out, (inbox, to) -> {
            to.varint(inbox.queueId);
            to.varint(inbox.nextPositions.size());
            inbox.nextPositions.forEach((groupId, position) -> {
                to.varint(groupId);
                to.varint(position);
            });
        });
        if (out.has(FormatFeature.OUTCOMES_ON_ARRIVAL)) {
            refusals.write(out, (refusal, to) -> {
                to.varint(refusal.queueId);
                to.varint(refusal.fromGroupId);
                to.varint(refusal.firstPosition);
                to.varint(refusal.verdict.count());
                to.varint(refusal.verdict.storedBits());
            });
        }
    }

    void read(StateReader in) {
        for (int left = in.has(FormatFeature.DELETION_HOLDS) ? in.count() : 0; left > 0; left--) {
            Deletion deletion = new Deletion(in.queueId(in.varint()), in.varint());
            deletions.put(deletion.queueId, deletion);
        }
        for (int left = in.count(); left > 0; left--) {
            Inbox inbox = new Inbox(in.queueId(in.varint()), new TreeMap<>());
            for (int senders = in.count(); senders > 0; senders--) {
                inbox.nextPositions.put(in.groupId(in.varint()), in.varint());
            }
            inboxes.put(inbox.queueId, inbox);
        }
        for (int left = in.has(FormatFeature.OUTCOMES_ON_ARRIVAL) ? in.count() : 0; left > 0; left--) {
            Refusal refusal = new Refusal(
                    in.queueId(in.varint()),
                    in.groupId(in.varint()),
                    in.varint(),
                    new ForwardVerdict((int) in.varint(), in.varint()));
            refusals.put(refusal.queueId, refusal);
        }
    }
}
