package io.sluice.app.cluster;

import io.sluice.app.folder.KnownShards;
import io.sluice.log.api.LogNode;
import io.sluice.queuegroups.api.Placement;
import io.sluice.tenantmanager.api.ClusterMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Applies the control shard's {@link ClusterMap} to this node: the addresses of the members, the known shards, and the
 * {@link Placement} of the replicas. <em>Confined to:</em> one thread at a time, which may block.
 */
public final class ClusterMapApplier {
    private final LogNode logs;
    private final KnownShards known;
    private final Placement placement = new Placement(List.of());

    public ClusterMapApplier(Path dataFolder, String self, LogNode logs) {
        this.logs = logs;
        this.known = new KnownShards(dataFolder, self, logs);
    }

    /** Safe for any thread. */
    public Placement placement() {
        return placement;
    }

    /** Applies the map. Afterwards the caller can open the shards that the placement assigns to this node. */
    public void follow(ClusterMap map) throws IOException {
        for (ClusterMap.Member member : map.members()) {
            if (!member.host().isEmpty()) {
                logs.know(member.id(), member.host(), member.raftPort());
            }
        }
        known.learn(map);
        placement.update(map.replicas(), changing(map));
    }

    /**
     * Returns the former nodes of each shard whose replicas are moving. A shard that is still forming is left out,
     * because all its replicas vote from the start.
     */
    private static Map<Integer, List<String>> changing(ClusterMap map) {
        return IntStream.range(0, map.usableShards())
                .filter(shard -> map.unsettled().contains(ClusterMap.log(shard)))
                .boxed()
                .collect(Collectors.toMap(shard -> shard, map::formerHolders));
    }
}
