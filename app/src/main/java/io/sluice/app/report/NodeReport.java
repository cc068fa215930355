package io.sluice.app.report;

import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.log.api.health.Vitals;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.ClusterClock.Status;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.ClusterView.Certificate;
import io.sluice.tenantmanager.spi.ClusterView.Load;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells the others of itself; unknown fields are skipped. Immutable.
 *
 * @param clock what time it is there
 * @param freeDiskBytes where its data is, -1 while that is not known
 * @param diskShort whether that is below its reserve
 * @param gridAnswers whether it can settle rate limits with the grid
 * @param mostShards data shards that fit its heap
 * @param load null while it starts
 * @param vitals null while it starts, and from releases before format 4
 * @param tcp where clients reach it, as the other addresses empty while it takes none
 * @param format0 where binary clients of format 0 reach it; also empty if it serves none
 * @param zone empty if it names none
 * @param version of its release; empty from releases before format 5
 * @param certificate null without TLS between nodes, and from releases before format 6
 * @param diskWaits how long light tenants wait for its disk; {@link DiskWaits#NONE} from releases before format 6
 */
public record NodeReport(
        String node,
        ClusterClock.Reading clock,
        String tcp,
        String http,
        String ws,
        String format0,
        long freeDiskBytes,
        boolean diskShort,
        boolean gridAnswers,
        int mostShards,
        @Nullable Load load,
        List<Replica> replicas,
        @Nullable Vitals vitals,
        String zone,
        AdvertisedAddresses kafka,
        String version,
        AdminTokenStatus adminTokens,
        @Nullable Certificate certificate,
        DiskWaits diskWaits) {
    /** What all releases that report no version call themselves. */
    private static final String UNREPORTED_VERSION = "0.1.0";

    public NodeReport {
        replicas = List.copyOf(replicas);
    }

    /**
     * One log that the node holds.
     *
     * @param member identity under which this replica takes part: a node may hold another one than the one that has a
     *     vote
     * @param voters members with a vote in it, as its leader knows them; empty where the node does not lead
     * @param learners those that follow it without a vote, likewise
     */
    public record Replica(
            String name,
            String member,
            String leader,
            boolean leads,
            long appliedIndex,
            long lastIndex,
            long diskBytes,
            List<String> voters,
            List<String> learners) {
        public Replica {
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
        }

        /** What the leader that reports this says of a replica: {@code voter}, {@code learner}, or nothing. */
        public String role(Replica other) {
            return voters.contains(other.member) ? "voter" : learners.contains(other.member) ? "learner" : "";
        }

        private JsonObject toJson() {
            return new JsonObject()
                    .put("name", name)
                    .put("member", member)
                    .put("leader", leader)
                    .put("leads", leads)
                    .put("applied", appliedIndex)
                    .put("last", lastIndex)
                    .put("disk", diskBytes)
                    .put("voters", new JsonArray(voters))
                    .put("learners", new JsonArray(learners));
        }

        private static Replica of(JsonObject json) {
            return new Replica(
                    json.getString("name"),
                    json.getString("member", ""),
                    json.getString("leader", ""),
                    json.getBoolean("leads", false),
                    json.getLong("applied", 0L),
                    json.getLong("last", 0L),
                    json.getLong("disk", 0L),
                    nodes(json, "voters"),
                    nodes(json, "learners"));
        }

        private static List<String> nodes(JsonObject json, String field) {
            return json.getJsonArray(field, new JsonArray()).stream()
                    .map(String.class::cast)
                    .toList();
        }
    }

    /** What {@code --version} prints on that node. */
    public String release() {
        return version.isEmpty() ? UNREPORTED_VERSION : version;
    }

    /**
     * Why the node is unhealthy; empty if it is not, or does not tell. A node reports long before it checks its health,
     * and it stays in its start for as long as its requests get no responses.
     */
    public List<String> ailments() {
        List<String> reasons = new ArrayList<>(vitals == null ? List.of() : vitals.reasons());
        if (tcp.isEmpty()) {
            reasons.add(ClusterView.Node.NOT_SERVING);
        }
        return reasons;
    }

    @Nullable
    public Replica replica(String name) {
        return replicas.stream()
                .filter(replica -> replica.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    JsonObject toJson() {
        JsonArray array = new JsonArray();
        replicas.forEach(replica -> array.add(replica.toJson()));
        JsonObject json = new JsonObject()
                .put("node", node)
                .put("wallMs", clock.wallMs())
                .put("clusterMs", clock.timeMs())
                .put("tcp", tcp)
                .put("http", http)
                .put("ws", ws)
                .put("freeDisk", freeDiskBytes)
                .put("diskShort", diskShort)
                .put("gridAnswers", gridAnswers)
                .put("mostShards", mostShards)
                .put("load", load == null ? null : loadToJson(load))
                .put("replicas", array);
        if (clock.status() != Status.UNREPORTED) {
            json.put("timeConfirmed", clock.status() == Status.CONFIRMED);
        }
        if (vitals != null) {
            json.put("vitals", vitals.toJson());
        }
        if (!zone.isEmpty()) {
            json.put("zone", zone);
        }
        if (!kafka.equals(AdvertisedAddresses.NONE)) {
            json.put("kafka", kafka.plain()).put("kafkas", kafka.tls());
        }
        if (!version.isEmpty()) {
            json.put("version", version);
        }
        if (certificate != null) {
            json.put("certificate", certificateToJson(certificate));
        }
        if (!adminTokens.equals(AdminTokenStatus.UNKNOWN)) {
            json.put("adminTokens", AdminTokenJson.write(adminTokens));
        }
        if (!diskWaits.equals(DiskWaits.NONE)) {
            json.put("diskWaits", diskWaitsToJson(diskWaits));
        }
        // Without the fields above and optional ports, the report is exactly that of format 1.
        return format0.isEmpty() ? json : json.put("format0", format0);
    }

    static NodeReport of(JsonObject json) {
        JsonArray array = json.getJsonArray("replicas", new JsonArray());
        return new NodeReport(
                json.getString("node", ""),
                clockOf(json),
                json.getString("tcp", ""),
                json.getString("http", ""),
                json.getString("ws", ""),
                json.getString("format0", ""),
                json.getLong("freeDisk", -1L),
                json.getBoolean("diskShort", false),
                json.getBoolean("gridAnswers", true),
                json.getInteger("mostShards", 0),
                loadOf(json.getJsonObject("load")),
                array.stream().map(JsonObject.class::cast).map(Replica::of).toList(),
                json.containsKey("vitals") ? Vitals.of(json.getJsonObject("vitals")) : null,
                json.getString("zone", ""),
                new AdvertisedAddresses(json.getString("kafka", ""), json.getString("kafkas", "")),
                json.getString("version", ""),
                AdminTokenJson.read(json.getJsonObject("adminTokens")),
                certificateOf(json.getJsonObject("certificate")),
                diskWaitsOf(json.getJsonObject("diskWaits", new JsonObject())));
    }

    private static ClusterClock.Reading clockOf(JsonObject json) {
        Boolean confirmed = json.getBoolean("timeConfirmed");
        Status status = confirmed == null ? Status.UNREPORTED : confirmed ? Status.CONFIRMED : Status.PROVISIONAL;
        return new ClusterClock.Reading(json.getLong("wallMs", 0L), json.getLong("clusterMs", 0L), status);
    }

    private static JsonObject diskWaitsToJson(DiskWaits waits) {
        return new JsonObject()
                .put("leader", waits.leaderLevel())
                .put("follower", waits.followerLevel())
                .put("lightShards", new JsonArray(waits.lightShards()));
    }

    private static DiskWaits diskWaitsOf(JsonObject json) {
        return new DiskWaits(
                json.getDouble("leader", 0.0),
                json.getDouble("follower", 0.0),
                json.getJsonArray("lightShards", new JsonArray()).stream()
                        .map(shard -> ((Number) shard).intValue())
                        .toList());
    }

    private static JsonObject certificateToJson(Certificate certificate) {
        return new JsonObject()
                .put("fingerprint", certificate.fingerprint())
                .put("notAfterMs", certificate.notAfterMs())
                .put("cas", certificate.caCount())
                .put("revoked", certificate.revokedCount())
                .put("gridTls", certificate.gridTls());
    }

    private static @Nullable Certificate certificateOf(@Nullable JsonObject json) {
        return json == null
                ? null
                : new Certificate(
                        json.getString("fingerprint", ""),
                        json.getLong("notAfterMs", 0L),
                        json.getInteger("cas", 0),
                        json.getInteger("revoked", 0),
                        json.getBoolean("gridTls", false));
    }

    private static JsonObject loadToJson(Load load) {
        return new JsonObject()
                .put("heap", load.heapBytes())
                .put("maxHeap", load.maxHeapBytes())
                .put("appendP99Ms", load.appendP99Ms())
                .put("busy", new JsonObject(new HashMap<String, Object>(load.busy())));
    }

    private static @Nullable Load loadOf(@Nullable JsonObject json) {
        if (json == null) {
            return null;
        }
        JsonObject busy = json.getJsonObject("busy", new JsonObject());
        return new Load(
                json.getLong("heap", 0L),
                json.getLong("maxHeap", 0L),
                json.getDouble("appendP99Ms", -1.0),
                busy.fieldNames().stream().collect(Collectors.toUnmodifiableMap(name -> name, busy::getDouble)));
    }
}
