package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Relocation;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongList;
import it.unimi.dsi.fastutil.longs.LongSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one group that have yet to reach their queues, with one outbox for each target. In each
 * <em>round</em>, the leader sends the first messages of an outbox to the target in a FORWARD. They are released once
 * the target has stored or refused them. They are dropped if the target was erased, or by a purge in this group.
 *
 * <p>The messages are confirmed already, except for the published ones that {@code ForwardedPublishes} tracks on their
 * way to another partition.
 *
 * <p>A {@code toQueueId} identifies an outbox. It is the id of the target queue, or a value that {@link OutboxId}
 * derives for a partition, a redrive or a dead-letter exchange. <em>Parked</em> messages wait for capacity in a full
 * queue of this group. They share one outbox with the MQTT wills for that queue.
 *
 * <p><em>Invariants:</em> no outbox is empty. The positions of an outbox have no gaps, and are above those of all
 * earlier outboxes for the same queue. Its messages count towards the tenant's storage.
 */
public final class Outboxes {

    /**
     * A {@code ShardTransaction} is refused if it would take the number of outboxes beyond this. Other outboxes are
     * created regardless.
     */
    public static final int MAX_COUNT = 1024;

    /** The first position of a new outbox is at least the machine time multiplied by this. See {@link #open}. */
    private static final long POSITIONS_PER_MS = 1 << 18;

    private static final long MAX_TIME_MS = 1L << 44;
    /** How long an outbox stays closed after a round of a refill. */
    private static final long REFILL_CLOSED_MS = 5_000;
    /** How long the outbox of a partition stays closed after a round that left it far behind. */
    private static final long THROTTLE_MS = 1_000;
    /** The outbox of a partition is far behind if it needs more than this many rounds to become empty. */
    private static final int MAX_ROUNDS_BEHIND = 32;
    /** A round ran at full speed if it moved at least this many messages, or {@link #FULL_ROUND_BYTES}. */
    private static final int FULL_ROUND_COUNT = 512;

    private static final int FULL_ROUND_BYTES = 64 << 10;
    private static final ClientKey NODE = new ClientKey(Origin.INTERNAL.pack(), 0);

    private final GroupContext context;
    private final StateMap<Outbox> outboxes = new StateMap<>();

    /** A position above all that were used. A new outbox starts here or later, so an empty outbox needs no state. */
    private long freePosition;

    private LongConsumer onAdvance = toQueueId -> {};

    /**
     * One outbox.
     *
     * @param inheritedEnd messages below this position were in their queue before its type changed
     * @param closedUntilMs the machine time until which it {@linkplain #isClosed is closed}, or 0
     * @param route null unless the messages go to an exchange: as dead letters, or because their delay has ended
     */
    private record Outbox(
            OutboxId id,
            long firstPosition,
            long inheritedEnd,
            long closedUntilMs,
            RunDeque runs,
            @Nullable DeadLetterRoute route) {}

    Outboxes(GroupContext context) {
        this.context = context;
    }

    /**
     * Sets the listener that receives the id of an outbox after each {@link #release}, {@link #drop} and
     * {@link #moveAll}. The other methods that remove or renumber messages do not call it.
     */
    public void whenAdvanced(LongConsumer listener) {
        onAdvance = listener;
    }

    /** Returns the position of the outbox's first message, or {@link Long#MAX_VALUE} if no message waits. */
    public long firstPosition(long toQueueId) {
        Outbox outbox = outboxes.find(toQueueId);
        return outbox == null ? Long.MAX_VALUE : outbox.firstPosition;
    }

    /** Visits the runs of an outbox in order, until the visitor returns false. */
    void visit(long toQueueId, Predicate<Run> visitor) {
        Outbox outbox = outboxes.find(toQueueId);
        if (outbox != null) {
            outbox.runs.visit(chunk -> true, visitor::test);
        }
    }

    /** Returns the outbox's first run, or null if no message waits. */
    @Nullable
    Run first(long toQueueId) {
        Outbox outbox = outboxes.find(toQueueId);
        return outbox == null ? null : outbox.runs.first();
    }

    /**
     * Releases the messages below {@code endPosition}, except those in {@code stayingPositions}, of which there must be
     * at least one. These remain the first messages and are renumbered from {@code endPosition} on, so the positions of
     * all later ones rise by their number.
     */
    public void releaseExcept(long toQueueId, long endPosition, LongSet stayingPositions) {
        Outbox outbox = Objects.requireNonNull(outboxes.remove(toQueueId));
        RunDeque runs = new RunDeque();
        for (long position = outbox.firstPosition; position < endPosition && !outbox.runs.isEmpty(); position++) {
            Run one = outbox.runs.take(1);
            if (stayingPositions.contains(position)) {
                runs.add(one);
            } else {
                context.ledger().release(one);
            }
        }
        runs.append(outbox.runs);
        freePosition = Math.max(freePosition, endPosition + runs.messages());
        outboxes.put(
                toQueueId,
                new Outbox(outbox.id, endPosition, outbox.inheritedEnd, outbox.closedUntilMs, runs, outbox.route));
    }

    /** Returns the number of outboxes. */
    public int size() {
        return outboxes.size();
    }

    public boolean isEmpty() {
        return outboxes.isEmpty();
    }

    /** Returns whether messages wait for this queue. If so, later messages must follow them through the outbox. */
    public boolean has(long toQueueId) {
        return !outboxes.isEmpty() && outboxes.find(toQueueId) != null;
    }

    /** Appends the messages to an outbox, which it creates if necessary, and pins them. */
    public void add(long toGroupId, long toQueueId, Run run) {
        add(toGroupId, toQueueId, run, null);
    }

    /**
     * Appends messages for the dead-letter exchange of a queue, or those whose delay in a delay queue has ended. They
     * are forwarded even if that queue is erased.
     */
    void addDeadLetters(QueueDefinition from, Run run) {
        DeadLetterRoute route = DeadLetterRoute.of(from.name(), from.options());
        add(context.groupId(), OutboxId.forExchange(from.queueId(), route), run, route);
    }

    /**
     * Drops the messages that {@link #deadLetterCount} counts, and returns their number. Those for an earlier exchange
     * or routing key of the queue stay.
     */
    public long dropDeadLetters(QueueDefinition from, PendingReleases releases) {
        return drop(deadLetterOutboxId(from), releases);
    }

    /** Returns how many messages wait for the queue's present dead-letter exchange and routing key. */
    public long deadLetterCount(QueueDefinition from) {
        return outboxes.isEmpty() ? 0 : waitingCount(deadLetterOutboxId(from));
    }

    /** Visits the route and the message count of each outbox for an exchange: of dead letters, or of ended delays. */
    public void forEachRoute(ObjLongConsumer<DeadLetterRoute> visitor) {
        for (Outbox outbox : outboxes.all()) {
            if (outbox.route != null) {
                visitor.accept(outbox.route, outbox.runs.messages());
            }
        }
    }

    private static long deadLetterOutboxId(QueueDefinition from) {
        return OutboxId.forExchange(from.queueId(), DeadLetterRoute.of(from.name(), from.options()));
    }

    /**
     * Pins messages, and stores them until a queue of this group has capacity. They are dead letters for a full queue
     * or, in format version 4, redriven messages for a queue with partitions.
     */
    public void park(long queueId, Run run) {
        add(context.groupId(), queueId | OutboxId.WILLS, run);
    }

    /**
     * Moves the parked messages and waiting wills of a queue to the outbox for its new id, which must not exist yet.
     */
    public void moveParked(long fromQueueId, long toQueueId) {
        Outbox outbox = outboxes.remove(fromQueueId | OutboxId.WILLS);
        if (outbox != null) {
            open(id(context.groupId(), toQueueId | OutboxId.WILLS), outbox.runs, 0, null);
        }
    }

    /** Appends all messages of one outbox to another outbox, whose target is in this group. */
    void moveAll(long toQueueId, long otherToQueueId) {
        Outbox outbox = outboxes.remove(toQueueId);
        if (outbox != null) {
            outbox.runs.forEach(run -> {
                add(context.groupId(), otherToQueueId, run);
                context.ledger().release(run);
            });
            onAdvance.accept(toQueueId);
        }
    }

    /** Returns whether parked messages or MQTT wills wait for the queue. */
    public boolean hasParked(long queueId) {
        return has(queueId | OutboxId.WILLS);
    }

    /**
     * Drops the parked messages and the waiting wills of a queue, and returns their number. Does nothing before format
     * version 4.
     */
    public long dropParked(long queueId, PendingReleases releases) {
        return context.shard().has(FormatFeature.SEPARATE_COPIES) ? drop(queueId | OutboxId.WILLS, releases) : 0;
    }

    private void add(long toGroupId, long toQueueId, Run run, @Nullable DeadLetterRoute route) {
        Outbox known = outboxes.find(toQueueId);
        Outbox outbox = known == null ? open(id(toGroupId, toQueueId), new RunDeque(), 0, route) : known;
        context.ledger().acquire(run);
        outbox.runs.add(run.atPosition(outbox.firstPosition + outbox.runs.messages()));
        freePosition += run.count();
    }

    /**
     * Puts already pinned messages at the head of the outbox for a queue of this group, when the queue's type changes.
     * All messages of that outbox get new positions.
     */
    void refill(long queueId, RunDeque runs) {
        long inheritedCount = runs.messages() + inheritedCount(queueId);
        Outbox later = outboxes.remove(queueId);
        if (later != null) {
            runs.append(later.runs);
        }
        if (!runs.isEmpty()) {
            open(id(context.groupId(), queueId), runs, inheritedCount, null);
        }
    }

    /** Returns how many of the outbox's first messages were in the queue before its type changed. */
    long inheritedCount(long queueId) {
        Outbox outbox = outboxes.find(queueId);
        return outbox == null ? 0 : Math.max(0, outbox.inheritedEnd - outbox.firstPosition);
    }

    /** Returns how many messages are in one outbox, or 0 if it does not exist. The id may be any {@code toQueueId}. */
    public long waitingCount(long queueId) {
        Outbox outbox = outboxes.find(queueId);
        return outbox == null ? 0 : outbox.runs.messages();
    }

    public long waitingBytes(long queueId) {
        Outbox outbox = outboxes.find(queueId);
        return outbox == null ? 0 : outbox.runs.bytes();
    }

    /** Returns the age of the outbox's first message, or 0 if no message waits. */
    long oldestAgeMs(long queueId) {
        Outbox outbox = outboxes.find(queueId);
        return outbox == null
                ? 0
                : context.nowMs() - Objects.requireNonNull(outbox.runs.first()).publishedMs();
    }

    /**
     * Returns whether publishers to this outbox must wait for now, so that a refill can end or the outbox of a
     * partition can catch up.
     */
    boolean isClosed(long queueId) {
        Outbox outbox = outboxes.isEmpty() ? null : outboxes.find(queueId);
        return outbox != null && context.nowMs() < outbox.closedUntilMs;
    }

    boolean anyClosed() {
        return outboxes.readOnly().stream().anyMatch(outbox -> context.nowMs() < outbox.closedUntilMs);
    }

    /**
     * Closes or opens the outbox after a round of a refill. Once the inherited messages are back in the queue, it
     * closes the outbox, so that new publishes cannot prolong the refill forever. A round that moved nothing opens it
     * again.
     *
     * @param advanced whether the round moved at least one message
     */
    void afterRefillRound(long queueId, boolean advanced) {
        closeUntil(queueId, advanced && inheritedCount(queueId) == 0 ? context.nowMs() + REFILL_CLOSED_MS : 0);
    }

    /**
     * Releases forwarded messages from the outbox of a partition, and throttles its publishers if necessary. The outbox
     * closes while it is many rounds behind although it is forwarded at full speed. Any other round that moved messages
     * opens it, and a round that moved none changes nothing. So an outbox whose partition is full or unavailable is
     * open after at most {@link #THROTTLE_MS}. Keeping it closed would delay the message keys of the other partitions
     * too.
     */
    private void releaseAndThrottle(long queueId, long endPosition) {
        long count = waitingCount(queueId);
        long bytes = waitingBytes(queueId);
        release(queueId, endPosition);
        count -= waitingCount(queueId);
        bytes -= waitingBytes(queueId);
        if (count > 0) {
            boolean behind = (count >= FULL_ROUND_COUNT || bytes >= FULL_ROUND_BYTES)
                    && waitingCount(queueId) > MAX_ROUNDS_BEHIND * count;
            closeUntil(queueId, behind ? context.nowMs() + THROTTLE_MS : 0);
        }
    }

    private void closeUntil(long queueId, long untilMs) {
        Outbox outbox = outboxes.remove(queueId);
        if (outbox != null) {
            outboxes.put(
                    queueId,
                    new Outbox(
                            outbox.id, outbox.firstPosition, outbox.inheritedEnd, untilMs, outbox.runs, outbox.route));
        }
    }

    /**
     * Creates an outbox with already pinned messages, and emits the effect that makes the leader forward it.
     *
     * <p>Its first position grows with the machine time. An in-memory group loses its positions in a restart, but the
     * inboxes of its targets keep theirs, and would skip messages with a lower position as duplicates.
     */
    private Outbox open(OutboxId id, RunDeque runs, long inheritedCount, @Nullable DeadLetterRoute route) {
        long first = Math.max(freePosition, Math.min(context.nowMs(), MAX_TIME_MS) * POSITIONS_PER_MS);
        Outbox outbox = new Outbox(id, first, first + inheritedCount, /* closedUntilMs= */ 0, runs, route);
        freePosition = first + runs.messages();
        outboxes.put(id.toQueueId(), outbox);
        context.emit(NODE, new Effect.OutboxOpened(id));
        return outbox;
    }

    private OutboxId id(long toGroupId, long toQueueId) {
        return new OutboxId(context.tenantId(), context.groupId(), toGroupId, toQueueId);
    }

    /**
     * Applies a FORWARDED without a verdict, which means that the target refused no message. Releases the messages that
     * the target has stored. If the target no longer exists, it drops all messages, and emits their number. The outbox
     * for a partition other than 0 is never dropped here, and may be closed or opened instead
     * ({@link #releaseAndThrottle}). A repeated or late end position changes nothing.
     * {@link ForwardedCommand#TARGET_DELETED} has no position, and drops whatever the outbox contains when it is
     * applied.
     */
    public void applyForwarded(ForwardedCommand forwarded, PendingReleases releases) {
        if (OutboxId.partitionOf(forwarded.queueId()) > 0) {
            releaseAndThrottle(forwarded.queueId(), forwarded.endPosition());
        } else if (forwarded.endPosition() != ForwardedCommand.TARGET_DELETED) {
            release(forwarded.queueId(), forwarded.endPosition());
        } else if (has(forwarded.queueId())) {
            long count = drop(forwarded.queueId(), releases);
            context.emit(NODE, new Effect.QueueDeleted(context.tenantId(), "the target of an outbox", count));
        }
    }

    /** Drops all messages of an outbox, and returns their number. */
    public long drop(long toQueueId, PendingReleases releases) {
        Outbox outbox = outboxes.remove(toQueueId);
        if (outbox == null) {
            return 0;
        }
        releases.releaseLater(outbox.runs);
        onAdvance.accept(toQueueId);
        return outbox.runs.messages();
    }

    /** Releases the messages below a position, and removes the outbox if it is then empty. */
    public void release(long toQueueId, long endPosition) {
        Outbox outbox = outboxes.remove(toQueueId);
        if (outbox == null) {
            return;
        }
        long position = outbox.firstPosition;
        while (position < endPosition && !outbox.runs.isEmpty()) {
            Run run = outbox.runs.take((int) Math.min(Integer.MAX_VALUE, endPosition - position));
            context.ledger().release(run);
            position += run.count();
        }
        if (!outbox.runs.isEmpty()) {
            outboxes.put(
                    toQueueId,
                    new Outbox(
                            outbox.id, position, outbox.inheritedEnd, outbox.closedUntilMs, outbox.runs, outbox.route));
        }
        onAdvance.accept(toQueueId);
    }

    /**
     * Returns up to {@code maxCount} of the outbox's first messages, or null if none waits. Changes nothing. In the
     * result, {@link OutboxHead#refusableCount} is 0 and {@link OutboxHead#subscription} is empty; callers set these.
     */
    public @Nullable OutboxHead head(long toQueueId, int maxCount) {
        Outbox outbox = outboxes.find(toQueueId);
        if (outbox == null) {
            return null;
        }
        List<MessageRange> ranges = new ArrayList<>();
        List<DeadLetterOrigin> origins = new ArrayList<>();
        Map<Integer, FailureRef> failures = new TreeMap<>();
        LongList dueTimes = new LongArrayList();
        int[] left = {maxCount};
        outbox.runs.visit(chunk -> true, run -> {
            ranges.add(new MessageRange(run.index(), run.ordinal(), Math.min(left[0], run.count())));
            if (outbox.route != null) {
                origins.add(Objects.requireNonNull(run.origin()));
            }
            if (run.failure() != null) {
                failures.put(ranges.size() - 1, run.failure());
            }
            dueTimes.add(run.readyMs());
            left[0] -= run.count();
            return left[0] > 0;
        });
        long oldestMs = origins.isEmpty()
                ? Objects.requireNonNull(outbox.runs.first()).publishedMs()
                : origins.get(0).atMs();
        return new OutboxHead(
                outbox.id,
                outbox.firstPosition,
                ranges,
                outbox.runs.messages(),
                oldestMs,
                outbox.route,
                origins,
                failures,
                dueTimes,
                /* refusableCount= */ 0,
                "");
    }

    public List<OutboxId> ids() {
        return outboxes.all().stream().map(Outbox::id).toList();
    }

    /** Returns the approximate heap of the runs in all outboxes. */
    public long heapBytes() {
        return outboxes.all().stream()
                .mapToLong(outbox -> RunDeque.heapBytes(outbox.runs.lists()) + outbox.runs.decodingBytes())
                .sum();
    }

    /** Visits every run with the id of its outbox, except the runs of chunks that {@code wanted} rejects. */
    public void forEachRun(Predicate<Chunk> wanted, ObjLongConsumer<Run> visitor) {
        outboxes.forEach((queueId, outbox) -> outbox.runs.forEach(wanted, run -> visitor.accept(run, queueId)));
    }

    public void relocate(long toQueueId, Relocation relocation) {
        Outbox outbox = outboxes.find(toQueueId);
        if (outbox != null) {
            outbox.runs.rewrite(
                    relocation::mayAffect, relocation::mayAffect, relocation, new WorkBudget(Integer.MAX_VALUE));
        }
    }

    public void rewriteAll(RunDeque.Rewriter rewriter) {
        for (Outbox outbox : outboxes.all()) {
            outbox.runs.rewrite(chunk -> true, run -> true, rewriter, new WorkBudget(Integer.MAX_VALUE));
        }
    }

    /** Releases all messages, because the group has moved to another shard. */
    public void releaseAll(PendingReleases releases) {
        ids().forEach(id -> drop(id.toQueueId(), releases));
    }

    void verify() {
        for (Outbox outbox : outboxes.all()) {
            Check.that(!outbox.runs.isEmpty(), "an outbox is empty");
            // Counting reads the outbox's index pages, so that an import detects a damaged page.
            long[] count = {0};
            outbox.runs.forEach(run -> count[0] += run.count());
            Check.same(count[0], outbox.runs.messages(), "messages of an outbox");
            Check.that(
                    outbox.firstPosition + outbox.runs.messages() <= freePosition,
                    "positions of an outbox may be reused");
        }
    }

    void write(StateWriter out) {
        out.varint(freePosition);
        outboxes.write(out, (outbox, to) -> {
            to.varint(outbox.id.toGroupId());
            to.varint(outbox.id.toQueueId());
            to.varint(outbox.firstPosition);
            to.varint(outbox.inheritedEnd);
            to.varint(outbox.closedUntilMs);
            outbox.runs.write(to);
            to.bool(outbox.route != null);
            if (outbox.route != null) {
                to.string(outbox.route.queue());
                to.string(outbox.route.exchange());
                to.string(outbox.route.key());
            }
        });
    }

    void read(StateReader in) {
        freePosition = in.varint();
        for (int left = in.count(); left > 0; left--) {
            Outbox outbox = new Outbox(
                    id(in.groupId(in.varint()), in.queueId(in.varint())),
                    in.varint(),
                    in.varint(),
                    in.varint(),
                    RunDeque.read(in, context.ledger().pages()),
                    in.bool() ? new DeadLetterRoute(in.string(), in.string(), in.string()) : null);
            outbox = in.isImport() ? renumbered(outbox) : outbox;
            outbox.runs.forEach(LocationVisit.OF_MESSAGES, context.ledger()::acquire);
            outboxes.put(outbox.id.toQueueId(), outbox);
        }
    }

    /** Recomputes the id of an outbox for dead letters. It derives from their queue's id, which an import changes. */
    private Outbox renumbered(Outbox outbox) {
        if (outbox.route == null) {
            return outbox;
        }
        DeadLetterOrigin origin = Objects.requireNonNull(
                Objects.requireNonNull(outbox.runs.first()).origin());
        OutboxId id = id(context.groupId(), OutboxId.forExchange(origin.queueId(), outbox.route));
        return new Outbox(
                id, outbox.firstPosition, outbox.inheritedEnd, outbox.closedUntilMs, outbox.runs, outbox.route);
    }
}
