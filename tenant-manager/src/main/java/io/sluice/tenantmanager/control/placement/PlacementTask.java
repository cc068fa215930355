package io.sluice.tenantmanager.control.placement;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The planned moves of one tenant's queue groups to other data shards, for example after the tenant got a dedicated
 * shard or in a rebalance. The moves run one at a time. Immutable.
 *
 * @param targets the target shard of each group that has not arrived, by the group's name
 * @param failureCount the number of consecutive moves that were cancelled
 * @param failure the reason for the last cancellation, or empty
 * @param rebalance true if the task is part of a rebalance, otherwise null
 */
public record PlacementTask(
        SortedMap<String, Integer> targets,
        long sinceMs,
        int failureCount,
        String failure,
        @Nullable Boolean rebalance) {

    /** The task stalls after this many failures, because each attempt may copy the whole group. */
    public static final int MAX_FAILURES = 5;

    public PlacementTask {
        targets = Collections.unmodifiableSortedMap(new TreeMap<>(targets));
    }

    public static PlacementTask of(SortedMap<String, Integer> targets, long sinceMs) {
        return new PlacementTask(targets, sinceMs, /* failureCount= */ 0, /* failure= */ "", null);
    }

    public boolean rebalances() {
        return rebalance != null;
    }

    /** Returns the task with only these targets, after other groups have arrived. It resets the failures. */
    public PlacementTask reducedTo(SortedMap<String, Integer> left) {
        return new PlacementTask(left, sinceMs, /* failureCount= */ 0, /* failure= */ "", rebalance);
    }

    public PlacementTask failed(String why) {
        return new PlacementTask(targets, sinceMs, failureCount + 1, why, rebalance);
    }

    /** Returns whether the task has failed too often, and waits for the operator to request the moves again. */
    public boolean isStalled() {
        return failureCount >= MAX_FAILURES;
    }

    /** Returns the target shard of the next group. */
    public int nextShard() {
        return targets.values().iterator().next();
    }

    /** Describes the remaining moves for the operator. */
    public String describe() {
        String left = "place group " + targets.firstKey() + " in shard " + nextShard()
                + (targets.size() == 1 ? "" : ", then " + (targets.size() - 1) + " more");
        String remedy = rebalances() ? "rebalance again" : "set the placement again";
        return isStalled() ? left + "; stalled (" + failure + "): remove the cause and " + remedy : left;
    }
}
