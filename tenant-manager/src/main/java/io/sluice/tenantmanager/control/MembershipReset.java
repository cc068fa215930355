package io.sluice.tenantmanager.control;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.List;

/**
 * Replaces the cluster's nodes in the {@link ControlState}, when a cluster is restored from a backup or recovered from
 * surviving logs while no node runs. It changes the state without appending log entries, so the caller must write a new
 * snapshot afterwards.
 */
public final class MembershipReset {
    /**
     * How far the control log's index is advanced. Ids and revisions are derived from that index. The log may have lost
     * its last entries, whose ids the data shards may still have, so those indexes must not be used again.
     */
    private static final long INDEX_GAP = 1 << 24;

    private MembershipReset() {}

    /**
     * Assigns the shards to the given nodes, as for a new cluster. The nodes get new numbers, so the data shards treat
     * all consumers and producers of the former nodes as disconnected.
     *
     * @param nodes the sorted ids
     */
    public static void apply(
            ControlState state,
            List<String> nodes,
            int replicaCount,
            List<String> secretIds,
            ControlCommand.Note note,
            long nowMs) {
        ClusterMap before = state.cluster();
        ClusterMap map = new ClusterMap(
                        before.version(),
                        before.lastNumber(),
                        List.of(),
                        List.of(),
                        List.of(),
                        /* leaving= */ "",
                        List.of(),
                        /* forming= */ false,
                        /* layout= */ null)
                .formed(nodes, before.replicas().size(), replicaCount);
        for (String node : nodes) {
            map = map.started(node, 0, secretIds);
        }
        state.cluster(map);
        state.placements()
                .shards()
                .forEach((shard, use) -> state.placements(state.placements()
                        .with(shard, new Placements.Assignment(use.role(), use.tenant(), /* pinned= */ false))));
        state.advance(state.lastIndex() + INDEX_GAP, state.timeMs());
        long timeMs = Math.max(state.timeMs(), nowMs);
        state.recordAt(timeMs, new ControlEntry(timeMs, AuditRecord.NODES, "", "", note), note.details(), "done");
    }
}
