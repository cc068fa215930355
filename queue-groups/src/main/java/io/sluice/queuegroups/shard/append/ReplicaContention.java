package io.sluice.queuegroups.shard.append;

import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.Contention;
import java.util.List;
import java.util.Map;

/**
 * Connects one shard with the {@link ClusterContention}. It tells a leader how contended the disks of the shard's
 * replicas are. On a follower, it times the writes while the leader serves a light tenant.
 *
 * <p><em>Confined to:</em> the shard's context, except for {@link #level} (any thread) and {@link #written} (the log's
 * thread).
 */
public final class ReplicaContention implements DiskThrottle.Replicas, ReplicatedLog.WriteListener {
    /** How often the commands of an entry are searched for a light tenant, once one was found. */
    private static final long SEARCH_EVERY_NS = 100_000_000;

    private final int shard;
    private final ClusterContention cluster;
    private final Contention contention;
    private final ReplicatedLog log;
    private final DiskTime writes;
    private long foundLightNs;

    public ReplicaContention(int shard, ClusterContention cluster, ReplicatedLog log) {
        this.shard = shard;
        this.cluster = cluster;
        this.contention = cluster.contention();
        this.log = log;
        this.writes = new DiskTime(log::writingNs);
        this.foundLightNs = contention.nowNs() - SEARCH_EVERY_NS;
    }

    @Override
    public double level() {
        Map<String, Double> levels = cluster.levels();
        double highest = 0;
        for (String node : cluster.holdersOf(shard)) {
            highest = Math.max(highest, levels.getOrDefault(node, 0.0));
        }
        return highest;
    }

    @Override
    public long storedIndex() {
        Map<String, Double> levels = cluster.levels();
        long lowest = Long.MAX_VALUE;
        for (String node : cluster.holdersOf(shard)) {
            if (!node.equals(cluster.self()) && levels.getOrDefault(node, 0.0) >= DiskThrottle.MIN_LEVEL) {
                long index = log.storedIndex(node);
                // A follower without a connection gets no entries, so its disk gains nothing from a wait.
                lowest = index > 0 ? Math.min(lowest, index) : lowest;
            }
        }
        return lowest;
    }

    @Override
    public void appended(List<Pending> commands) {
        long nowNs = contention.nowNs();
        for (int i = 0; i < commands.size() && nowNs - foundLightNs >= SEARCH_EVERY_NS; i++) {
            long tenantId = commands.get(i).command().tenantId();
            if (contention.isLight(tenantId)) {
                foundLightNs = nowNs;
                cluster.servedLight(shard, tenantId);
            }
        }
    }

    /** A follower does not know whose commands it writes, so it takes all bytes for those of light tenants. */
    @Override
    public void written(long tookNs, long bytes) {
        long waitedNs = writes.written(tookNs, contention.nowNs()).waitedNs() - bytes * DiskTime.OWN_WRITE_NS_PER_BYTE;
        if (waitedNs > 0 && cluster.isLightElsewhere(shard)) {
            contention.waitedAsFollower(waitedNs);
        }
    }
}
