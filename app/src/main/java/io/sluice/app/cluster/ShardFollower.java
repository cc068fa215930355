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
 * Keeps the placement of shards on this node as the control shard has it. <em>Confined to:</em> one thread at a time,
 * which may block.
 */
public final class ShardFollower {
    private final LogNode logs;
    private final KnownShards known;
    private final Placement placement = new Placement(List.of());

    public ShardFollower(Path dataFolder, String self, LogNode logs) {
        this.logs = logs;
        this.known = new KnownShards(dataFolder, self, logs);
    }

    /** Safe for any thread. */
    public Placement placement() {
        return placement;
    }

    /** Afterwards the shards can be opened as placed. */
    public void follow(ClusterMap map) throws IOException {
        for (ClusterMap.Member member : map.members()) {
            if (!member.host().isEmpty()) {
                logs.know(member.id(), member.host(), member.raftPort());
            }
        }
        known.learn(map);
        placement.update(map.replicas(), changing(map));
    }

    /** Shards whose holders change. A shard that is forming is not among them: all its holders vote from the start. */
    private static Map<Integer, List<String>> changing(ClusterMap map) {
        return IntStream.range(0, map.usableShards())
                .filter(shard -> map.unsettled().contains(ClusterMap.log(shard)))
                .boxed()
                .collect(Collectors.toMap(shard -> shard, map::formerHolders));
    }
}
