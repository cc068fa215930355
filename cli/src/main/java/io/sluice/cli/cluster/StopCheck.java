package io.sluice.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides from the response of {@code GET /v1/cluster} whether a cluster can do without one of its nodes. */
final class StopCheck {
    /** A replica that is further behind would delay confirms while it catches up. */
    static final long MAX_LAG_ENTRIES = 1_000;

    private static final int MIN_REDUNDANT_REPLICAS = 3;

    private final JsonNode cluster;
    private final Set<String> members = new HashSet<>();
    private final Set<String> serving = new HashSet<>();

    StopCheck(JsonNode cluster) {
        this.cluster = cluster;
        for (JsonNode node : cluster.path("nodes")) {
            members.add(node.path("id").asText());
            // A node that is starting or stopping reports no address for clients.
            if (node.path("alive").asBoolean() && !node.path("tcp").asText().isEmpty()) {
                serving.add(node.path("id").asText());
            }
        }
    }

    boolean isMember(String node) {
        return members.contains(node);
    }

    /** Returns the reasons for which the node must keep running. The texts stay the same while their cause lasts. */
    List<String> obstacles(String node) {
        List<String> obstacles = new ArrayList<>();
        if (!serving.contains(node)) {
            return obstacles;
        }
        members.stream()
                .filter(member -> !serving.contains(member))
                .sorted()
                .forEach(member -> obstacles.add(member + " is down or starting"));
        if (!cluster.path("changing").isEmpty()) {
            obstacles.add("replicas are moving between nodes");
        }
        if (obstacles.isEmpty()) {
            for (JsonNode shard : cluster.path("shards")) {
                String name = shard.path("name").asText();
                if (shard.path("leader").asText().isEmpty()) {
                    obstacles.add(name + " has no leader");
                } else if (needs(shard, node)) {
                    obstacles.add(name + " has too few other replicas that are up to date");
                }
            }
        }
        return obstacles;
    }

    /** A shard with fewer than three replicas always stops with one of its nodes, so waiting would not help it. */
    private static boolean needs(JsonNode shard, String node) {
        boolean votes = false;
        int voterCount = 0;
        int currentOtherCount = 0;
        for (JsonNode replica : shard.path("replicas")) {
            if (replica.path("role").asText().equals("voter")) {
                voterCount++;
                if (replica.path("node").asText().equals(node)) {
                    votes = true;
                } else if (replica.path("lagEntries").asLong() <= MAX_LAG_ENTRIES) {
                    currentOtherCount++;
                }
            }
        }
        return votes && shard.path("replicas").size() >= MIN_REDUNDANT_REPLICAS && currentOtherCount <= voterCount / 2;
    }
}
