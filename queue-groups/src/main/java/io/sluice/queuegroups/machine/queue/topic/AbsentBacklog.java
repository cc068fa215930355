package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.queuegroups.machine.queue.work.AvailableMessages;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.SessionMarks;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Measures the heap and the storage that the messages of a topic's absent MQTT sessions take, and chooses the messages
 * to drop while either exceeds its limit (ADR 0289). It decides from {@code ABSENT_SESSIONS_FIRST} on.
 *
 * <p>The session that has been absent longest loses its oldest messages first. But it keeps a <em>reserve</em>: half of
 * an equal share of the limit, rounded down to a power of two. So the many sessions with a few messages lose nothing,
 * and at least half of each limit is left for the sessions that left last.
 */
public final class AbsentBacklog {
    /** The heap limit until the leader has logged one. */
    private static final long UNLIMITED_BYTES = 1L << 46;

    private final AbsenceRanking byHeap = new AbsenceRanking();
    private final AbsenceRanking byWeight = new AbsenceRanking();
    private long unpooledBytes;
    private long pooledBytes;

    /** Stored in snapshots. The leader logs it, since the heap account differs between replicas. */
    private long maxHeapBytes = UNLIMITED_BYTES;

    /**
     * The bytes of the pool, without those that it had before the feature. Stored in snapshots, since the pool's own
     * sum is rounded differently on a replica that has read a snapshot.
     */
    private long poolBytes;

    /**
     * What the ready messages of one absent session take.
     *
     * @param weight its share of their bytes; see {@link SessionMessageLists}
     * @param pooledBytes the full bytes of those that are in the pool
     */
    record Load(long heapBytes, long weight, long unpooledBytes, long pooledBytes) {
        static final Load NONE = new Load(0, 0, 0, 0);
    }

    /** So many messages of the list's first run are to be dropped. */
    record Excess(TopicMessageList list, int count) {}

    void change(long listId, long absentSinceMs, Load before, Load now) {
        byHeap.change(listId, absentSinceMs, before.heapBytes, now.heapBytes);
        byWeight.change(listId, absentSinceMs, before.weight, now.weight);
        unpooledBytes += now.unpooledBytes - before.unpooledBytes;
        pooledBytes += now.pooledBytes - before.pooledBytes;
    }

    /** Counts bytes that have entered the pool, or left it if they are negative. */
    void countPool(long bytes, boolean poolIsEmpty) {
        poolBytes = poolIsEmpty ? 0 : Math.max(0, poolBytes + bytes);
    }

    /** Returns the estimated heap of the messages. All replicas have the same value. */
    public long usedHeapBytes() {
        return byHeap.sum();
    }

    public long maxHeapBytes() {
        return maxHeapBytes;
    }

    void setMaxHeapBytes(long bytes) {
        maxHeapBytes = Math.min(UNLIMITED_BYTES, bytes);
    }

    /** The pool also has the messages of connected sessions, so it counts only as far as absent ones refer to it. */
    private long storedBytes() {
        return unpooledBytes + Math.min(pooledBytes, poolBytes);
    }

    /**
     * Returns the next messages to drop, or null if no limit is exceeded or all sessions are within their reserves.
     *
     * @param maxBytes the limit for the storage
     * @param lists returns the list with an id, ready for a change
     */
    @Nullable
    Excess nextExcess(long maxBytes, int absentCount, LongFunction<TopicMessageList> lists) {
        AbsenceRanking.Entry forHeap =
                usedHeapBytes() > maxHeapBytes ? byHeap.longestAbsent(reserve(maxHeapBytes, absentCount)) : null;
        if (forHeap != null) {
            // Only a whole run frees heap.
            return new Excess(lists.apply(forHeap.listId()), Integer.MAX_VALUE);
        }
        long overBytes = storedBytes() - maxBytes;
        long reserve = reserve(maxBytes << SessionMarks.MAX_SHARERS_LOG2, absentCount);
        AbsenceRanking.Entry forStorage = overBytes > 0 ? byWeight.longestAbsent(reserve) : null;
        if (forStorage == null) {
            return null;
        }
        TopicMessageList list = lists.apply(forStorage.listId());
        Run first = Objects.requireNonNull(list.ready.first());
        long overReserveBytes = (Objects.requireNonNull(list.session).counted().weight - reserve)
                >> (SessionMarks.MAX_SHARERS_LOG2 - SessionMarks.sharersLog2(first));
        return new Excess(list, AvailableMessages.countToFree(first, 0, Math.min(overBytes, overReserveBytes)));
    }

    private static long reserve(long limit, int absentCount) {
        return Long.highestOneBit(Math.max(1, limit / 2 / Math.max(1, absentCount)));
    }

    /** Returns the fraction of all waiting messages that exceeds the limits; 0 or negative if none does. */
    double excessFraction(long maxBytes) {
        return 1
                - Math.min(
                        (double) maxHeapBytes / Math.max(1, usedHeapBytes()),
                        (double) maxBytes / Math.max(1, storedBytes()));
    }

    /** Returns the heap of this object's indexes. */
    long heapBytes() {
        return byHeap.heapBytes() + byWeight.heapBytes();
    }

    void verify(List<Load> loads) {
        Check.same(loads.stream().mapToLong(Load::heapBytes).sum(), byHeap.sum(), "heap of absent sessions");
        Check.same(loads.stream().mapToLong(Load::weight).sum(), byWeight.sum(), "weight of absent sessions");
        Check.same(loads.stream().mapToLong(Load::pooledBytes).sum(), pooledBytes, "pooled bytes of absent sessions");
    }

    void write(StateWriter out) {
        out.varint(maxHeapBytes);
        out.varint(poolBytes);
    }

    void read(StateReader in) {
        maxHeapBytes = in.varint();
        poolBytes = in.varint();
    }
}
