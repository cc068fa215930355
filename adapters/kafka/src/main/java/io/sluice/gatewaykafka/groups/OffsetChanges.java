package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.admin.BrokerConfig;
import io.sluice.gatewaykafka.groups.coordinator.ClientName;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.link.ClientSettings;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.transactions.StepErrors;
import io.sluice.gatewaykafka.transactions.TransactionRequests;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Serves OffsetCommit, TxnOffsetCommit and OffsetDelete. */
record OffsetChanges(GroupCoordinators coordinators) {
    /**
     * From this version of OffsetCommit on, a member of a missing group gets that error instead of a wrong generation.
     */
    private static final int NAMES_MISSING_GROUP = 9;

    private static final int MAX_METADATA_CHARS = 4_096;

    /** @param error {@code NONE} if it is passed on to the group */
    private record CheckedPartition(int index, KafkaError error) {}

    private record CheckedTopic(TopicName name, List<CheckedPartition> partitions) {}

    Future<KafkaResponse> commit(KafkaRequest request) {
        RequestFields in = request.body();
        String groupId = in.string("groupId");
        int generation = in.int32("generationIdOrMemberEpoch");
        MemberIdentity who = GroupFields.readIdentity(in);
        long retentionMs = in.int64("retentionTimeMs");
        TopicLookup lookup = request.client().topics();
        List<CommittedOffset> offsets = new ArrayList<>();
        List<CheckedTopic> topics = in.list("topics", () -> readCommits(request, lookup, offsets));
        KafkaError missing = request.version() >= NAMES_MISSING_GROUP && BrokerConfig.GROUP_NOT_FOUND.isEnabled(lookup)
                ? KafkaError.GROUP_ID_NOT_FOUND
                : KafkaError.ILLEGAL_GENERATION;
        ClientName client = ClientName.of(request.client());
        Future<Void> stored = offsets.isEmpty()
                ? Future.succeededFuture()
                : coordinators.callAs(
                        request.client(),
                        groupId,
                        who.memberId(),
                        group -> group.commit(client, who, generation, offsets));
        if (!offsets.isEmpty()) {
            stored.onSuccess(done -> {
                ClientSettings.checkOffsetRetention(request.client(), retentionMs);
                ClientSettings.checkStreams(request.client(), offsets);
            });
        }
        return stored.map(KafkaError.NONE)
                .recover(GroupRefusal.as(error -> error == KafkaError.GROUP_ID_NOT_FOUND ? missing : error))
                .map(error -> out -> write(out, topics, topic -> error));
    }

    Future<KafkaResponse> stage(KafkaRequest request) {
        RequestFields in = request.body();
        KafkaClient client = request.client();
        String name = in.string("transactionalId");
        String groupId = in.string("groupId");
        TransactionStep.Writer writer = TransactionRequests.readWriter(in);
        int generation = in.int32("generationIdOrMemberEpoch");
        MemberIdentity who = GroupFields.readIdentity(in);
        TopicLookup lookup = client.topics();
        List<CommittedOffset> offsets = new ArrayList<>();
        List<CheckedTopic> topics = in.list("topics", () -> readCommits(request, lookup, offsets));
        Future<StepOutcome.Status> staged;
        if (!client.principal().permissions().mayTransactIn(client.group())
                || !FormatFeature.KAFKA_TRANSACTIONS.isIn(
                        client.node().directory().version())) {
            staged = GroupRefusal.of(KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        } else if (!TransactionStep.isName(name)) {
            staged = Future.succeededFuture(StepOutcome.Status.UNKNOWN_PRODUCER);
        } else if (offsets.isEmpty()) {
            staged = Future.succeededFuture(StepOutcome.Status.DONE);
        } else {
            ClientName sender = ClientName.of(client);
            staged = coordinators.call(
                    client, groupId, group -> group.stage(sender, name, writer, who, generation, offsets));
            staged.onSuccess(status -> ClientSettings.checkStreams(client, offsets));
        }
        return staged.map(status -> StepErrors.ofStaging(client, status))
                .recover(GroupRefusal.as(error -> error))
                .map(error -> out -> write(out, topics, topic -> error));
    }

    private static CheckedTopic readCommits(KafkaRequest request, TopicLookup lookup, List<CommittedOffset> accepted) {
        RequestFields in = request.body();
        KafkaNode node = request.client().node();
        TopicName name = TopicName.read(in, lookup);
        TopicLookup.Found found = find(name, lookup);
        KafkaTopic topic = found.topic();
        long nowMs = node.nowMs().getAsLong();
        return new CheckedTopic(name, in.list("partitions", () -> {
            int partition = in.int32("partitionIndex");
            long offset = in.int64("committedOffset");
            int leaderEpoch = in.int32("committedLeaderEpoch");
            String metadata = Objects.requireNonNullElse(in.nullableString("committedMetadata"), "");
            KafkaError error = found.errorOf(partition);
            if (error == KafkaError.NONE && metadata.length() > MAX_METADATA_CHARS) {
                error = KafkaError.OFFSET_METADATA_TOO_LARGE;
            }
            if (topic != null && error == KafkaError.NONE) {
                accepted.add(new CommittedOffset(
                        topic.queue(),
                        partition,
                        topic.id(),
                        offset,
                        leaderEpoch,
                        nowMs,
                        node.cluster().selfId(),
                        metadata));
            }
            return new CheckedPartition(partition, error);
        }));
    }

    private static TopicLookup.Found find(TopicName topic, TopicLookup lookup) {
        String name = topic.name();
        return name == null
                ? new TopicLookup.Found(null, KafkaError.UNKNOWN_TOPIC_ID, "")
                : lookup.find(name, TopicAccess.CONSUME);
    }

    Future<KafkaResponse> delete(KafkaRequest request) {
        RequestFields in = request.body();
        String groupId = in.string("groupId");
        TopicLookup lookup = request.client().topics();
        Map<String, List<String>> names = new HashMap<>();
        List<CheckedTopic> topics = in.list("topics", () -> readDeletions(in, lookup, names));
        return coordinators
                .call(request.client(), groupId, group -> group.deleteOffsets(names))
                .<KafkaResponse>map(kept -> out -> write(
                        out,
                        topics,
                        topic -> kept.contains(topic.name()) ? KafkaError.GROUP_SUBSCRIBED_TO_TOPIC : KafkaError.NONE))
                .recover(GroupRefusal.as(error -> out -> out.put("errorCode", error)));
    }

    /** @param accepted gets the names of the offsets' entries, by topic */
    private static CheckedTopic readDeletions(
            RequestFields in, TopicLookup lookup, Map<String, List<String>> accepted) {
        TopicName name = TopicName.read(in, lookup);
        AskedPartitions asked = new AskedPartitions(name, in.list("partitions", () -> in.int32("partitionIndex")));
        TopicLookup.Found found = find(name, lookup);
        KafkaTopic topic = found.topic();
        if (topic != null) {
            accepted.computeIfAbsent(topic.name(), any -> new ArrayList<>()).addAll(asked.entryNames());
        }
        return new CheckedTopic(
                name,
                asked.partitions().stream()
                        .map(index -> new CheckedPartition(index, found.errorOf(index)))
                        .toList());
    }

    /** @param outcome by topic, for the partitions that were passed on */
    private static void write(ResponseWriter out, List<CheckedTopic> topics, Function<TopicName, KafkaError> outcome) {
        out.list("topics", topics, topic -> {
            KafkaError passedOn = outcome.apply(topic.name);
            topic.name
                    .write(out)
                    .list(
                            "partitions",
                            topic.partitions,
                            each -> out.put("partitionIndex", each.index)
                                    .put("errorCode", each.error == KafkaError.NONE ? passedOn : each.error));
        });
    }
}
