package io.sluice.log.api;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One shard's Raft log. The leader appends entries, and every replica applies them in order to its
 * {@link LogStateMachine}. The entries are stored in files of a fixed size, the <em>segments</em>.
 *
 * <p>Obligations of an implementation:
 *
 * <ol>
 *   <li>An entry is applied only after a majority of the voters have fsynced it.
 *   <li>Between two restores, each replica applies every entry exactly once, in index order, on one thread (the shard's
 *       apply thread).
 *   <li>After a failed write or fsync, nothing more is applied or confirmed, and the node exits
 *       ({@link FatalLogError}).
 *   <li>An applied entry stays readable through {@link #reader()} as long as the state machine refers to it.
 * </ol>
 */
public interface ReplicatedLog extends AutoCloseable {
    /** Returns the shard's name, for example {@code control} or {@code shard-0}. */
    String name();

    /**
     * Appends the buffer's remaining bytes as an entry, without blocking. Any thread may call it. The bytes must not be
     * changed afterwards, because the tail cache keeps the buffer.
     *
     * <p>The stage completes with the entry's index once this replica has applied it. It fails with
     * {@link NotLeaderException} or {@link LogUnavailableException}. After the latter, the entry may or may not be
     * applied later.
     */
    CompletionStage<Long> append(ByteBuffer entry);

    /** Returns whether this replica leads, and has applied all entries that were committed before its election. */
    boolean isLeader();

    /** Returns the node id of the leader, or an empty string while it is unknown. */
    String leader();

    LogReader reader();

    /** Returns the statistics for metrics and the admin API. Any thread may call it. */
    LogStatus status();

    /**
     * Returns the sealed segments below the newest snapshot whose live share is under {@code log.relocateBelowPercent},
     * emptiest first. Segments without live messages are omitted. The leader empties the returned segments by appending
     * their live messages again. Any thread may call it.
     */
    List<SparseSegment> sparseSegments();

    /** Takes a snapshot now, and frees the segments that are no longer needed. Completes when both are done. */
    CompletionStage<Void> snapshot();

    /**
     * Returns whether this replica leads, and a responding follower still needs entries that the next snapshot would
     * truncate. A snapshot that is not urgent should then wait. Any thread may call it.
     */
    default boolean hasReplicaCatchingUp() {
        return false;
    }

    /**
     * Returns the total time that this replica has spent writing and fsyncing entries, without the additional fsyncs at
     * the start of a segment. It is 0 for a log without a disk. Any thread may call it.
     */
    default long writingNs() {
        return 0;
    }

    /** Sets the one listener for this replica's writes. A log without a disk never calls it. */
    default void onWrite(WriteListener listener) {}

    /**
     * Returns the last entry that a follower has confirmed to this leader as being on its disk, or 0 while that is
     * unknown. Any thread may call it, and it does not block.
     */
    default long storedIndex(String node) {
        return 0;
    }

    LogMembership membership();

    @Override
    void close();

    /** Is called on the log's thread after each write of entries, and must not block. */
    interface WriteListener {
        /** @param tookNs the duration of the write, as {@link ReplicatedLog#writingNs} counts it */
        void written(long tookNs, long bytes);
    }
}
