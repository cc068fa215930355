package io.sluice.queuegroups.shard;

import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.shard.append.ClusterContention;
import io.sluice.queuegroups.shard.dispatch.SliceClock;
import io.sluice.queuegroups.shard.leader.Disconnects;
import io.sluice.queuegroups.shard.leader.ReplicaDisks;
import io.sluice.queuegroups.shard.stats.NodeStats;

/** The parts that all shards of a node share. Safe for any thread. */
record NodeParts(
        QueueGroupsEnvironment env,
        NodeStats stats,
        ShardThreads threads,
        ReplicaDisks disks,
        Disconnects disconnects,
        ClusterContention contention,
        ShardRouter router,
        SliceClock turns) {
    /** Adds the tenant's counts in other shards to the command, unless quotas apply to each shard separately. */
    ShardCommand complete(ShardCommand command, int shard, int version) {
        return env.groups().countsPerShard() ? command : stats.census().complete(command, shard, version);
    }
}
