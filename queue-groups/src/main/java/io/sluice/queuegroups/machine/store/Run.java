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
        return n == count
                ? this
                : new Run(
                        position,
                        index,
                        ordinal,
                        n,
                        bytesOf(n),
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

    /** What remains without the first {@code n}. */
    public Run after(int n) {
        return new Run(
                position + n,
                index,
                ordinal + n,
                count - n,
                bytes - bytesOf(n),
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

    /** Some of the messages. Their bytes do not depend on how the others are divided. */
    public Run part(int from, int n) {
        long partBytes = bytesOf(from + n) - bytesOf(from);
        return n == count
                ? this
                : new Run(
                        position + from,
                        index,
                        ordinal + from,
                        n,
                        partBytes,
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

    public Run at(long newPosition) {
        return new Run(
                newPosition,
                index,
                ordinal,
                count,
                bytes,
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

    Run sized(long newBytes) {
        return new Run(
                position,
                index,
                ordinal,
                count,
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

    public Run inLane(int newLane) {
        return newLane == lane
                ? this
                : new Run(
                        position,
                        index,
                        ordinal,
                        count,
                        bytes,
                        expiryMs,
                        publishedMs,
                        readyMs,
                        key,
                        idleKey,
                        newLane,
                        priorityLane,
                        origin,
                        overheadEach);
    }

    public Run storedAt(long newIndex, int newOrdinal) {
        return new Run(
                position,
                newIndex,
                newOrdinal,
                count,
                bytes,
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

    public boolean isDeadLetter() {
        return origin != null;
    }

    public Run from(DeadLetterOrigin newOrigin) {
        return new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                expiryMs,
                publishedMs,
                readyMs,
                key,
                idleKey,
                lane,
                priorityLane,
                newOrigin,
                overheadEach);
    }

    public Run publishedAt(long newPublishedMs) {
        return new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                expiryMs,
                newPublishedMs,
                readyMs,
                key,
                idleKey,
                lane,
                priorityLane,
                origin,
                overheadEach);
    }

    public Run timed(long newReadyMs, long newExpiryMs) {
        return new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                newExpiryMs,
                publishedMs,
                newReadyMs,
                key,
                idleKey,
                lane,
                priorityLane,
                origin,
                overheadEach);
    }

    /** As a queue holds them that orders by key, or does not. */
    public Run ordered(boolean byKey) {
        int hash = key | idleKey;
        return (byKey ? idleKey : key) == 0
                ? this
                : new Run(
                        position,
                        index,
                        ordinal,
                        count,
                        bytes,
                        expiryMs,
                        publishedMs,
                        readyMs,
                        byKey ? hash : 0,
                        byKey ? 0 : hash,
                        lane,
                        priorityLane,
                        origin,
                        overheadEach);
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
        return keyed(UNKNOWN_KEY, Math.min(0, priorityLane));
    }

    /** With the key that the leader has read from the log. */
    public Run withKey(int hash) {
        return keyed(hash, Math.abs(priorityLane));
    }

    private Run keyed(int newKey, int newPriorityLane) {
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
                0,
                lane,
                newPriorityLane,
                origin,
                overheadEach);
    }

    /** As if it were new: it can become a dead letter again. */
    public Run revived() {
        return new Run(
                position,
                index,
                ordinal,
                count,
                bytes,
                expiryMs,
                publishedMs,
                readyMs,
                key,
                idleKey,
                lane,
                priorityLane,
                null,
                overheadEach);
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
        return new Run(
                position,
                index,
                ordinal,
                count + next.count,
                bytes + next.bytes,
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
}
