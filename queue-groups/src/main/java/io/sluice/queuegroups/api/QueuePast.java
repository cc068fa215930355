package io.sluice.queuegroups.api;

import java.util.List;

/**
 * The last hour of a queue, as one replica remembers it. Immutable.
 *
 * @param points one for each step without a gap, the oldest first; the last step is under way. Empty if the replica
 *     does not know the queue.
 */
public record QueuePast(List<Point> points) {
    /** Steps begin at multiples of this in the cluster's time, so those of all partitions match. */
    public static final long STEP_MS = 60_000;

    /** Whole steps that are kept beside the one that is under way. */
    public static final int STEPS = 60;

    /** Asks for the past of a defined or local queue. */
    public record Query(long groupId, long queueId) {}

    /**
     * What a queue held at the end of a step, and how many messages came and left in it.
     *
     * @param spanMs the part of the step that was observed, up to {@code endMs}
     */
    public record Point(long endMs, long spanMs, long waiting, long unacked, long oldestAgeMs, long in, long out) {
        /** The number of its step. */
        public long step() {
            return Math.floorDiv(endMs - 1, STEP_MS);
        }
    }
}
