package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lag.ConsumerLags;
import io.sluice.tenantmanager.lag.TopicLag;
import io.sluice.tenantmanager.lag.TopicLag.Position;
import io.sluice.tenantmanager.lists.GroupMemberList;
import io.sluice.tenantmanager.rest.request.QueueList;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Handles the request that lists the Kafka consumer groups in one queue group, with their lag. If the request names one
 * consumer group, the response also has its partitions and members.
 */
public record ConsumerGroupHandler(ConsumerLags lags, QueueList queues, GroupMemberList members) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MEMBER_CHARS_PER_OPERATION = 4_096;

    public void list(Request request) {
        TenantRecord tenant = request.tenant(lags.state());
        GroupRecord home = request.group(tenant);
        String id = request.parameter("id", "");
        lags.page(tenant, home, id, request.parameter("after", ""), request.intParameter("limit", DEFAULT_LIMIT))
                .onFailure(failure -> request.shardFailed(home, failure))
                .onSuccess(page -> {
                    queues.charge(request.caller(), page.cost());
                    if (id.isEmpty() || page.groups().isEmpty()) {
                        request.answer(200, () -> pageView(page, false));
                    } else {
                        members.find(tenant.id(), home.name(), id)
                                .onSuccess(live -> request.answer(200, () -> withMembers(request, page, live)));
                    }
                });
    }

    /**
     * Returns the JSON of one consumer group with its members. If the group has members but its coordinator has not
     * responded, the list is left out, since an empty one would be wrong.
     */
    private JsonObject withMembers(Request request, ConsumerLags.Page page, Optional<JsonObject> live) {
        JsonObject view = pageView(page, true);
        JsonObject group = view.getJsonArray("consumerGroups").getJsonObject(0);
        if (live.isPresent()) {
            queues.charge(request.caller(), live.get().encode().length() / MEMBER_CHARS_PER_OPERATION);
            group.mergeIn(live.get());
        } else if (page.groups().get(0).memberCount() == 0) {
            group.mergeIn(GroupMemberList.empty());
        }
        return view;
    }

    private static JsonObject pageView(ConsumerLags.Page page, boolean withPartitions) {
        JsonArray groups = new JsonArray();
        page.groups().forEach(group -> groups.add(groupView(group, withPartitions)));
        return new JsonObject()
                .put("consumerGroups", groups)
                .put("next", page.next().isEmpty() ? null : page.next());
    }

    private static JsonObject groupView(ConsumerLags.Group group, boolean withPartitions) {
        JsonArray topics = new JsonArray();
        group.topics().forEach(topic -> topics.add(topicView(topic, withPartitions)));
        JsonObject view = new JsonObject()
                .put("id", group.id())
                .put("protocolType", ConsumerGroupEntries.shownType(group.protocolType()))
                .put(
                        "groupProtocol",
                        ConsumerGroupEntries.isOfRocketMq(group.id(), group.protocolType())
                                ? ConsumerGroupEntries.ROCKETMQ_TYPE
                                : ConsumerGroupEntries.groupProtocol(group.protocolType()))
                .put("members", group.memberCount());
        return withSums(
                        view,
                        group.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .toList())
                .put("topics", topics);
    }

    private static JsonObject topicView(TopicLag topic, boolean withPartitions) {
        JsonObject view = withSums(JsonObject.of("topic", topic.topic(), "queue", topic.queue()), topic.partitions());
        if (withPartitions) {
            view.put(
                    "partitions",
                    new JsonArray(topic.partitions().stream()
                            .map(ConsumerGroupHandler::partitionView)
                            .toList()));
        }
        return view;
    }

    private static JsonObject partitionView(Position at) {
        JsonObject view = JsonObject.of("partition", at.partition(), "offset", at.offset());
        return withSums(at.isKnown() ? view.put("endOffset", at.end()) : view, List.of(at));
    }

    private static JsonObject withSums(JsonObject view, List<Position> positions) {
        if (!positions.isEmpty() && positions.stream().allMatch(Position::isKnown)) {
            view.put("lag", positions.stream().mapToLong(Position::lag).sum());
            view.put("missed", positions.stream().mapToLong(Position::missed).sum());
        }
        positions.stream()
                .mapToLong(Position::committedMs)
                .max()
                .ifPresent(ms -> view.put("committed", Instant.ofEpochMilli(ms).toString()));
        return view;
    }
}
