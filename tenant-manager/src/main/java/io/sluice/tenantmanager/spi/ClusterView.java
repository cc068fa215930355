package io.sluice.tenantmanager.spi;

import io.sluice.config.LogSettings;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the live status of the cluster's nodes and shards, and the cluster's time. {@code GET /v1/cluster} shows it,
 * and clients get the nodes' addresses from it. The module {@code app} implements it.
 */
public interface ClusterView {
    List<Node> nodes();

    /** Returns the id of this node, or an empty string for a single node. */
    default String self() {
        return "";
    }

    /** {@code host:port} of this node's open ports for AMQP, MQTT and Kafka, by their URL schemes. */
    default Map<String, String> adapterAddresses() {
        return Map.of();
    }

    List<Shard> shards();

    /** Returns a node's load, or null if the node does not respond or is still starting. */
    default @Nullable Load load(String node) {
        return null;
    }

    /** Returns the zone in a node's last report: empty if it has no zone, and null if it has never reported. */
    default @Nullable String zone(String node) {
        return null;
    }

    /** Returns the release in a node's last report, or null if it has never reported. */
    default @Nullable String version(String node) {
        return null;
    }

    /** Returns the certificate in a node's last report; null without TLS, and for nodes of earlier releases. */
    default @Nullable Certificate certificate(String node) {
        return null;
    }

    /** Returns the status of the admin tokens in a node's last report. */
    default AdminTokenStatus adminTokens(String node) {
        return AdminTokenStatus.UNKNOWN;
    }

    /** Returns how many data shards fit into the heap of a node. */
    default int maxShards(String node) {
        return LogSettings.MAX_SHARDS;
    }

    /**
     * Returns the cluster's time in ms since 1970, which the nodes agree on and use instead of their own wall clocks.
     * It never goes back, and jumps forward only while {@link #isTimeProvisional} is true.
     */
    default long nowMs() {
        return System.currentTimeMillis();
    }

    /** Whether the cluster's time still waits for a majority of the wall clocks to agree. */
    default boolean isTimeProvisional() {
        return false;
    }

    /** Returns how far a node's wall clock is ahead of the cluster's time; null while it does not report. */
    default @Nullable Long clockOffsetMs(String node) {
        return null;
    }

    /**
     * A member of the cluster. Its addresses are empty while it accepts no clients.
     *
     * @param tcp {@code host:port}
     * @param http {@code http(s)://host:port}
     * @param ws {@code ws(s)://host:port/ws}
     * @param freeDiskBytes the free space for its data directory; -1 while that is unknown
     * @param diskShort whether the free space is below the node's reserve
     * @param ailments the health problems that the node reports, the worst first
     */
    record Node(
            String id,
            String tcp,
            String http,
            String ws,
            boolean alive,
            long freeDiskBytes,
            boolean diskShort,
            List<String> ailments) {
        /** The health problem of a node that is starting or stopping. */
        public static final String NOT_SERVING = "it is starting or stopping, and serves no clients";

        public Node(
                String id, String tcp, String http, String ws, boolean alive, long freeDiskBytes, boolean diskShort) {
            this(id, tcp, http, ws, alive, freeDiskBytes, diskShort, List.of());
        }
    }

    /**
     * The load of a node.
     *
     * @param heapBytes the heap in use, including garbage
     * @param appendP99Ms the 99th percentile of a write with its fsync in the node's slowest log; -1 without recent
     *     writes
     * @param busy by the name of a data shard, the share of the time in which it had its maximum of entries in flight
     */
    record Load(long heapBytes, long maxHeapBytes, double appendP99Ms, Map<String, Double> busy) {}

    /**
     * The TLS certificate that a node presents to other nodes, and its rules for theirs.
     *
     * @param fingerprint of its public key
     * @param notAfterMs when its certificate expires, in ms since 1970
     * @param caCount how many CAs it trusts
     * @param revokedCount how many revoked certificates it refuses
     * @param gridTls whether its Hazelcast port requires a node's certificate
     */
    record Certificate(String fingerprint, long notAfterMs, int caCount, int revokedCount, boolean gridTls) {}

    record Shard(String name, String leader, List<Replica> replicas, long diskBytes) {}

    /**
     * @param role {@code voter} or {@code learner}, as the leader reports it; empty without a leader, and for a node
     *     that is not a member of the log
     */
    record Replica(String node, String role, long appliedIndex, long lagEntries) {}
}
