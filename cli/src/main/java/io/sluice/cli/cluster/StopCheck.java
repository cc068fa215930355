package io.sluice.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides from responses of {@code GET /v1/cluster} whether a cluster can do without one of its nodes.
 *
 * <p>The nodes report at different moments, so under load every follower seems to lag. A replica is therefore <em>up to
 * date</em> if it has applied all that any replica had applied in the first response.
 */
final class StopCheck {
    private static final int MIN_REDUNDANT_REPLICAS = 3;
    private static final String CONTROL = "control";

    private final String node;
    /** By the name of the shard. */
    private final Map<String, Long> requiredIndexes = new HashMap<>();

    StopCheck(String node, JsonNode first) {
        this.node = node;
        for (JsonNode shard : first.path("shards")) {
            for (JsonNode replica : shard.path("replicas")) {
                requiredIndexes.merge(
                        shard.path("name").asText(),
                        replica.path("appliedIndex").asLong(),
                        Math::max);
            }
        }
    }

    boolean isMember(JsonNode cluster) {
        return cluster.path("nodes").findValuesAsText("id").contains(node);
    }

    /** Returns the reasons for which the node must keep running. The texts stay the same while their cause lasts. */
    List<String> obstacles(JsonNode cluster) {
        List<String> obstacles = new ArrayList<>();
        boolean isHealthy = true;
        for (JsonNode member : cluster.path("nodes")) {
            if (member.path("id").asText().equals(node)) {
                if (!serves(member)) {
                    return obstacles;
                }
                isHealthy = member.path("ailments").isEmpty();
            }
        }
        for (JsonNode member : cluster.path("nodes")) {
            String id = member.path("id").asText();
            if (!serves(member)) {
                obstacles.add(id + " is down or starting");
            } else if (isHealthy) {
                // Unhealthy nodes do not wait for each other, because their repair may need the restart.
                member.path("ailments").forEach(ailment -> obstacles.add(id + " is unhealthy: " + ailment.asText()));
            }
        }
        if (!cluster.path("changing").isEmpty()) {
            obstacles.add("replicas are moving between nodes");
        }
        if (obstacles.isEmpty()) {
            cluster.path("shards").forEach(shard -> checkShard(shard, obstacles));
        }
        return obstacles;
    }

    /** A node that is starting or stopping reports no address for clients. */
    private static boolean serves(JsonNode member) {
        return member.path("alive").asBoolean() && !member.path("tcp").asText().isEmpty();
    }

    private void checkShard(JsonNode shard, List<String> obstacles) {
        String name = shard.path("name").asText();
        if (shard.path("leader").asText().isEmpty()) {
            obstacles.add(name + " has no leader");
        } else if (needsNode(name, shard.path("replicas"))) {
            obstacles.add(name + " has too few other replicas that are up to date");
        }
    }

    /** A shard with fewer than three replicas always stops with one of its nodes, so waiting would not help it. */
    private boolean needsNode(String shard, JsonNode replicas) {
        boolean votes = false;
        int voterCount = 0;
        int currentOtherCount = 0;
        for (JsonNode replica : replicas) {
            if (replica.path("role").asText().equals("voter")) {
                voterCount++;
                if (replica.path("node").asText().equals(node)) {
                    votes = true;
                } else if (replica.path("appliedIndex").asLong() >= requiredIndexes.getOrDefault(shard, 0L)) {
                    currentOtherCount++;
                }
            }
        }
        // A learner of a data shard replaces a lost voter, which still counts. The control shard has lasting learners.
        int seatCount = shard.equals(CONTROL) ? voterCount : replicas.size();
        return votes && replicas.size() >= MIN_REDUNDANT_REPLICAS && currentOtherCount <= seatCount / 2;
    }
}
