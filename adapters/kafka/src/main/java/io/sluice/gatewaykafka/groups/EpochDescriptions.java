package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.epochs.AssignedPartition;
import io.sluice.gatewaykafka.groups.epochs.EpochGroupView;
import io.sluice.gatewaykafka.groups.epochs.EpochMembership;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves ConsumerGroupDescribe. After {@code GROUP_ID_NOT_FOUND}, clients try DescribeGroups. */
record EpochDescriptions(GroupCoordinators coordinators) implements KafkaHandler {
    private static final int CLASSIC_MEMBER = 0;
    private static final int CONSUMER_MEMBER = 1;

    private record Described(
            String id, KafkaError error, @Nullable EpochGroupView view) {}

    @Override
    public Future<KafkaResponse> handle(KafkaRequest request) {
        KafkaClient client = request.client();
        List<String> ids =
                request.body().strings("groupIds").stream().distinct().toList();
        boolean withOperations = request.body().bool("includeAuthorizedOperations");
        return GroupSteps.callEach(client, ids, id -> describe(client, id)).map(groups -> out -> {
            TopicLookup lookup = client.topics();
            out.list("groups", groups, group -> write(out, group, lookup, withOperations));
        });
    }

    private Future<Described> describe(KafkaClient client, String id) {
        return coordinators
                .<Described>call(
                        client,
                        id,
                        group -> group.members() instanceof EpochMembership members
                                ? Future.succeededFuture(new Described(id, KafkaError.NONE, members.describe()))
                                : GroupRefusal.of(KafkaError.GROUP_ID_NOT_FOUND))
                .recover(GroupRefusal.as(error -> new Described(id, error, null)));
    }

    private static void write(ResponseWriter out, Described group, TopicLookup lookup, boolean withOperations) {
        EpochGroupView view = group.view;
        if (view == null) {
            boolean missing = group.error == KafkaError.GROUP_ID_NOT_FOUND;
            out.put("errorCode", group.error)
                    .put(
                            "errorMessage",
                            missing ? "the consumer group does not exist, or has the classic protocol" : null)
                    .put("groupId", group.id);
        } else if (!maySee(view, lookup)) {
            out.put("errorCode", KafkaError.TOPIC_AUTHORIZATION_FAILED)
                    .put("errorMessage", "the consumer group reads topics for which the API key has no permission")
                    .put("groupId", group.id);
        } else {
            out.put("groupId", group.id)
                    .put("groupState", view.phase().kafkaName)
                    .put("groupEpoch", view.epoch())
                    .put("assignmentEpoch", view.epoch())
                    .put("assignorName", view.assignor().kafkaName)
                    .list("members", view.members(), member -> write(out, member, lookup));
            if (withOperations) {
                out.put("authorizedOperations", GroupAdminRequests.OPERATIONS);
            }
        }
    }

    private static void write(ResponseWriter out, EpochGroupView.Shown member, TopicLookup lookup) {
        out.put("memberId", member.identity().memberId())
                .put("instanceId", member.identity().instanceId())
                .put("rackId", member.details().rackId())
                .put("memberEpoch", member.epoch())
                .put("clientId", member.details().clientId())
                .put("clientHost", member.details().clientHost())
                .strings("subscribedTopicNames", member.topics())
                .put("subscribedTopicRegex", member.pattern())
                .list("assignment", List.of(member.assigned()), all -> writePartitions(out, all, lookup))
                .list("targetAssignment", List.of(member.target()), all -> writePartitions(out, all, lookup))
                .put("memberType", member.classic() ? CLASSIC_MEMBER : CONSUMER_MEMBER);
    }

    private static boolean maySee(EpochGroupView view, TopicLookup lookup) {
        return view.members().stream()
                .flatMap(member -> Stream.concat(member.assigned().stream(), member.target().stream()))
                .map(AssignedPartition::topicId)
                .distinct()
                .allMatch(id ->
                        lookup.find(KafkaTopic.uuid(id), TopicAccess.DESCRIBE).error()
                                != KafkaError.TOPIC_AUTHORIZATION_FAILED);
    }

    /** Leaves out deleted topics. */
    private static void writePartitions(ResponseWriter out, Set<AssignedPartition> partitions, TopicLookup lookup) {
        Map<Long, List<Integer>> topics = AssignedPartition.byTopic(partitions);
        topics.keySet().removeIf(id -> lookup.nameOf(KafkaTopic.uuid(id)) == null);
        out.list("topicPartitions", topics.entrySet(), topic -> {
            UUID id = KafkaTopic.uuid(topic.getKey());
            out.put("topicId", id).put("topicName", lookup.nameOf(id)).numbers("partitions", topic.getValue());
        });
    }
}
