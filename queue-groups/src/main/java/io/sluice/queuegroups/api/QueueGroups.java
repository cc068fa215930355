package io.sluice.queuegroups.api;

import io.sluice.log.api.LogStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;

/** The running queue groups of one node: its replicas of all data shards. Safe for any thread. */
public interface QueueGroups {
    ShardRouter router();

    /** Returns the tenant's counts, summed over all shards. Never blocks. */
    TenantCounts counts(long tenantId);

    /** Returns the current status of this node's shards, for the admin API. */
    List<ShardStatus> shards();

    /** Returns the numbers of the shards that this node leads. Never blocks. */
    Set<Integer> ledShards();

    /** Returns the stuck queues of the shards that this node leads, as of a few seconds ago. Never blocks. */
    StuckQueues stuckQueues();

    /**
     * Applies a changed {@link Placement}. It opens the shards that this node now holds. It closes those that the node
     * no longer holds, and deletes their directories. The future completes when that is done. A call during that work
     * is carried out afterwards.
     */
    Future<Void> placementChanged();

    /** Records that another node leads a shard. This matters only for shards of which this node has no replica. */
    void leaderReported(int shard, String node);

    /**
     * Records that the connection from another node has closed, so that the node may be dead. Never blocks.
     *
     * @param node the node's {@link NodeIdentity#number}
     */
    void nodeDisconnected(int node);

    /**
     * Records whether a node is short of disk space. Each node reports this about once a second. A shard refuses
     * publishes while too few of its replicas have space.
     */
    void diskReported(String node, boolean isShort);

    /** Returns how long light tenants wait for this node's disk, for the node's next report. */
    DiskWaits diskWaits();

    /**
     * Records the waits for a node's disk. Each node, including this one, reports them about once a second. Heavy
     * tenants are then throttled in the shards that have a replica on a contended disk.
     */
    void diskWaitsReported(String node, DiskWaits waits);

    /** Stops accepting commands, waits up to 5 s for the queued ones to reach the log, and then closes the logs. */
    Future<Void> close();

    /**
     * The status of one shard, as this node sees it.
     *
     * @param name for example {@code shard-0}
     * @param leader the id of the leader's node, or an empty string
     * @param leadsHere whether this node is the leader, and is ready to serve
     * @param log the statistics of this node's replica
     */
    record ShardStatus(String name, String leader, boolean leadsHere, LogStatus log) {}
}
