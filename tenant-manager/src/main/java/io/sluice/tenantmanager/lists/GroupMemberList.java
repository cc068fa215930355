package io.sluice.tenantmanager.lists;

import io.sluice.tenantmanager.spi.NodeConsumerGroups;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Assignment;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Member;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Membership;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Gets the members of a Kafka consumer group from the node that coordinates it. Safe for any thread. */
public record GroupMemberList(NodeLists lists) {
    public static final String MEMBERS = "memberDetails";

    private static final String FIND = "group-members";

    public void serve(NodeConsumerGroups groups) {
        lists.serve(
                FIND,
                query -> groups.find(query.getLong("tenant"), query.getString("home"), query.getString("id"))
                        .map(found ->
                                found.map(group -> JsonArray.of(view(group))).orElseGet(JsonArray::new)));
    }

    /**
     * Completes with the fields that the admin API adds to the consumer group, or with nothing if no coordinator has
     * responded with the group. Never fails.
     */
    public Future<Optional<JsonObject>> find(long tenantId, String home, String groupId) {
        return lists.ask(FIND, JsonObject.of("tenant", tenantId, "home", home, "id", groupId))
                .map(answer -> answer.rows().stream().findFirst());
    }

    /**
     * Completes with the numbers of the partitions that the group's members have, by topic. The result is empty if no
     * coordinator has responded with the group, and may be empty during a rebalance.
     */
    public Future<Map<String, List<Integer>>> assigned(long tenantId, String home, String groupId) {
        return find(tenantId, home, groupId).map(found -> {
            Map<String, List<Integer>> assigned = new TreeMap<>();
            for (Object member : found.map(group -> group.getJsonArray(MEMBERS)).orElseGet(JsonArray::new)) {
                for (Object each : ((JsonObject) member).getJsonArray("assigned", new JsonArray())) {
                    JsonObject topic = (JsonObject) each;
                    List<Integer> numbers =
                            assigned.computeIfAbsent(topic.getString("topic"), any -> new ArrayList<>());
                    topic.getJsonArray("partitions").forEach(number -> numbers.add(((Number) number).intValue()));
                }
            }
            return assigned;
        });
    }

    /** Returns the fields of a consumer group without members. */
    public static JsonObject empty() {
        return view(new Membership("Empty", "", List.of()));
    }

    private static JsonObject view(Membership group) {
        JsonObject view = JsonObject.of("state", group.state());
        if (!group.assignor().isEmpty()) {
            view.put("assignor", group.assignor());
        }
        JsonArray members = new JsonArray();
        group.members().forEach(member -> members.add(view(member)));
        return view.put(MEMBERS, members);
    }

    private static JsonObject view(Member member) {
        JsonObject view = JsonObject.of("memberId", member.memberId());
        if (member.instanceId() != null) {
            view.put("instanceId", member.instanceId());
        }
        view.put("clientId", member.clientId()).put("host", member.host()).put("groupProtocol", member.groupProtocol());
        Assignment partitions = member.partitions();
        return partitions == null
                ? view
                : view.put("assigned", topics(partitions.assigned()))
                        .put("revoking", topics(partitions.revoking()))
                        .put("pending", topics(partitions.pending()));
    }

    private static JsonArray topics(Map<String, List<Integer>> partitions) {
        JsonArray topics = new JsonArray();
        partitions.forEach(
                (topic, numbers) -> topics.add(JsonObject.of("topic", topic, "partitions", new JsonArray(numbers))));
        return topics;
    }
}
