package io.sluice.log.api.health;

import java.util.List;

/**
 * A node's measurements of itself at one moment, which are the input of {@link HealthRule}.
 *
 * @param diskWaitMs the age of the oldest running disk operation, or 0 if there is none
 * @param applyWaitMs the age of the oldest running call of a state machine, or 0 if there is none
 * @param diskShort whether the free disk space is below the reserve
 * @param controlStale whether the node may lack changes of the control shard
 * @param logs all logs that clients need, including those without a replica on this node
 */
public record Observation(
        long diskWaitMs, long applyWaitMs, boolean diskShort, Heap heap, boolean controlStale, List<Log> logs) {

    /** A log with its voters, and the id of its leader. The id is empty if this node has no leader for the log. */
    public record Log(String name, List<String> voters, String leader) {
        boolean isMajority(long count) {
            return count > voters.size() / 2;
        }
    }

    /**
     * The use of the heap during the last few seconds.
     *
     * @param leastUsedPercent the lowest use
     * @param collectingPercent the share of the time in which the garbage collector ran
     */
    public record Heap(long leastUsedPercent, long collectingPercent) {
        public static final Heap IDLE = new Heap(0, 0);
    }
}
