package io.sluice.tenantmanager.control;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.List;

/** Gives the control state other nodes. It changes the state without entries, so a new snapshot must follow. */
public final class MembershipReset {
    /** Ids and revisions are log indexes. Those that the lost end of the log gave out must not come again. */
    private static final long INDEX_GAP = 1 << 24;

    private MembershipReset() {}

    /** The nodes get new numbers, so the shards give up all former clients. @param nodes sorted ids */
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
                        "",
                        List.of(),
                        false,
                        null)
                .formed(nodes, before.replicas().size(), replicaCount);
        for (String node : nodes) {
            map = map.started(node, 0, secretIds);
        }
        state.cluster(map);
        state.placements()
                .shards()
                .forEach((shard, use) -> state.placements(
                        state.placements().with(shard, new Placements.Assignment(use.role(), use.tenant(), false))));
        state.advance(state.lastIndex() + INDEX_GAP, state.timeMs());
        long timeMs = Math.max(state.timeMs(), nowMs);
        state.recordAt(timeMs, new ControlEntry(timeMs, AuditRecord.NODES, "", "", note), note.details(), "done");
    }
}
