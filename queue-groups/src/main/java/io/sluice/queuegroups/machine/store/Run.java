package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.state.DueTimes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * References to messages that lie next to each other in one log entry and share everything but their size; immutable.
 *
 * <p>Their sizes are alike (the largest at most twice the smallest, or all at most {@link #SMALL_BYTES}), so a part of
 * a run is charged its proportional share of the bytes; shares always sum up to the whole.
 *
 * @param position place of the first message in its queue; the others follow
 * @param index log index of the entry
 * @param ordinal number of the first message within the entry
 * @param expiryMs machine time at which their own TTL ends; {@link #NEVER} without one. See {@link Ttl}
 * @param publishedMs machine time of publishing
 * @param readyMs machine time at which they are or were due in this queue; {@link #VERSION_1} where it was not noted
 * @param key folded hash of the messages' key where the queue orders by key, else 0
 * @param idleKey the same where it does not, kept for when it does; else 0. Format version 1 has none
 * @param lane number of the lane in which they wait where the queue has lanes, see {@link LaneSource}
 * @param priorityLane their lane in a queue with priorities; 0 where they were published under format version 1.
 *     Negated where a stream has omitted their keys
 * @param origin where they come from if they are dead letters: that happens to a message once at most
 * @param overheadEach the bytes of each beside its body, where their queue bounds bodies; all then have one size. Else
 *     0
 */
public record Run(
        long position,
        long index,
        int ordinal,
        int count,
        long bytes,
        long expiryMs,
        long publishedMs,
        long readyMs,
        int key,
        int idleKey,
        int lane,
        int priorityLane,
        @Nullable DeadLetterOrigin origin,
        int overheadEach) {
    public static final int SMALL_BYTES = 1024;
    public static final long NEVER = DueTimes.NEVER;
    public static final long VERSION_1 = -1;
    /** In place of the key of messages that may have any key. */
    public static final int UNKNOWN_KEY = Integer.MIN_VALUE;
    /** Marks the copy of a retained message in a topic, which has no lanes. */
    public static final int RETAINED_LANE = -1;

    /** The bytes that are known to be no bodies. */
    public long overheadBytes() {
        return (long) overheadEach * count;
    }

    public long endPosition() {
        return position + count;
    }

    /** Where the first message is in the log, see {@link MessageRange#place}. */
    public long place() {
        return MessageRange.place(index, ordinal);
    }

    public boolean isOfVersion1() {
        return readyMs == VERSION_1;
    }

    /** Whether the TTL of their queue holds for them. */
    boolean followsQueue() {
        return expiryMs == NEVER && !isOfVersion1();
    }

    /** When the TTL of their queue begins for them; {@link #NEVER} where it does not hold. */
    long ttlFromMs() {
        return followsQueue() ? readyMs : NEVER;
    }

    /** Share of the bytes that the first {@code n} messages are charged. */
    public long bytesOf(int n) {
        return bytes * n / count;
    }

    public Run first(int n) {
        return n == count ? this : placed(position, index, ordinal, n, bytesOf(n));
    }

    /** What remains without the first {@code n}. */
    public Run after(int n) {
        return placed(position + n, index, ordinal + n, count - n, bytes - bytesOf(n));
    }

    /** Some of the messages. Their bytes do not depend on how the others are divided. */
    public Run part(int from, int n) {
        long partBytes = bytesOf(from + n) - bytesOf(from);
        return n == count ? this : placed(position + from, index, ordinal + from, n, partBytes);
    }

    public Run at(long newPosition) {
        return placed(newPosition, index, ordinal, count, bytes);
    }

    Run sized(long newBytes) {
        return placed(position, index, ordinal, count, newBytes);
    }

    public Run inLane(int newLane) {
        return newLane == lane ? this : sorted(key, idleKey, newLane, priorityLane);
    }

    public Run storedAt(long newIndex, int newOrdinal) {
        return placed(position, newIndex, newOrdinal, count, bytes);
    }

    public boolean isDeadLetter() {
        return origin != null;
    }

    public Run from(DeadLetterOrigin newOrigin) {
        return withHistory(publishedMs, readyMs, expiryMs, newOrigin);
    }

    public Run publishedAt(long newPublishedMs) {
        return withHistory(newPublishedMs, readyMs, expiryMs, origin);
    }

    public Run timed(long newReadyMs, long newExpiryMs) {
        return withHistory(publishedMs, newReadyMs, newExpiryMs, origin);
    }

    /** As a queue holds them that orders by key, or does not. */
    public Run ordered(boolean byKey) {
        int hash = key | idleKey;
        return (byKey ? idleKey : key) == 0 ? this : sorted(byKey ? hash : 0, byKey ? 0 : hash, lane, priorityLane);
    }

    /** Whether a stream did not note their keys. They may differ, and only the log has them. */
    public boolean hasOmittedKeys() {
        return priorityLane < 0;
    }

    /** Like a stream, format version 1 noted keys only in queues that ordered by key. */
    public boolean mayHaveUnnotedKey() {
        return priorityLane <= 0 && (key | idleKey) == 0;
    }

    public Run withUnknownKey() {
        return sorted(UNKNOWN_KEY, 0, lane, Math.min(0, priorityLane));
    }

    /** With the key that the leader has read from the log. */
    public Run withKey(int hash) {
        return sorted(hash, 0, lane, Math.abs(priorityLane));
    }

    /** As if it were new: it can become a dead letter again. */
    public Run revived() {
        return withHistory(publishedMs, readyMs, expiryMs, null);
    }

    /** Whether {@code next} continues this run, so that both can be one. */
    boolean joins(Run next) {
        return next.index == index
                && next.ordinal == ordinal + count
                && next.position == endPosition()
                && next.key == key
                && next.idleKey == idleKey
                && next.priorityLane == priorityLane
                && next.lane == lane
                && next.overheadEach == overheadEach
                && (overheadEach == 0 || next.bytes / next.count == bytes / count)
                && next.expiryMs == expiryMs
                && next.publishedMs == publishedMs
                && next.readyMs == readyMs
                && Objects.equals(next.origin, origin)
                && bytes <= (long) SMALL_BYTES * count
                && next.bytes <= (long) SMALL_BYTES * next.count;
    }

    Run join(Run next) {
        return placed(position, index, ordinal, count + next.count, bytes + next.bytes);
    }

    private Run placed(long newPosition, long newIndex, int newOrdinal, int newCount, long newBytes) {
        return new Run(
                newPosition,
                newIndex,
                newOrdinal,
                newCount,
                newBytes,
                expiryMs,
                publishedMs,
                readyMs,
                key,
                idleKey,
                lane,
                priorityLane,
                origin,
                overheadEach);
    }

    private Run sorted(int newKey, int newIdleKey, int newLane, int newPriorityLane) {
        return new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                expiryMs,
                publishedMs,
                readyMs,
                newKey,
                newIdleKey,
                newLane,
                newPriorityLane,
                origin,
                overheadEach);
    }

    private Run withHistory(
            long newPublishedMs, long newReadyMs, long newExpiryMs, @Nullable DeadLetterOrigin newOrigin) {
        return new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                newExpiryMs,
                newPublishedMs,
                newReadyMs,
                key,
                idleKey,
                lane,
                priorityLane,
                newOrigin,
                overheadEach);
    }
}
