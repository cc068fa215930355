package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.coordinator.OffsetValidity;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.AnswerWriter;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.KafkaNames;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves OffsetFetch. "No offset" makes a client skip or repeat records, so that answer is given only when certain. */
record OffsetFetchHandler(GroupCoordinators coordinators) implements KafkaHandler {
    // The first versions with these fields.
    private static final int WITH_ALL_TOPICS = 2;
    private static final int WITH_GROUP_ERROR = 2;
    private static final int WITH_THROTTLE_TIME = 3;
    private static final int WITH_EPOCH = 5;

    @Override
    public Future<KafkaAnswer> handle(KafkaRequest request) {
        KafkaReader in = request.body();
        KafkaClient client = request.client();
        int version = request.version();
        String groupId = in.string();
        List<AskedPartitions> asked = version >= WITH_ALL_TOPICS
                ? in.nullableArray(() -> AskedPartitions.read(in))
                : in.array(() -> AskedPartitions.read(in));
        Set<String> names = asked == null
                ? null
                : asked.stream().flatMap(topic -> topic.entryNames().stream()).collect(Collectors.toSet());

        List<AskedPartitions> refused = asked == null || version >= WITH_GROUP_ERROR ? List.of() : asked;
        return coordinators
                .call(client, groupId, group -> group.offsets(names))
                .compose(stored -> answer(client, version, asked, stored))
                .recover(GroupRefusal.as(error -> new Answer(version, client.topics(), refused, Map.of(), error)));
    }

    private static Future<KafkaAnswer> answer(
            KafkaClient client, int version, @Nullable List<AskedPartitions> asked, List<CommittedOffset> stored) {
        TopicLookup lookup = client.topics();
        Map<String, CommittedOffset> valid = new HashMap<>();
        Map<String, List<Integer>> partitions = new TreeMap<>();
        for (CommittedOffset offset : stored) {
            QueueView queue = lookup.queue(offset.queue());
            OffsetValidity validity = OffsetValidity.of(offset, queue, client.node());
            if (validity == OffsetValidity.UNKNOWN) {
                return GroupRefusal.of(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
            }
            if (queue != null && validity == OffsetValidity.VALID && lookup.may(offset.queue(), TopicAccess.DESCRIBE)) {
                valid.put(offset.name(), offset);
                partitions
                        .computeIfAbsent(
                                KafkaNames.topicOf(offset.queue(), queue.options()), topic -> new ArrayList<>())
                        .add(offset.partition());
            }
        }
        List<AskedPartitions> topics = asked != null
                ? asked
                : partitions.entrySet().stream()
                        .map(each -> new AskedPartitions(each.getKey(), each.getValue()))
                        .toList();
        return Future.succeededFuture(new Answer(version, lookup, topics, valid, KafkaError.NONE));
    }

    /** @param offsets by the names of their entries */
    private record Answer(
            int version,
            TopicLookup lookup,
            List<AskedPartitions> topics,
            Map<String, CommittedOffset> offsets,
            KafkaError error)
            implements KafkaAnswer {
        @Override
        public void write(AnswerWriter out) {
            GroupFields.throttle(out, version >= WITH_THROTTLE_TIME).array(topics, topic -> write(out, topic));
            if (version >= WITH_GROUP_ERROR) {
                out.error(error);
            }
        }

        private void write(KafkaWriter out, AskedPartitions asked) {
            KafkaError own =
                    lookup.may(asked.topic(), TopicAccess.DESCRIBE) ? error : KafkaError.TOPIC_AUTHORIZATION_FAILED;
            Iterator<String> names = asked.entryNames().iterator();
            out.string(asked.topic()).array(asked.partitions(), partition -> {
                CommittedOffset offset = offsets.get(names.next());
                out.int32(partition).int64(offset == null ? -1 : offset.offset());
                if (version >= WITH_EPOCH) {
                    out.int32(offset == null ? -1 : offset.leaderEpoch());
                }
                out.string(offset == null ? "" : offset.metadata()).error(own);
            });
        }
    }
}
