package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import io.sluice.tenantmanager.control.placement.ShardRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Everything that changes the roles of shards. */
public sealed interface PlacementCommand extends ControlCommand {

    @Override
    default int since() {
        return FormatFeature.PLACEMENT.since();
    }

    /**
     * Gathers a tenant's groups in a shard of its own, or in shared ones.
     *
     * @param nodes that hold the dedicated shard, its leader first; empty for any
     */
    record PlaceTenant(String tenant, boolean dedicated, List<String> nodes) implements PlacementCommand {
        @Override
        public String action() {
            return "place tenant";
        }

        @Override
        public String target() {
            return tenant;
        }
    }

    /** Changes which new groups a shard takes. Its groups stay. */
    record SetShardRole(int shard, ShardRole role) implements PlacementCommand {
        @Override
        public String action() {
            return "set shard role";
        }

        @Override
        public String target() {
            return ClusterMap.log(shard);
        }
    }

    /** A group is to go from one data shard to another. */
    record GroupTarget(String tenant, String group, int from, int to) {}

    /**
     * Replaces what is left of the last rebalance.
     *
     * @param plan the first round for replicas; null if they stay
     */
    record Rebalance(@Nullable ReplicaPlan plan, List<GroupTarget> groups) implements PlacementCommand {
        @Override
        public int since() {
            return FormatFeature.PLANNED_REPLICAS.since();
        }

        @Override
        public String action() {
            return "rebalance";
        }

        @Override
        public String target() {
            return "cluster";
        }
    }
}
