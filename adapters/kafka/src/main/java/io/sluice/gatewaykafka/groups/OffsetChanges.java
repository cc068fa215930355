package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Serves OffsetCommit and OffsetDelete. */
record OffsetChanges(GroupCoordinators coordinators) {
    // The versions in which the fields of OffsetCommit change.
    private static final int WITH_INSTANCE = 7;
    private static final int WITHOUT_RETENTION_TIME = 5;
    private static final int WITH_THROTTLE_TIME = 3;
    private static final int WITH_EPOCH = 6;

    private static final int MAX_METADATA_CHARS = 4_096;

    /** @param error {@code NONE} if it is passed on to the group */
    private record CheckedPartition(int index, KafkaError error) {}

    private record CheckedTopic(String name, List<CheckedPartition> partitions) {}

    Future<KafkaAnswer> commit(KafkaRequest request) {
        KafkaReader in = request.body();
        int version = request.version();
        String groupId = in.string();
        int generation = in.int32();
        MemberIdentity who = GroupFields.readIdentity(in, version >= WITH_INSTANCE);
        if (version < WITHOUT_RETENTION_TIME) {
            in.int64();
        }
        List<CommittedOffset> offsets = new ArrayList<>();
        List<CheckedTopic> topics = in.array(() -> readCommits(request, offsets));
        Future<Void> stored = offsets.isEmpty()
                ? Future.succeededFuture()
                : coordinators.call(request.client(), groupId, group -> group.commit(who, generation, offsets));
        return stored.map(KafkaError.NONE)
                .recover(GroupRefusal.as(error -> error))
                .map(error ->
                        out -> write(GroupFields.throttle(out, version >= WITH_THROTTLE_TIME), topics, topic -> error));
    }

    private static CheckedTopic readCommits(KafkaRequest request, List<CommittedOffset> accepted) {
        KafkaReader in = request.body();
        KafkaNode node = request.client().node();
        String name = in.string();
        TopicLookup.Found found = request.client().topics().find(name, TopicAccess.CONSUME);
        KafkaTopic topic = found.topic();
        long nowMs = node.nowMs().getAsLong();
        return new CheckedTopic(name, in.array(() -> {
            int partition = in.int32();
            long offset = in.int64();
            int leaderEpoch = request.version() >= WITH_EPOCH ? in.int32() : -1;
            String metadata = Objects.requireNonNullElse(in.nullableString(), "");
            KafkaError error = check(found, partition);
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

    private static KafkaError check(TopicLookup.Found found, int partition) {
        KafkaTopic topic = found.topic();
        boolean exists = topic != null && partition >= 0 && partition < topic.partitions();
        return exists || found.error() == KafkaError.TOPIC_AUTHORIZATION_FAILED
                ? found.error()
                : KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    }

    Future<KafkaAnswer> delete(KafkaRequest request) {
        KafkaReader in = request.body();
        String groupId = in.string();
        TopicLookup lookup = request.client().topics();
        Map<String, List<String>> names = new HashMap<>();
        List<CheckedTopic> topics = new ArrayList<>();
        for (AskedPartitions asked : in.array(() -> AskedPartitions.read(in))) {
            TopicLookup.Found found = lookup.find(asked.topic(), TopicAccess.CONSUME);
            topics.add(new CheckedTopic(
                    asked.topic(),
                    asked.partitions().stream()
                            .map(index -> new CheckedPartition(index, check(found, index)))
                            .toList()));
            if (found.topic() != null) {
                names.computeIfAbsent(asked.topic(), topic -> new ArrayList<>()).addAll(asked.entryNames());
            }
        }
        return coordinators
                .call(request.client(), groupId, group -> group.deleteOffsets(names))
                .<KafkaAnswer>map(kept -> out -> write(
                        out.error(KafkaError.NONE).int32(0),
                        topics,
                        topic -> kept.contains(topic) ? KafkaError.GROUP_SUBSCRIBED_TO_TOPIC : KafkaError.NONE))
                .recover(GroupRefusal.as(
                        error -> out -> out.error(error).int32(0).count(0)));
    }

    /** @param outcome by topic, for the partitions that were passed on */
    private static void write(KafkaWriter out, List<CheckedTopic> topics, Function<String, KafkaError> outcome) {
        out.count(topics.size());
        for (CheckedTopic topic : topics) {
            KafkaError passedOn = outcome.apply(topic.name);
            out.string(topic.name)
                    .array(
                            topic.partitions,
                            each -> out.int32(each.index).error(each.error == KafkaError.NONE ? passedOn : each.error));
        }
    }
}
