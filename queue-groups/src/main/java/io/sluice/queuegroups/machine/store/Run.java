package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.state.DueTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable reference to messages that are adjacent in one log entry, and differ only in size and position. Every
 * part of the machine stores and passes messages as runs.
 *
 * <p>The sizes are similar: the largest is at most twice the smallest, or they average at most {@link #SMALL_BYTES}. So
 * a run stores only their sum, and a part of the run is charged its proportional share. The shares always add up to the
 * sum.
 *
 * @param position the position of the first message in its queue; the other messages have the following positions
 * @param index the log index of the entry
 * @param ordinal the number of the first message within the entry
 * @param count the number of messages
 * @param bytes the size of all messages together, including {@link #overheadBytes}
 * @param expiryMs the machine time at which the messages' own TTL ends; {@link #NEVER} if they have none. In format
 *     version 1, it may also stem from the queue's TTL. {@link Ttl#expiryMs} gives the real expiry
 * @param publishedMs the machine time at which the messages were published
 * @param readyMs the machine time at which the messages become or became ready in this queue, but see
 *     {@link DelayedRuns}; {@link #VERSION_1} in format version 1, which did not record it
 * @param key the 32-bit hash of the message key, or of the header that replaces it, if the queue orders by key; 0 if it
 *     does not, or if the messages have no key. See also {@link #UNKNOWN_KEY} and {@link StateRow#run}
 * @param inactiveKey that hash if the queue does not order by key, kept in case it later does; otherwise 0. Always 0 in
 *     format version 1
 * @param lane the id of the messages' lane if the queue has lanes; see {@link LaneSource}. MQTT topics store
 *     {@link SessionMarks} here
 * @param priorityLane the lane that the messages would have in a queue with priorities; 0 if they were published under
 *     format version 1, or after {@link #withUnknownKey}. Negated if a stream has omitted their keys
 * @param origin the queue that last dead-lettered the messages; null unless they are dead letters. In format version 1,
 *     a dead letter is not dead-lettered again; later versions allow that, and replace the origin
 * @param overheadEach the bytes of each message other than its body, if the queue limits the bytes of bodies; all
 *     messages of the run then have the same size. Otherwise 0
 * @param failure why the message last failed; null unless a consumer gave a reason. A run that has one is a single
 *     message. Whoever references the run also references the reason; see {@link #failureExtent}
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
        int inactiveKey,
        int lane,
        int priorityLane,
        @Nullable DeadLetterOrigin origin,
        int overheadEach,
        @Nullable FailureRef failure) {
    /** Messages up to this size can share a run however much their sizes differ. */
    public static final int SMALL_BYTES = 1024;

    public static final long NEVER = DueTimes.NEVER;
    /** The value of {@code readyMs} in runs of format version 1. */
    public static final long VERSION_1 = -1;
    /** The value of {@code key} for messages whose keys were not recorded, so that they may have any key. */
    public static final int UNKNOWN_KEY = Integer.MIN_VALUE;
    /** The value of {@code lane} that marks the copy of a retained message in a topic. Topics have no lanes. */
    public static final int RETAINED_LANE = -1;

    /** Creates a run of messages that have no reason of a failure. */
    public Run(
            long position,
            long index,
            int ordinal,
            int count,
            long bytes,
            long expiryMs,
            long publishedMs,
            long readyMs,
            int key,
            int inactiveKey,
            int lane,
            int priorityLane,
            @Nullable DeadLetterOrigin origin,
            int overheadEach) {
        this(
                position,
                index,
                ordinal,
                count,
                bytes,
                expiryMs,
                publishedMs,
                readyMs,
                key,
                inactiveKey,
                lane,
                priorityLane,
                origin,
                overheadEach,
                null);
    }

    /** Returns the bytes of the run that are known not to belong to bodies. */
    public long overheadBytes() {
        return (long) overheadEach * count;
    }

    public long endPosition() {
        return position + count;
    }

    /** Returns the log location of the first message as one number; see {@link MessageRange#location}. */
    public long location() {
        return MessageRange.location(index, ordinal);
    }

    public boolean isOfVersion1() {
        return readyMs == VERSION_1;
    }

    /** Returns whether the queue's TTL applies to the messages, because they have no expiry of their own. */
    boolean usesQueueTtl() {
        return expiryMs == NEVER && !isOfVersion1();
    }

    /** Returns when the queue's TTL starts for the messages, or {@link #NEVER} if it does not apply to them. */
    long ttlFromMs() {
        return usesQueueTtl() ? readyMs : NEVER;
    }

    /** Returns the share of the bytes that is charged to the first {@code n} messages. */
    public long bytesOf(int n) {
        return bytes * n / count;
    }

    /** Returns the run of the first {@code n} messages. */
    public Run first(int n) {
        return n == count ? this : withRange(position, index, ordinal, n, bytesOf(n));
    }

    /** Returns the run without its first {@code n} messages. */
    public Run after(int n) {
        return withRange(position + n, index, ordinal + n, count - n, bytes - bytesOf(n));
    }

    /**
     * Returns the run of {@code n} messages that starts {@code from} messages into this one. Its bytes do not depend on
     * how the rest of this run is split.
     */
    public Run part(int from, int n) {
        long partBytes = bytesOf(from + n) - bytesOf(from);
        return n == count ? this : withRange(position + from, index, ordinal + from, n, partBytes);
    }

    public Run atPosition(long newPosition) {
        return withRange(newPosition, index, ordinal, count, bytes);
    }

    Run withBytes(long newBytes) {
        return withRange(position, index, ordinal, count, newBytes);
    }

    public Run inLane(int newLane) {
        return newLane == lane ? this : withKeysAndLanes(key, inactiveKey, newLane, priorityLane);
    }

    public Run storedAt(long newIndex, int newOrdinal) {
        return withRange(position, newIndex, newOrdinal, count, bytes);
    }

    public boolean isDeadLetter() {
        return origin != null;
    }

    public Run withOrigin(DeadLetterOrigin newOrigin) {
        return withTimesAndOrigin(publishedMs, readyMs, expiryMs, newOrigin);
    }

    /** Returns the run with another reason, or none. The caller must acquire the new one, and release the old one. */
    public Run withFailure(@Nullable FailureRef newFailure) {
        return Objects.equals(newFailure, failure)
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
                        inactiveKey,
                        lane,
                        priorityLane,
                        origin,
                        overheadEach,
                        newFailure);
    }

    /** Returns the reason's place in the log, as a run of one message, or null if there is no reason. */
    public @Nullable Run failureExtent() {
        return failure == null ? null : Extents.extent(failure.index(), failure.ordinal(), 1, failure.bytes());
    }

    /** Passes the {@link #failureExtent} to the visitor, if there is one. */
    public void visitFailure(Consumer<Run> visitor) {
        Run extent = failureExtent();
        if (extent != null) {
            visitor.accept(extent);
        }
    }

    /** Returns the run with its reason at the location that the rewriter gives to the {@link #failureExtent}. */
    public Run withFailureRelocated(RunDeque.Rewriter rewriter) {
        if (failure == null) {
            return this;
        }
        List<Run> moved = new ArrayList<>(1);
        visitFailure(extent -> rewriter.rewrite(extent, moved::add));
        return withFailure(failure.storedAt(moved.getFirst().index, moved.getFirst().ordinal));
    }

    public Run publishedAt(long newPublishedMs) {
        return withTimesAndOrigin(newPublishedMs, readyMs, expiryMs, origin);
    }

    public Run withTimes(long newReadyMs, long newExpiryMs) {
        return withTimesAndOrigin(publishedMs, newReadyMs, newExpiryMs, origin);
    }

    /**
     * Returns the run with its key hash in the field that the queue uses: {@code key} if it orders by key, and
     * otherwise {@code inactiveKey}.
     */
    public Run withKeyOrdering(boolean byKey) {
        int hash = key | inactiveKey;
        return (byKey ? inactiveKey : key) == 0
                ? this
                : withKeysAndLanes(byKey ? hash : 0, byKey ? 0 : hash, lane, priorityLane);
    }

    /** Returns whether a stream omitted the message keys (ADR 0161). The keys may differ, and only the log has them. */
    public boolean hasOmittedKeys() {
        return priorityLane < 0;
    }

    /**
     * Returns whether the messages may have keys that the run does not record. Streams and format version 1 record keys
     * only if the queue orders by key.
     */
    public boolean mayHaveUnrecordedKey() {
        return priorityLane <= 0 && (key | inactiveKey) == 0;
    }

    /** Returns the run with {@link #UNKNOWN_KEY}. A positive {@code priorityLane} becomes 0. */
    public Run withUnknownKey() {
        return withKeysAndLanes(UNKNOWN_KEY, 0, lane, Math.min(0, priorityLane));
    }

    /** Returns the run with the hash of a key that was omitted, and that the leader has now read from the log. */
    public Run withKey(int hash) {
        return withKeysAndLanes(hash, 0, lane, Math.abs(priorityLane));
    }

    /** Returns the run as ordinary messages instead of dead letters, as a redrive does. */
    public Run withoutOrigin() {
        return withTimesAndOrigin(publishedMs, readyMs, expiryMs, null);
    }

    /**
     * Returns whether {@link #join} may combine the runs: {@code next} directly continues this run in the log and in
     * its positions, agrees in all other fields, and both runs average at most {@link #SMALL_BYTES} for each message.
     */
    boolean canJoin(Run next) {
        return next.index == index
                && next.ordinal == ordinal + count
                && next.position == endPosition()
                && next.key == key
                && next.inactiveKey == inactiveKey
                && next.priorityLane == priorityLane
                && next.lane == lane
                && next.overheadEach == overheadEach
                && (overheadEach == 0 || next.bytes / next.count == bytes / count)
                && next.expiryMs == expiryMs
                && next.publishedMs == publishedMs
                && next.readyMs == readyMs
                && Objects.equals(next.origin, origin)
                && failure == null
                && next.failure == null
                && bytes <= (long) SMALL_BYTES * count
                && next.bytes <= (long) SMALL_BYTES * next.count;
    }

    Run join(Run next) {
        return withRange(position, index, ordinal, count + next.count, bytes + next.bytes);
    }

    private Run withRange(long newPosition, long newIndex, int newOrdinal, int newCount, long newBytes) {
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
                inactiveKey,
                lane,
                priorityLane,
                origin,
                overheadEach,
                failure);
    }

    private Run withKeysAndLanes(int newKey, int newInactiveKey, int newLane, int newPriorityLane) {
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
                newInactiveKey,
                newLane,
                newPriorityLane,
                origin,
                overheadEach,
                failure);
    }

    private Run withTimesAndOrigin(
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
                inactiveKey,
                lane,
                priorityLane,
                newOrigin,
                overheadEach,
                failure);
    }
}
