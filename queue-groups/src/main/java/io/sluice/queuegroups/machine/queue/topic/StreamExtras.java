package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.OffsetRanges;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.TimeIndex;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a message list that only a stream needs: the index of record times, the state of compaction, the
 * records of aborted Kafka transactions, the {@link RetentionFloors} and the {@link AckedRange}. Every
 * {@link TopicMessageList} has one instance, which is usually empty in a topic.
 *
 * <p>After a stream has become a topic, the index stays, and ticks remove the aborted records.
 */
public final class StreamExtras {
    private static final int HAS_TIMES = 2;
    private static final int TRANSACTED = 4;
    private static final int HAS_ABORTED = 8;
    private static final int HAS_GROUP_FLOOR = 16;
    private static final int HAS_TTL_CHECK = 32;

    /** When {@link SubscriptionTtl} looks for expired messages again; 0 for as soon as there is a backlog. */
    long ttlCheckMs;

    private final TopicMessageList messageList;
    private final MessageList ready;
    /** Null until the first Kafka record arrives. See {@link RecordTimes}. */
    private @Nullable TimeIndex times;

    /** Null unless the list is the unfiltered list of a stream with compaction. */
    private @Nullable Compaction compaction;
    /** Null while there are no aborted records. */
    private @Nullable AbortedRecords aborted;
    /**
     * The first offset of the earliest Kafka transaction since the list became a stream without compaction, or 0 if
     * there was none.
     */
    private long transactedFrom;

    /**
     * The position of each floor, by the id of its subscription; null while there is none. The priority queue of due
     * times finds the lowest position just as well.
     */
    private @Nullable DueTimes floors;

    /** It is placed before {@code keepUnacked} is switched on, and has no effect until then. */
    private PlacedFloor placed = PlacedFloor.NONE;

    /** Null unless the list is the unfiltered list of a stream with {@code evictAcked}. */
    private @Nullable AckedRange acked;

    StreamExtras(TopicMessageList messageList) {
        this.messageList = messageList;
        this.ready = messageList.ready;
    }

    /**
     * Adds the times of a run to the index, after {@link TopicMessageList#publish}. Only a list that retains messages
     * has an index, and only from its first Kafka record on.
     *
     * @param byteOffset the byte offset of the run's first message in the entry
     */
    public void indexTimes(Run run, ByteBuffer entry, int byteOffset) {
        if (messageList.retains() && messageList.context.shard().has(FormatFeature.KAFKA)) {
            times = RecordTimes.add(
                    times,
                    ready,
                    run,
                    entry,
                    byteOffset,
                    messageList.context.shard().version());
        }
    }

    /** Sets the floor of a subscription. {@link RetentionFloors#NONE} removes it. */
    void setFloor(long subscriptionId, long position) {
        if (floors == null && position != RetentionFloors.NONE) {
            floors = new DueTimes();
        }
        if (floors == null) {
            return;
        }
        long before = floors.dueMs(subscriptionId);
        floors.set(subscriptionId, position);
        floors = floors.size() == 0 ? null : floors;
        if (acked != null && before < position && position != RetentionFloors.NONE) {
            acked.pass(before, position);
        }
    }

    /** Creates or discards the {@link AckedRange} according to the present definition. */
    void updateAckedRange() {
        if (!messageList.retains() || !AckedRange.isEnabled(messageList.definition())) {
            acked = null;
        } else if (acked == null) {
            acked = new AckedRange(messageList, floors == null ? 0 : floors.nextMs());
        }
    }

    /** Returns null unless this is the unfiltered list of a stream with {@code evictAcked}. */
    @Nullable
    AckedRange acked() {
        return acked;
    }

    /** Applies an EVICT_ACKED. The list must have an {@link #acked()} range. */
    public void evictAcked(long offset) {
        long gapEnd = Objects.requireNonNull(acked).evictBefore(offset);
        transactedFrom = transactedFrom == 0 ? 0 : Math.max(transactedFrom, gapEnd);
    }

    long floorOf(long subscriptionId) {
        return floors == null ? RetentionFloors.NONE : floors.dueMs(subscriptionId);
    }

    /** Returns the position from which on retention must remove no message, or {@link RetentionFloors#NONE}. */
    long lowestFloor() {
        long ofSubscriptions = lowestSubscriptionFloor();
        return placed.isNone() || !messageList.definition().keepsUnacked()
                ? ofSubscriptions
                : Math.min(ofSubscriptions, placed.floor().offset());
    }

    long lowestSubscriptionFloor() {
        return floors == null ? RetentionFloors.NONE : floors.nextMs();
    }

    /** Returns the id of the oldest subscription that has the lowest floor. A subscription must have a floor. */
    long slowestSubscriptionId() {
        return Objects.requireNonNull(floors)
                .dueBy(lowestSubscriptionFloor(), 1)
                .getLong(0);
    }

    /** Returns the floor of the slowest consumer group. */
    public GroupFloor groupFloor() {
        return placed.floor();
    }

    /** Applies one item of a SET_FLOORS. */
    public void placeFloor(GroupFloor floor, long readMs, boolean complete) {
        placed = placed.after(floor, readMs, complete, messageList.context.nowMs());
    }

    void removeGroupFloor() {
        placed = PlacedFloor.NONE;
    }

    int floorCount() {
        return floors == null ? 0 : floors.size();
    }

    /** See {@link RecordTimes#firstCandidateOffset}. */
    public long firstCandidateOffset(long from, long timeMs) {
        return RecordTimes.firstCandidateOffset(times, ready, from, timeMs);
    }

    /** See {@link RecordTimes#greatestTimeMs}. */
    public long greatestTimeMs() {
        return RecordTimes.greatestTimeMs(times, ready);
    }

    /**
     * Sets {@link #transactedFrom} to the first offset of a Kafka transaction, unless it has a lower offset already.
     * Does nothing in a stream with compaction.
     */
    public void recordTransaction(long firstOffset) {
        if (compaction == null && (transactedFrom == 0 || firstOffset < transactedFrom)) {
            transactedFrom = firstOffset;
        }
    }

    /**
     * Returns the offset from which on only aborted Kafka transactions have left gaps in the stream. Without compaction
     * and without any Kafka transaction, that is the end of the stream.
     */
    long intactFrom() {
        if (compaction != null) {
            return compaction.intactFrom(messageList.context.nowMs());
        }
        return transactedFrom == 0 ? ready.end() : Math.max(ready.headPosition(), transactedFrom);
    }

    /**
     * Creates or discards the state of compaction, and adjusts {@link #transactedFrom}, according to the present
     * definition.
     */
    void updateCompaction() {
        if (!messageList.retains() || messageList.definition().compacts()) {
            transactedFrom = 0;
        } else if (compaction != null && ready.stable().end() < ready.end()) {
            transactedFrom = ready.stable().end();
        }
        if (!messageList.retains() || !messageList.definition().compacts()) {
            compaction = null;
        } else if (compaction == null) {
            compaction = new Compaction(ready, messageList.totals, this::lowestFloor);
        }
    }

    /** Returns the state of compaction, or null unless this is the unfiltered list of a stream with compaction. */
    public @Nullable Compaction compaction() {
        return compaction;
    }

    /** Applies a DROP command of a compaction round. The list must have a {@link #compaction()}. */
    public void applyDrop(DropCommand drop) {
        Objects.requireNonNull(compaction)
                .apply(drop, messageList.context.nowMs(), () -> messageList.cursors.apply(messageList));
    }

    /**
     * Moves some records of an aborted Kafka transaction from the stream to the {@link AbortedRecords}, which keep as
     * many as their limits allow. Removes their offsets from {@code ranges}; the caller repeats the call until that is
     * empty.
     */
    public void abortSome(OffsetRanges ranges) {
        if (aborted == null) {
            aborted = new AbortedRecords(messageList, new MessageList(messageList.context.ledger(), 0));
        }
        ranges.moveSome(ready, messageList.cursors.apply(messageList), aborted.list);
        tick(new WorkBudget(2 * OffsetRanges.MAX_MOVED_RUNS));
    }

    /** Returns the list of the {@link AbortedRecords}, or null if there are none. */
    public @Nullable MessageList aborted() {
        return aborted == null ? null : aborted.list;
    }

    public long abortedCount() {
        return aborted == null ? 0 : aborted.list.messages();
    }

    public long abortedBytes() {
        return aborted == null ? 0 : aborted.list.bytes();
    }

    /** Passes the list of the aborted records to the action, if there are any. */
    void withAborted(Consumer<MessageList> action) {
        if (aborted != null) {
            action.accept(aborted.list);
        }
    }

    /** Removes the aborted records that are too old or exceed a limit, as far as the budget allows. */
    void tick(WorkBudget budget) {
        if (aborted != null) {
            aborted.trim(messageList.context.nowMs(), budget);
            aborted = abortedCount() == 0 ? null : aborted;
        }
    }

    long nextDueMs() {
        return aborted == null ? Run.NEVER : Math.max(messageList.context.nowMs(), aborted.nextDueMs());
    }

    /** Removes the aborted records, and passes them to {@code releases}. The other parts stay. */
    void releaseLater(PendingReleases releases) {
        withAborted(list -> releases.releaseLater(list.takeBefore(list.end())));
        aborted = null;
    }

    long heapBytes() {
        return (times == null ? 0 : times.heapBytes())
                + (long) RetentionFloors.HEAP_BYTES * floorCount()
                + placed.heapBytes()
                + (acked == null ? 0 : acked.heapBytes())
                + (compaction == null ? 0 : Compaction.HEAP_BYTES)
                + (aborted == null ? 0 : aborted.heapBytes());
    }

    void verify() {
        if (compaction != null) {
            compaction.verify();
        }
        if (times != null) {
            times.verify(ready);
        }
        if (aborted != null) {
            aborted.verify();
        }
        if (acked != null) {
            acked.verify();
        }
    }

    /** Returns the flags for the parts that {@link #write} writes. The lowest bit belongs to the message list. */
    int flags() {
        return (times == null ? 0 : HAS_TIMES)
                | (transactedFrom == 0 ? 0 : TRANSACTED)
                | (placed.isNone() ? 0 : HAS_GROUP_FLOOR)
                | (ttlCheckMs == 0 ? 0 : HAS_TTL_CHECK)
                | (aborted == null ? 0 : HAS_ABORTED);
    }

    void write(StateWriter out) {
        if (ttlCheckMs != 0) {
            out.varint(ttlCheckMs);
        }
        if (transactedFrom != 0) {
            out.varint(transactedFrom);
        }
        if (times != null) {
            times.write(out);
        }
        if (compaction != null) {
            compaction.write(out);
        }
        withAborted(list -> list.write(out));
        if (!placed.isNone()) {
            placed.write(out);
        }
        if (acked != null) {
            acked.write(out);
        }
    }

    void read(StateReader in, int flags) {
        ttlCheckMs = (flags & HAS_TTL_CHECK) == 0 ? 0 : in.varint();
        transactedFrom = (flags & TRANSACTED) == 0 ? 0 : in.varint();
        times = (flags & HAS_TIMES) == 0 ? null : TimeIndex.read(in);
        if (compaction != null) {
            compaction.read(in);
        }
        aborted = (flags & HAS_ABORTED) == 0
                ? null
                : new AbortedRecords(messageList, MessageList.read(in, messageList.context.ledger()));
        placed = (flags & HAS_GROUP_FLOOR) == 0 ? PlacedFloor.NONE : PlacedFloor.read(in);
        if (acked != null) {
            acked.read(in);
        }
    }
}
