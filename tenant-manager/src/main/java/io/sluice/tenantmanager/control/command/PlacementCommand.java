package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import io.sluice.tenantmanager.control.placement.ShardRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control commands that decide in which data shards queue groups are stored: they set a shard's {@link ShardRole},
 * move one tenant's groups, or rebalance the whole cluster.
 */
public sealed interface PlacementCommand extends ControlCommand {

    @Override
    default int since() {
        return FormatFeature.PLACEMENT.since();
    }

    /**
     * Moves a tenant's groups into a shard that only this tenant uses, or back into shared ones.
     *
     * @param nodes the nodes that replicate the dedicated shard, its preferred leader first; empty for any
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

    /** The planned move of one group from one data shard to another. */
    record GroupTarget(String tenant, String group, int from, int to) {}

    /**
     * Starts a rebalance, which replaces the remaining moves of the previous one.
     *
     * @param plan the first round of replica moves; null if replicas stay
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
