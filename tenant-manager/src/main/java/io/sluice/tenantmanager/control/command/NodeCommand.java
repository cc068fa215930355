package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that change the cluster's nodes, shards and replicas, and that revoke nodes' certificates. */
public sealed interface NodeCommand extends ControlCommand {
    /**
     * Registers a starting node. It forms the cluster if there is none yet, and gives the node a number if it has none.
     *
     * @param version the newest {@link io.sluice.protocol.FormatVersion} that the node allows
     * @param nodes the sorted ids of all nodes
     * @param shardCount the number of data shards of a new cluster
     * @param replicaCount the number of replicas of each of those shards
     * @param secretIds the {@link io.sluice.tenantmanager.api.ClusterKeys#ids} of the node's secret
     * @param newSecret whether the cluster's secret was lost, and the node has a replacement
     */
    record EnterNode(
            String node,
            int version,
            List<String> nodes,
            int shardCount,
            int replicaCount,
            List<String> secretIds,
            boolean newSecret)
            implements NodeCommand {
        @Override
        public String action() {
            return "enter node";
        }

        @Override
        public String target() {
            return node;
        }
    }

    /**
     * Adds a node to the cluster.
     *
     * @param host with {@code raftPort}, the address at which the other nodes reach it
     */
    record AddNode(
            String node,
            String host,
            int raftPort,
            @Nullable ReplicaPlan plan) implements NodeCommand {
        /** Creates a command without a plan, for which {@code NodeRules} assigns the replicas when it is applied. */
        public AddNode(String node, String host, int raftPort) {
            this(node, host, raftPort, null);
        }

        @Override
        public int since() {
            return plan == null ? NodeCommand.super.since() : FormatFeature.PLANNED_REPLICAS.since();
        }

        @Override
        public String action() {
            return "add node";
        }

        @Override
        public String target() {
            return node;
        }
    }

    /**
     * Adds a data shard.
     *
     * @param shard its number, so that a repeated request does not add another one
     */
    record AddShard(int shard) implements NodeCommand {
        @Override
        public String action() {
            return "add shard";
        }

        @Override
        public String target() {
            return ClusterMap.log(shard);
        }
    }

    /** Removes a node from the cluster permanently. */
    record RemoveNode(String node, @Nullable ReplicaPlan plan) implements NodeCommand {
        /** Creates a command without a plan, for which {@code NodeRules} assigns the replicas when it is applied. */
        public RemoveNode(String node) {
            this(node, null);
        }

        @Override
        public int since() {
            return plan == null ? NodeCommand.super.since() : FormatFeature.PLANNED_REPLICAS.since();
        }

        @Override
        public String action() {
            return "remove node";
        }

        @Override
        public String target() {
            return node;
        }
    }

    /**
     * A leader's report that its log now has the members that the cluster map assigns to it.
     *
     * @param change the {@link ClusterMap#change} to which the report refers
     */
    record SettleLog(String log, String change) implements NodeCommand {
        @Override
        public String action() {
            return "settle log";
        }

        @Override
        public String target() {
            return log;
        }
    }

    /**
     * Makes all nodes refuse node certificates with this public key.
     *
     * @param fingerprint 64 hex digits in lower case
     */
    record RevokeCertificate(String fingerprint) implements NodeCommand {
        @Override
        public int since() {
            return FormatFeature.REVOKED_CERTIFICATES.since();
        }

        @Override
        public String action() {
            return "revoke certificate";
        }

        @Override
        public String target() {
            return "cluster";
        }
    }

    /** Moves replicas and preferred leaders between the existing nodes. */
    record PlaceReplicas(ReplicaPlan plan) implements NodeCommand {
        @Override
        public int since() {
            return FormatFeature.PLANNED_REPLICAS.since();
        }

        @Override
        public String action() {
            return "place replicas";
        }

        @Override
        public String target() {
            return "cluster";
        }
    }
}
