package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.Partitions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Serves CreateTopics, CreatePartitions and DeleteTopics. A response waits until the change is effective, whatever
 * timeout the request names. <em>Confined to:</em> one event loop.
 */
final class TopicRequests {
    private static final int UNSET = -1;

    private final ControlCalls calls;

    /** @param assigned the partitions for which the request names brokers, which are ignored */
    private record WantedTopic(
            String name, int partitions, int replicas, List<Integer> assigned, List<ConfigEdit> configs) {}

    private record Shape(int partitions, Map<String, String> overrides) {}

    private record WantedGrowth(String name, int count, List<List<Integer>> assigned) {}

    TopicRequests(ControlCalls calls) {
        this.calls = calls;
    }

    Future<KafkaResponse> create(KafkaRequest request) {
        RequestFields in = request.body();
        List<WantedTopic> asked = in.list(
                "topics",
                () -> new WantedTopic(
                        in.string("name"),
                        in.int32("numPartitions"),
                        in.int32("replicationFactor"),
                        in.list("assignments", () -> in.int32("partitionIndex")),
                        ConfigEdit.read(in, false)));
        boolean validateOnly = in.bool("validateOnly");
        KafkaClient client = request.client();
        String mark = newMark();
        Map<String, Shape> shapes = new HashMap<>();
        return AdminOutcome.ofEach(asked, WantedTopic::name, each -> create(client, each, validateOnly, mark, shapes))
                .map(outcomes -> out -> out.list("topics", outcomes.keySet(), name -> {
                    AdminOutcome outcome = Objects.requireNonNull(outcomes.get(name));
                    out.put("name", name);
                    if (outcome.isDone()) {
                        writeMade(out, client, name, Objects.requireNonNull(shapes.get(name)));
                    } else {
                        outcome.write(out);
                    }
                }));
    }

    /** Writes a topic that was created. If the request only validates, there is no topic and so no id. */
    private static void writeMade(ResponseWriter out, KafkaClient client, String name, Shape shape) {
        KafkaTopic topic = client.topics().find(name, TopicAccess.MANAGE).topic();
        AdminOutcome.DONE.write(out.put("topicId", topic == null ? KafkaTopic.NO_ID : topic.uuid()));
        out.put("numPartitions", shape.partitions)
                .put("replicationFactor", new IgnoredConfigs(client, name).replicaCount())
                .list(
                        "configs",
                        ShownConfig.ofTopic(shape.overrides, client.topics()),
                        config -> config.write(out, ShownConfig.SET_FOR_TOPIC));
    }

    /** See {@link TopicConfigs#ofNew}. */
    static String newMark() {
        return "made-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    /** @param shapes receives the settings with which the topic is created */
    private Future<AdminOutcome> create(
            KafkaClient client, WantedTopic wanted, boolean validateOnly, String mark, Map<String, Shape> shapes) {
        TopicChange change = new TopicChange(client, wanted.name, validateOnly);
        Future<AdminOutcome> created = change.run(calls, () -> {
            int named = wanted.assigned.isEmpty() ? wanted.partitions : wanted.assigned.size();
            int count = named == UNSET ? BrokerConfig.partitions(client.topics()) : named;
            Map<String, String> overrides = new HashMap<>();
            shapes.put(wanted.name, new Shape(count, overrides));
            AdminOutcome checked = check(wanted, count);
            checked = checked.isDone() ? ConfigEdit.applyToTopic(wanted.configs, overrides) : checked;
            return checked.isDone()
                    ? change.create(TopicConfigs.ofNew(wanted.name, count, overrides, mark))
                    : checked.now();
        });
        return change.whenStored(created, ignored -> {
            ignored.reportConfigs(wanted.configs, Objects.requireNonNull(shapes.get(wanted.name)).overrides);
            ignored.reportReplicationFactor(wanted.replicas);
            if (!wanted.assigned.isEmpty()) {
                ignored.reportAssignment();
            }
        });
    }

    private static AdminOutcome check(WantedTopic wanted, int count) {
        if (!wanted.assigned.isEmpty() && (wanted.partitions != UNSET || wanted.replicas != UNSET)) {
            return new AdminOutcome(
                    KafkaError.INVALID_REQUEST,
                    "with an assignment, the partitions and the replication factor must be -1");
        } else if (wanted.assigned.stream()
                        .filter(each -> each >= 0 && each < count)
                        .distinct()
                        .count()
                < wanted.assigned.size()) {
            return new AdminOutcome(
                    KafkaError.INVALID_REPLICA_ASSIGNMENT,
                    "the assignment must name each partition from 0 to " + (count - 1) + " once");
        } else if (wanted.replicas < 1 && wanted.replicas != UNSET) {
            return new AdminOutcome(
                    KafkaError.INVALID_REPLICATION_FACTOR,
                    "the replication factor must be at least 1, or -1 for the default, is " + wanted.replicas);
        }
        return checkCount(count);
    }

    private static AdminOutcome checkCount(int count) {
        return count >= 1 && count <= Partitions.MAX_COUNT
                ? AdminOutcome.DONE
                : new AdminOutcome(
                        KafkaError.INVALID_PARTITIONS,
                        "the number of partitions must be 1 to " + Partitions.MAX_COUNT + ", is " + count);
    }

    Future<KafkaResponse> grow(KafkaRequest request) {
        RequestFields in = request.body();
        List<WantedGrowth> asked = in.list(
                "topics",
                () -> new WantedGrowth(
                        in.string("name"), in.int32("count"), in.list("assignments", () -> in.numbers("brokerIds"))));
        boolean validateOnly = in.bool("validateOnly");
        return AdminOutcome.ofEach(asked, WantedGrowth::name, each -> grow(request.client(), each, validateOnly))
                .map(outcomes -> out -> out.list(
                        "results", outcomes.entrySet(), each -> each.getValue().write(out.put("name", each.getKey()))));
    }

    private Future<AdminOutcome> grow(KafkaClient client, WantedGrowth wanted, boolean validateOnly) {
        TopicChange change = new TopicChange(client, wanted.name, validateOnly);
        int assignedCount = wanted.assigned.isEmpty() ? UNSET : wanted.assigned.size();
        AdminOutcome checked = checkCount(wanted.count);
        Future<AdminOutcome> grown =
                checked.isDone() ? change.run(calls, () -> change.grow(wanted.count, assignedCount)) : checked.now();
        return wanted.assigned.isEmpty() ? grown : change.whenStored(grown, IgnoredConfigs::reportAssignment);
    }

    Future<KafkaResponse> delete(KafkaRequest request) {
        RequestFields in = request.body();
        List<NamedTopic> asked =
                new ArrayList<>(in.list("topics", () -> NamedTopic.of(in.nullableString("name"), in.uuid("topicId"))));
        in.strings("topicNames").forEach(name -> asked.add(new NamedTopic(name, KafkaTopic.NO_ID)));
        TopicLookup before = request.client().topics();
        return AdminOutcome.ofEach(asked, each -> each, each -> delete(request.client(), each, before))
                .map(outcomes -> out -> out.list("responses", outcomes.entrySet(), each -> {
                    NamedTopic named = each.getKey();
                    TopicLookup.Found found = named.find(before, TopicAccess.DESCRIBE);
                    KafkaTopic topic = found.topic();
                    out.put("name", named.shownName(found)).put("topicId", topic == null ? named.id() : topic.uuid());
                    each.getValue().write(out);
                }));
    }

    private Future<AdminOutcome> delete(KafkaClient client, NamedTopic named, TopicLookup topics) {
        if (!named.hasId()) {
            TopicChange change = new TopicChange(client, named.name(), false);
            return change.run(calls, change::delete);
        } else if (!named.name().isEmpty()) {
            return new AdminOutcome(KafkaError.INVALID_REQUEST, "the topic has a name and an id: give only one").now();
        }
        TopicLookup.Found found = topics.find(named.id(), TopicAccess.MANAGE);
        KafkaTopic topic = found.topic();
        if (topic == null) {
            return AdminOutcome.of(found).now();
        }
        TopicChange change = new TopicChange(client, topic.name(), false);
        return change.run(calls, () -> change.delete(topic.id()));
    }
}
