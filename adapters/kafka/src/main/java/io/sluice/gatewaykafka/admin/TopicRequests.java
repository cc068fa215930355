package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.protocol.Partitions;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Serves CreateTopics, CreatePartitions and DeleteTopics. An answer waits until the change is in force, whatever
 * timeout the request names. <em>Confined to:</em> one event loop.
 */
final class TopicRequests {
    private static final int UNSET = -1;

    private final ControlCalls calls;

    /** @param assigned the partitions for which the request names brokers, which are ignored */
    private record WantedTopic(
            String name, int partitions, int replicas, List<Integer> assigned, List<ConfigEdit> configs) {}

    private record WantedGrowth(
            String name, int count, @Nullable List<List<Integer>> assigned) {}

    TopicRequests(ControlCalls calls) {
        this.calls = calls;
    }

    Future<KafkaAnswer> create(KafkaRequest request) {
        KafkaReader in = request.body();
        List<WantedTopic> asked = in.array(() -> new WantedTopic(
                in.string(),
                in.int32(),
                in.int16(),
                in.array(() -> assignedPartition(in)),
                ConfigEdit.read(in, false)));
        in.int32(); // timeout
        boolean validateOnly = in.bool();
        String mark = newMark();
        return AdminOutcome.ofEach(asked, WantedTopic::name, each -> create(request.client(), each, validateOnly, mark))
                .map(TopicRequests::answer);
    }

    /** See {@link TopicConfigs#ofNew}. */
    static String newMark() {
        return "made-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    private static int assignedPartition(KafkaReader in) {
        int partition = in.int32();
        in.array(in::int32);
        return partition;
    }

    private Future<AdminOutcome> create(KafkaClient client, WantedTopic wanted, boolean validateOnly, String mark) {
        TopicChange change = new TopicChange(client, wanted.name, validateOnly);
        return change.run(calls, () -> {
            int named = wanted.assigned.isEmpty() ? wanted.partitions : wanted.assigned.size();
            int count = named == UNSET ? BrokerConfig.partitions(client.topics()) : named;
            Map<String, String> overrides = new HashMap<>();
            AdminOutcome checked = check(wanted, count);
            checked = checked.isDone() ? ConfigEdit.applyToTopic(wanted.configs, overrides) : checked;
            return checked.isDone()
                    ? change.create(TopicConfigs.ofNew(wanted.name, count, overrides, mark))
                    : checked.now();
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

    Future<KafkaAnswer> grow(KafkaRequest request) {
        KafkaReader in = request.body();
        List<WantedGrowth> asked =
                in.array(() -> new WantedGrowth(in.string(), in.int32(), in.nullableArray(() -> in.array(in::int32))));
        in.int32(); // timeout
        boolean validateOnly = in.bool();
        return AdminOutcome.ofEach(asked, WantedGrowth::name, each -> grow(request.client(), each, validateOnly))
                .map(TopicRequests::answer);
    }

    private Future<AdminOutcome> grow(KafkaClient client, WantedGrowth wanted, boolean validateOnly) {
        TopicChange change = new TopicChange(client, wanted.name, validateOnly);
        int assignedCount = wanted.assigned == null || wanted.assigned.isEmpty() ? UNSET : wanted.assigned.size();
        AdminOutcome checked = checkCount(wanted.count);
        return checked.isDone() ? change.run(calls, () -> change.grow(wanted.count, assignedCount)) : checked.now();
    }

    Future<KafkaAnswer> delete(KafkaRequest request) {
        KafkaReader in = request.body();
        List<String> names = in.array(in::string);
        in.int32(); // timeout
        return AdminOutcome.ofEach(names, name -> name, name -> delete(request.client(), name))
                .map(TopicRequests::answerWithoutMessages);
    }

    private Future<AdminOutcome> delete(KafkaClient client, String name) {
        TopicChange change = new TopicChange(client, name, false);
        return change.run(calls, change::delete);
    }

    private static KafkaAnswer answer(Map<String, AdminOutcome> outcomes) {
        return out -> {
            out.int32(0).count(outcomes.size());
            outcomes.forEach((name, outcome) -> outcome.write(out.string(name)));
        };
    }

    private static KafkaAnswer answerWithoutMessages(Map<String, AdminOutcome> outcomes) {
        return out -> {
            out.int32(0).count(outcomes.size());
            outcomes.forEach((name, outcome) -> out.string(name).error(outcome.error()));
        };
    }
}
