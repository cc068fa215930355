package io.sluice.tenantmanager.spi;

import io.sluice.config.LogSettings;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What `GET /v1/cluster` and the endpoints of CONNECTED and onboarding answers show; `app` implements it. */
public interface ClusterView {
    List<Node> nodes();

    /** Id of the node that looks; empty where there is no other. */
    default String self() {
        return "";
    }

    /** {@code host:port} of this node's open ports for AMQP, MQTT and Kafka, by their URL schemes. */
    default Map<String, String> adapterAddresses() {
        return Map.of();
    }

    List<Shard> shards();

    /** Null where the node does not answer, or is still starting. */
    default @Nullable Load load(String node) {
        return null;
    }

    /** The zone that a node named last: empty for none, null if the node was never heard. */
    default @Nullable String zone(String node) {
        return null;
    }

    /** The version of the release that a node ran when it was last heard; null if it never was. */
    default @Nullable String version(String node) {
        return null;
    }

    /** The certificate that a node used when it was last heard; null without TLS, and for earlier releases. */
    default @Nullable Certificate certificate(String node) {
        return null;
    }

    /** What a node said of its admin tokens when it was last heard. */
    default AdminTokenStatus adminTokens(String node) {
        return AdminTokenStatus.UNKNOWN;
    }

    /** How many data shards fit the heap of a node. */
    default int maxShards(String node) {
        return LogSettings.MAX_SHARDS;
    }

    /**
     * The cluster's time in ms since 1970. It never goes back, and steps forward only while it is provisional. Whatever
     * is decided by time goes by it.
     */
    default long nowMs() {
        return System.currentTimeMillis();
    }

    /** Whether the cluster's time still waits for a majority of the wall clocks to agree. */
    default boolean isTimeProvisional() {
        return false;
    }

    /** How far a node's wall clock is ahead of the cluster's time; null while the node does not report. */
    default @Nullable Long clockOffsetMs(String node) {
        return null;
    }

    /**
     * A member; its addresses are empty while it takes no clients.
     *
     * @param tcp {@code host:port} @param http {@code http(s)://host:port} @param ws {@code ws(s)://host:port/ws}
     * @param freeDiskBytes where its data is; -1 while it is not known
     * @param diskShort whether that is less than its reserve
     * @param ailments why it judges itself unhealthy, the worst first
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
        /** The ailment of a node that is starting or stopping. */
        public static final String NOT_SERVING = "it is starting or stopping, and serves no clients";

        public Node(
                String id, String tcp, String http, String ws, boolean alive, long freeDiskBytes, boolean diskShort) {
            this(id, tcp, http, ws, alive, freeDiskBytes, diskShort, List.of());
        }
    }

    /**
     * How hard a node works.
     *
     * @param heapBytes in use, garbage included
     * @param appendP99Ms of a write and force in its slowest log; -1 where it wrote nothing lately
     * @param busy by the name of a data shard, the share of the time without room for another entry in flight
     */
    record Load(long heapBytes, long maxHeapBytes, double appendP99Ms, Map<String, Double> busy) {}

    /**
     * What a node shows to other nodes, and requires of them.
     *
     * @param fingerprint of its public key
     * @param notAfterMs when its certificate expires, in ms since 1970
     * @param caCount how many CAs it trusts
     * @param revokedCount how many revoked certificates it refuses
     * @param gridTls whether its grid port requires a node's certificate
     */
    record Certificate(String fingerprint, long notAfterMs, int caCount, int revokedCount, boolean gridTls) {}

    record Shard(String name, String leader, List<Replica> replicas, long diskBytes) {}

    /**
     * @param role {@code voter} or {@code learner}, as the leader knows; empty while nobody leads, and for one that is
     *     no member
     */
    record Replica(String node, String role, long appliedIndex, long lagEntries) {}
}
