package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Everything that changes which nodes and shards the cluster has, and which nodes it trusts. */
public sealed interface NodeCommand extends ControlCommand {
    /**
     * A node begins to serve: forms the cluster if there is none yet, and gives the node its number if it has none.
     *
     * @param node id of the node
     * @param version the newest {@link io.sluice.protocol.FormatVersion} that it reads
     * @param nodes ids of all nodes, sorted
     * @param shardCount data shards to be made
     * @param replicaCount nodes for each data shard
     * @param secretIds of its secret, as {@link io.sluice.tenantmanager.api.ClusterKeys#ids}
     * @param newSecret whether the cluster's secret was lost, and this is another one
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

    /** A node joins the cluster. @param host where the other nodes reach it @param raftPort likewise */
    record AddNode(
            String node,
            String host,
            int raftPort,
            @Nullable ReplicaPlan plan) implements NodeCommand {
        /** Without a plan, the machine chooses the holders. */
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

    /** The cluster gets one more data shard. @param shard its number, so that a repeated request adds no other */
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

    /** A node leaves the cluster for good. */
    record RemoveNode(String node, @Nullable ReplicaPlan plan) implements NodeCommand {
        /** Without a plan, the machine chooses the holders. */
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
     * A log's leader says that it is held by the nodes that shall hold it.
     *
     * @param change which change of nodes it speaks of, as its map of nodes names it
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

    /** No node accepts a certificate with this key any more. @param fingerprint 64 hex digits in lower case */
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

    /** Replicas and leaders move between the nodes that there are. */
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
