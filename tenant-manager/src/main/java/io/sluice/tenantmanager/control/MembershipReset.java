package io.sluice.tenantmanager.control;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.List;

/**
 * Replaces the cluster's nodes in the control state, for a restore or a recovery onto other nodes. It changes the state
 * without log entries, so a new snapshot must follow.
 */
public final class MembershipReset {
    /**
     * The jump of the log index. Ids and revisions are log indexes, and those from the lost end of the log must not be
     * reused.
     */
    private static final long INDEX_GAP = 1 << 24;

    private MembershipReset() {}

    /**
     * Forms the cluster again. The nodes get new numbers, so the shards end all former clients.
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
