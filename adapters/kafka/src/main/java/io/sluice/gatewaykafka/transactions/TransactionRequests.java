package io.sluice.gatewaykafka.transactions;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn and EndTxn. */
public final class TransactionRequests {
    // The first versions that support PRODUCER_FENCED.
    private static final int INIT_NAMES_FENCING = 4;
    private static final int OTHERS_NAME_FENCING = 2;

    /** About how long a client pauses before it repeats a step. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Stepped(KafkaError error, Writer writer) {
        static Future<Stepped> refused(KafkaError error) {
            return Future.succeededFuture(new Stepped(error, Writer.NONE));
        }
    }

    /** @param errors by partition; {@code NONE} for one that is passed on */
    private record AddedTopic(String name, Map<Integer, KafkaError> errors) {}

    private TransactionRequests() {}

    /** @param ids creates producer ids */
    public static Map<KafkaApi, KafkaHandler> open(LongSupplier ids) {
        return Map.of(
                KafkaApi.INIT_PRODUCER_ID,
                request -> init(request, ids.getAsLong()),
                KafkaApi.ADD_PARTITIONS_TO_TXN,
                TransactionRequests::addPartitions,
                KafkaApi.ADD_OFFSETS_TO_TXN,
                TransactionRequests::addOffsets,
                KafkaApi.END_TXN,
                TransactionRequests::end,
                KafkaApi.LIST_TRANSACTIONS,
                ListTransactionsCall::handle,
                KafkaApi.DESCRIBE_TRANSACTIONS,
                DescribeTransactionsCall::handle,
                KafkaApi.DESCRIBE_PRODUCERS,
                DescribeProducersCall::handle);
    }

    public static Writer readWriter(RequestFields in) {
        return new Writer(in.int64("producerId"), in.int32("producerEpoch"));
    }

    /** The same for AddPartitionsToTxn. */
    public static Writer readAdder(RequestFields in) {
        return new Writer(in.int64("v3AndBelowProducerId"), in.int32("v3AndBelowProducerEpoch"));
    }

    private static Future<KafkaResponse> init(KafkaRequest request, long freshId) {
        RequestFields in = request.body();
        String name = in.nullableString("transactionalId");
        if (name == null) {
            // As in Kafka, a producer without transactions gets a new id also if it names its present one.
            return Future.succeededFuture(out -> out.put("producerId", freshId));
        }
        int timeoutMs = in.int32("transactionTimeoutMs");
        Writer former = readWriter(in);
        Future<Stepped> stepped;
        if (timeoutMs <= 0 || timeoutMs > TransactionStep.MAX_TIMEOUT_MS) {
            stepped = Stepped.refused(KafkaError.INVALID_TRANSACTION_TIMEOUT);
        } else if (!former.equals(Writer.NONE) && (former.producerId() < 0 || former.epoch() < 0)) {
            stepped = Stepped.refused(KafkaError.INVALID_REQUEST);
        } else {
            stepped = send(request, TransactionStep.init(name, former, freshId, timeoutMs));
        }
        return stepped.map(result -> out -> out.put("errorCode", result.error)
                .put("producerId", result.writer.producerId())
                .put("producerEpoch", result.writer.epoch()));
    }

    private static Future<KafkaResponse> addPartitions(KafkaRequest request) {
        RequestFields in = request.body();
        String name = in.string("v3AndBelowTransactionalId");
        Writer writer = readAdder(in);
        TopicLookup lookup = request.client().topics();
        Set<TransactionStep.Partition> partitions = new LinkedHashSet<>();
        List<AddedTopic> topics = in.list("v3AndBelowTopics", () -> readTopic(in, lookup, partitions));
        for (AddedTopic topic : topics) {
            if (topic.errors.containsValue(KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) {
                // Java's producer repeats this request silently, and requests no metadata that would create the topic.
                request.client()
                        .report("a transaction waits for a topic or partition that does not exist: create it, or"
                                + " restart the producer");
                break;
            }
        }
        Future<Stepped> stepped =
                topics.stream().flatMap(topic -> topic.errors.values().stream()).allMatch(KafkaError.NONE::equals)
                        ? send(request, TransactionStep.add(name, writer, List.copyOf(partitions), ""))
                        : Stepped.refused(KafkaError.OPERATION_NOT_ATTEMPTED);
        return stepped.map(result ->
                out -> out.list("resultsByTopicV3AndBelow", topics, topic -> write(out, topic, result.error)));
    }

    private static AddedTopic readTopic(RequestFields in, TopicLookup lookup, Set<TransactionStep.Partition> accepted) {
        AddedTopic added = new AddedTopic(in.string("name"), new LinkedHashMap<>());
        TopicLookup.Found found = lookup.find(added.name, TopicAccess.PUBLISH);
        KafkaTopic topic = found.topic();
        for (int index : in.numbers("partitions")) {
            KafkaError error = found.errorOf(index);
            added.errors.put(index, error);
            if (topic != null && error == KafkaError.NONE) {
                accepted.add(new TransactionStep.Partition(
                        topic.queue(), index, topic.group(index).groupId()));
            }
        }
        return added;
    }

    private static void write(ResponseWriter out, AddedTopic topic, KafkaError passedOn) {
        out.put("name", topic.name)
                .list(
                        "resultsByPartition",
                        topic.errors.entrySet(),
                        each -> out.put("partitionIndex", each.getKey())
                                .put(
                                        "partitionErrorCode",
                                        each.getValue() == KafkaError.NONE ? passedOn : each.getValue()));
    }

    private static Future<KafkaResponse> addOffsets(KafkaRequest request) {
        RequestFields in = request.body();
        String name = in.string("transactionalId");
        Writer writer = readWriter(in);
        String groupId = in.string("groupId");
        if (!GroupCoordinators.permits(request.client())) {
            return onlyError(Stepped.refused(KafkaError.GROUP_AUTHORIZATION_FAILED));
        }
        return onlyError(
                send(request, TransactionStep.add(name, writer, List.of(), ConsumerGroupEntries.clientId(groupId))));
    }

    private static Future<KafkaResponse> end(KafkaRequest request) {
        RequestFields in = request.body();
        String name = in.string("transactionalId");
        Writer writer = readWriter(in);
        boolean commit = in.bool("committed");
        KnownTransactions known = KnownTransactions.of(request.client());
        Supplier<Future<Stepped>> attempt =
                () -> send(request, TransactionStep.end(name, writer, known.numberOf(writer), commit));
        // KafkaJS, which gives no name, never repeats an EndTxn. So the node does that for it.
        String software = request.client().software();
        boolean unnamed = software == null || software.isEmpty();
        return onlyError(attempt.get()
                .compose(first -> unnamed && first.error == KafkaError.CONCURRENT_TRANSACTIONS
                        ? attempt.get()
                        : Future.succeededFuture(first)));
    }

    private static Future<KafkaResponse> onlyError(Future<Stepped> stepped) {
        return stepped.map(result -> out -> out.put("errorCode", result.error));
    }

    private static Future<Stepped> send(KafkaRequest request, TransactionStep step) {
        KafkaClient client = request.client();
        if (!TransactionStep.isName(step.name())) {
            client.report("a transaction was refused: give transactional.id 1 to " + TransactionStep.MAX_NAME_BYTES
                    + " bytes");
            return Stepped.refused(KafkaError.INVALID_REQUEST);
        }
        int since = step.kind() == TransactionStep.Kind.INIT ? INIT_NAMES_FENCING : OTHERS_NAME_FENCING;
        KafkaError fenced = request.version() >= since ? KafkaError.PRODUCER_FENCED : KafkaError.INVALID_PRODUCER_EPOCH;
        return client.gateway()
                .requests
                .askOnce(session -> session.transact(client.group(), step))
                .map(outcome -> {
                    KnownTransactions.of(client).note(outcome);
                    if (outcome.status() == StepOutcome.Status.NO_HEAP) {
                        long nowNs = client.services().timers().nowNs();
                        client.heldBack(nowNs, nowNs + RETRY_NS);
                    }
                    KafkaError error = step.partitions().isEmpty()
                            ? StepErrors.of(client, outcome.status(), fenced)
                            : StepErrors.ofAdding(client, outcome, fenced);
                    return new Stepped(error, outcome.writer());
                })
                .recover(cause -> cause instanceof Refusal refusal
                        ? Stepped.refused(StepErrors.of(client, refusal))
                        : Future.failedFuture(cause));
    }
}
