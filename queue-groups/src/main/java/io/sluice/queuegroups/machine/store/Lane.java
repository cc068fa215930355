package io.sluice.queuegroups.machine.store;

/**
 * The ready messages of one priority or one fairness key. {@link LaneSource} and {@link LaneScheduler} maintain the
 * fields.
 */
final class Lane {
    /** The priority of messages that specify none. */
    static final int MEDIUM_PRIORITY = 4;

    /** The id of the lane of the highest priority that a queue can have. */
    static final int LAST_PRIORITY_ID = 256;

    final int id;
    RunDeque ready;
    /** When the lane was last served or else created, by the logical clock of {@link LaneScheduler#beginSlice}. */
    long servedAt;
    /** The number of this lane's messages that are checked out to consumers. */
    long unacked;
    /** When the first deliverable requeued message of this lane was published; {@link Run#NEVER} if there is none. */
    long requeuedPublishedMs = Run.NEVER;
    /** The lane with the lowest rank delivers next. */
    long rank;

    /** Among lanes of equal rank, the one with the lowest value delivers next. */
    long tieBreaker;
    /**
     * The number of messages in {@code ready} when the lane was last reindexed. It is the key of the order by length.
     */
    long length;

    Lane(int id, long servedAt, RunDeque ready) {
        this.id = id;
        this.servedAt = servedAt;
        this.ready = ready;
    }

    /** Returns the id of the lane for a priority: the priority plus one, so a higher id means a higher priority. */
    static int idOfPriority(int priority) {
        return 1 + priority;
    }

    /** Returns whether the lane has a ready message, or a requeued one that can be delivered. */
    boolean hasDeliverable() {
        return !ready.isEmpty() || requeuedPublishedMs != Run.NEVER;
    }

    /** Orders lanes for delivery, the next one first: by lowest rank, then lowest tie-breaker, then lowest id. */
    static int nextToDeliverFirst(Lane a, Lane b) {
        if (a.rank != b.rank) {
            return Long.compare(a.rank, b.rank);
        }
        return a.tieBreaker != b.tieBreaker ? Long.compare(a.tieBreaker, b.tieBreaker) : Integer.compare(a.id, b.id);
    }

    /** Orders lanes by their number of ready messages, the shortest first. Among equals, the lowest id comes first. */
    static int shortestFirst(Lane a, Lane b) {
        return a.length != b.length ? Long.compare(a.length, b.length) : Integer.compare(a.id, b.id);
    }
}
