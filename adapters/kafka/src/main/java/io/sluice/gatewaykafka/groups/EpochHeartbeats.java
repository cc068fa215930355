package io.sluice.gatewaykafka.groups;

import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.epochs.AssignedPartition;
import io.sluice.gatewaykafka.groups.epochs.BeatOutcome;
import io.sluice.gatewaykafka.groups.epochs.MemberBeat;
import io.sluice.gatewaykafka.groups.epochs.MemberDetails;
import io.sluice.gatewaykafka.groups.epochs.ServerAssignor;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.KafkaNames;
import io.sluice.tenantmanager.api.Permissions;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves ConsumerGroupHeartbeat. */
record EpochHeartbeats(GroupCoordinators coordinators) implements KafkaHandler {
    /** From this version on, clients choose their member ids. */
    private static final int BRINGS_ID = 1;

    private static final int MAX_ID_CHARS = 255;

    @Override
    public Future<KafkaResponse> handle(KafkaRequest request) {
        RequestFields in = request.body();
        KafkaClient client = request.client();
        String groupId = in.string("groupId");
        String memberId = in.string("memberId");
        int epoch = in.int32("memberEpoch");
        boolean needsId = memberId.isEmpty() && epoch == MemberBeat.JOINS && request.version() < BRINGS_ID;
        MemberIdentity who =
                new MemberIdentity(needsId ? UUID.randomUUID().toString() : memberId, in.nullableString("instanceId"));
        String rackId = in.nullableString("rackId");
        int rebalanceMs = in.int32("rebalanceTimeoutMs");
        List<String> topics = in.nullableStrings("subscribedTopicNames");
        String pattern = in.nullableString("subscribedTopicRegex");
        String assignor = in.nullableString("serverAssignor");
        MemberBeat beat = new MemberBeat(
                who,
                epoch,
                new MemberDetails(
                        GroupFields.kept(client.clientId()),
                        "/" + client.peer().remoteHost(),
                        rackId,
                        rebalanceMs,
                        ServerAssignor.find(assignor)),
                // Invalid topic names are dropped here. Metadata reports them to the client.
                topics == null
                        ? null
                        : topics.stream()
                                .filter(KafkaNames::isTopic)
                                .sorted()
                                .distinct()
                                .toList(),
                pattern,
                readOwned(in));
        BeatOutcome refusal = check(client, groupId, beat, assignor);
        return (refusal == null ? pass(client, groupId, beat) : Future.succeededFuture(refusal))
                .map(outcome -> out -> write(out, outcome));
    }

    private static @Nullable Set<AssignedPartition> readOwned(RequestFields in) {
        List<List<AssignedPartition>> topics = in.nullableList("topicPartitions", () -> {
            long id = in.uuid("topicId").getLeastSignificantBits();
            return in.numbers("partitions").stream()
                    .map(index -> new AssignedPartition(id, index))
                    .toList();
        });
        return topics == null ? null : topics.stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    private static @Nullable BeatOutcome check(
            KafkaClient client, String groupId, MemberBeat beat, @Nullable String assignor) {
        String mistake = groupId.isEmpty() ? "the group id is empty: set group.id" : mistakeIn(beat);
        if (!GroupCoordinators.permits(client)) {
            return BeatOutcome.refused(KafkaError.GROUP_AUTHORIZATION_FAILED, null);
        } else if (mistake != null) {
            return BeatOutcome.refused(KafkaError.INVALID_REQUEST, mistake);
        } else if (assignor != null && beat.details().assignor() == null) {
            return BeatOutcome.refused(
                    KafkaError.UNSUPPORTED_ASSIGNOR,
                    "there is no assignor '" + RefusalEventLimiter.printable(assignor)
                            + "': set group.remote.assignor to uniform or range");
        }
        TopicLookup lookup = client.topics();
        List<String> topics = beat.topics();
        for (String topic : topics == null || beat.epoch() < 0 ? List.<String>of() : topics) {
            if (!lookup.may(topic, TopicAccess.CONSUME)) {
                return BeatOutcome.refused(
                        KafkaError.TOPIC_AUTHORIZATION_FAILED,
                        lookup.find(topic, TopicAccess.CONSUME).message());
            }
        }
        return null;
    }

    private static @Nullable String mistakeIn(MemberBeat beat) {
        MemberIdentity who = beat.who();
        String rackId = beat.details().rackId();
        Set<AssignedPartition> owned = beat.owned();
        if (!isId(who.memberId()) || !isId(who.instanceId()) || rackId != null && rackId.length() > MAX_ID_CHARS) {
            return "the ids of member, instance and rack must have 1 to " + MAX_ID_CHARS + " characters";
        } else if (beat.epoch() < (who.instanceId() == null ? MemberBeat.LEAVES : MemberBeat.PAUSES)) {
            return "the member epoch " + beat.epoch() + " is not valid: leave with -1, or as a static member with -2";
        }
        boolean complete = beat.details().rebalanceTimeoutMs() >= 0
                && (beat.topics() != null || beat.pattern() != null)
                && (owned == null || owned.isEmpty());
        return complete || beat.epoch() != MemberBeat.JOINS
                ? null
                : "a member must join with a rebalance timeout, with topics or a pattern, and without partitions";
    }

    private static boolean isId(@Nullable String text) {
        return text == null || !text.isEmpty() && text.length() <= MAX_ID_CHARS;
    }

    private Future<BeatOutcome> pass(KafkaClient client, String groupId, MemberBeat beat) {
        Permissions permissions = client.principal().permissions();
        return coordinators
                .callAs(client, groupId, beat.who().memberId(), group -> group.heartbeat(beat, permissions))
                .recover(GroupRefusal.as(error -> BeatOutcome.refused(error, null)));
    }

    private static void write(ResponseWriter out, BeatOutcome outcome) {
        Set<AssignedPartition> assignment = outcome.assignment();
        out.put("errorCode", outcome.error())
                .put("errorMessage", outcome.message())
                .put("memberId", outcome.memberId())
                .put("memberEpoch", outcome.epoch())
                .put("heartbeatIntervalMs", outcome.intervalMs())
                .list(
                        "assignment",
                        assignment == null ? null : List.of(assignment),
                        all -> out.list(
                                "topicPartitions",
                                AssignedPartition.byTopic(all).entrySet(),
                                topic -> out.put("topicId", KafkaTopic.uuid(topic.getKey()))
                                        .numbers("partitions", topic.getValue())));
    }
}
