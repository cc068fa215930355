package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Serves Metadata, and creates the missing topics that it names. <em>Confined to:</em> one event loop. */
final class MetadataHandler implements KafkaHandler {
    /** Earlier versions have a field for the id of a topic, but it means nothing. */
    private static final int BY_ID = 12;

    /**
     * How long the response waits for new topics, which also delays the connection's later requests. The client then
     * gets a retriable error.
     */
    private static final int CREATION_WAIT_MS = 2_000;

    private static final int MAX_MADE_AT_ONCE = 100;

    /**
     * Kafka's internal topics, which are never created. Monitoring tools ask for them, and an empty topic would mislead
     * those tools.
     */
    private static final Set<String> INTERNAL =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

    private final ControlCalls calls;

    MetadataHandler(ControlCalls calls) {
        this.calls = calls;
    }

    @Override
    public Future<KafkaResponse> handle(KafkaRequest request) {
        RequestFields in = request.body();
        int version = request.version();
        List<NamedTopic> asked = in.nullableList("topics", () -> readTopic(in, version));
        boolean mayCreate = in.bool("allowAutoTopicCreation");
        boolean clusterOperations = in.bool("includeClusterAuthorizedOperations");
        boolean topicOperations = in.bool("includeTopicAuthorizedOperations");
        Set<NamedTopic> named = asked == null || version == 0 && asked.isEmpty() ? null : new LinkedHashSet<>(asked);
        Map<String, KafkaError> missing = new HashMap<>();
        KafkaResponse response =
                new MetadataResponse(request.client(), named, missing, clusterOperations, topicOperations);
        if (named == null) {
            return Future.succeededFuture(response);
        }
        List<String> names = named.stream()
                .filter(each -> !each.hasId())
                .map(NamedTopic::name)
                .toList();
        return prepare(request.client(), names, mayCreate, missing).map(response);
    }

    /** Reads a topic's id and name. The id takes precedence, and a topic with neither is invalid. */
    private static NamedTopic readTopic(RequestFields in, int version) {
        UUID id = in.uuid("topicId");
        return NamedTopic.of(in.nullableString("name"), version >= BY_ID ? id : KafkaTopic.NO_ID);
    }

    /**
     * Creates the missing topics, if that is allowed.
     *
     * @param missing receives the error for each topic that was to be created, in case it is still missing afterwards
     */
    private Future<Void> prepare(
            KafkaClient client, List<String> names, boolean mayCreate, Map<String, KafkaError> missing) {
        TopicLookup topics = client.topics();
        boolean creates = mayCreate && BrokerConfig.AUTO_CREATE.isEnabled(topics);
        List<Future<AdminOutcome>> made = new ArrayList<>();
        String problem = null;
        for (String name : names) {
            TopicLookup.Found found = topics.find(name, TopicAccess.DESCRIBE);
            if (mayCreate && found.topic() == null && !INTERNAL.contains(name)) {
                countRejected(client, topics, name, creates);
            }
            if (found.error() != KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
                problem = found.topic() == null ? found.message() : problem;
            } else if (creates && !topics.may(name, TopicAccess.MANAGE)) {
                problem = found.message() + ": create it, or give the API key the permission manage";
            } else if (creates && !INTERNAL.contains(name)) {
                missing.put(name, KafkaError.LEADER_NOT_AVAILABLE);
                if (made.size() < MAX_MADE_AT_ONCE) {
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

    /**
     * Counts a topic that a producer cannot use as one rejected message, since it never sends its records. A consumer
     * sends the same request, so only its API key can tell it from a producer.
     */
    private static void countRejected(KafkaClient client, TopicLookup topics, String name, boolean creates) {
        if (!topics.may(name, TopicAccess.DESCRIBE) && topics.mayPublishAnywhere()) {
            client.gateway().core.countRejected(ErrorCode.FORBIDDEN, 1);
        } else if (topics.may(name, TopicAccess.PUBLISH) && !(creates && topics.may(name, TopicAccess.MANAGE))) {
            client.gateway().core.countRejected(ErrorCode.NOT_FOUND, 1);
        }
    }

    private Future<AdminOutcome> create(
            KafkaClient client, String name, int partitions, Map<String, KafkaError> missing) {
        TopicChange change = new TopicChange(client, name, false);
        String mark = TopicRequests.newMark();
        return calls.run(
                        client,
                        name,
                        CREATION_WAIT_MS,
                        change.creationOnUse(TopicConfigs.ofNew(name, partitions, Map.of(), mark)))
                .map(outcome -> {
                    if (!outcome.isDone() && !outcome.isOpen() && outcome.error() != KafkaError.TOPIC_ALREADY_EXISTS) {
                        missing.put(name, outcome.error());
                        client.report("a missing topic could not be created: " + outcome.message());
                    }
                    return outcome;
                });
    }
}
