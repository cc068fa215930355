package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Serves Metadata, and makes the missing topics that it names. <em>Confined to:</em> one event loop. */
final class MetadataHandler implements KafkaHandler {
    // The first versions with these fields.
    private static final int WITH_CREATION_FLAG = 4;
    private static final int WITH_OPERATIONS = 8;

    /** Later requests of the connection wait as long. Then the client is told to ask again. */
    private static final int CREATION_WAIT_MS = 2_000;

    private static final int MOST_MADE_AT_ONCE = 100;

    /** Monitoring tools ask for them. An empty topic of that name would mislead them. */
    private static final Set<String> INTERNAL =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

    private final ControlCalls calls;

    MetadataHandler(ControlCalls calls) {
        this.calls = calls;
    }

    @Override
    public Future<KafkaAnswer> handle(KafkaRequest request) {
        KafkaReader in = request.body();
        int version = request.version();
        List<String> named = in.nullableArray(() -> readName(in, version));
        boolean mayCreate = version < WITH_CREATION_FLAG || in.bool();
        boolean clusterOperations = version >= WITH_OPERATIONS && in.bool();
        boolean topicOperations = version >= WITH_OPERATIONS && in.bool();
        in.tags();
        Set<String> names = named == null || version == 0 && named.isEmpty() ? null : new LinkedHashSet<>(named);
        Map<String, KafkaError> missing = new HashMap<>();
        KafkaAnswer answer =
                new MetadataAnswer(request.client(), version, names, missing, clusterOperations, topicOperations);
        return names == null
                ? Future.succeededFuture(answer)
                : prepare(request.client(), names, mayCreate, missing).map(answer);
    }

    /** A topic without a name gets the empty one, which is answered as invalid. */
    private static String readName(KafkaReader in, int version) {
        if (version >= MetadataAnswer.WITH_TOPIC_IDS) {
            // The topic's id, by which clients may ask only from version 12 on.
            in.int64();
            in.int64();
        }
        String name = in.nullableString();
        in.tags();
        return name == null ? "" : name;
    }

    /** @param missing gets the error for each topic that was to be made, in case it is still missing afterwards */
    private Future<Void> prepare(
            KafkaClient client, Set<String> names, boolean mayCreate, Map<String, KafkaError> missing) {
        TopicLookup topics = client.topics();
        boolean creates = mayCreate && Boolean.parseBoolean(BrokerConfig.AUTO_CREATE.value(topics));
        List<Future<AdminOutcome>> made = new ArrayList<>();
        String problem = null;
        for (String name : names) {
            TopicLookup.Found found = topics.find(name, TopicAccess.DESCRIBE);
            if (found.error() != KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
                problem = found.topic() == null ? found.message() : problem;
            } else if (creates && !topics.may(name, TopicAccess.MANAGE)) {
                problem = found.message() + ": make it, or give the key the permission manage";
            } else if (creates && !INTERNAL.contains(name)) {
                missing.put(name, KafkaError.LEADER_NOT_AVAILABLE);
                if (made.size() < MOST_MADE_AT_ONCE) {
                    made.add(create(client, name, BrokerConfig.partitions(topics), missing));
                }
            }
        }
        if (problem != null) {
            client.report(problem);
        }
        if (made.isEmpty()) {
            return Future.succeededFuture();
        }
        Promise<Void> over = Promise.promise();
        client.services().timers().after(CREATION_WAIT_MS, over::tryComplete);
        Future.all(made).onSuccess(all -> over.tryComplete()).onFailure(over::tryFail);
        return over.future();
    }

    private Future<AdminOutcome> create(
            KafkaClient client, String name, int partitions, Map<String, KafkaError> missing) {
        TopicChange change = new TopicChange(client, name, false);
        String mark = TopicRequests.newMark();
        return calls.run(
                        client,
                        name,
                        CREATION_WAIT_MS,
                        () -> change.createOnUse(TopicConfigs.ofNew(name, partitions, Map.of(), mark)))
                .map(outcome -> {
                    if (!outcome.isDone() && !outcome.isOpen() && outcome.error() != KafkaError.TOPIC_ALREADY_EXISTS) {
                        missing.put(name, outcome.error());
                        client.report("a missing topic could not be made: " + outcome.message());
                    }
                    return outcome;
                });
    }
}
