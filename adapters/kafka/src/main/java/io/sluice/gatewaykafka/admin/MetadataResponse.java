package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The response to Metadata, from the node's view at the time of writing.
 *
 * @param named null for all topics that the client may see
 * @param missing the errors of missing topics that are not simply unknown
 * @param clusterOperations whether to list the operations that the API key may perform on the cluster
 */
record MetadataResponse(
        KafkaClient client,
        @Nullable Set<NamedTopic> named,
        Map<String, KafkaError> missing,
        boolean clusterOperations,
        boolean topicOperations)
        implements KafkaResponse {
    /** Node ids, with the leader first. Those that serve are shown as in sync. */
    private record ShardNodes(List<Integer> replicas, List<Integer> serving, List<Integer> away) {
        static ShardNodes of(Brokers brokers, int shard) {
            List<Integer> ids = brokers.replicaIds(shard);
            return new ShardNodes(
                    ids,
                    ids.stream().filter(id -> brokers.byId(id) != null).toList(),
                    ids.stream().filter(id -> brokers.byId(id) == null).toList());
        }
    }

    @Override
    public void write(ResponseWriter out) {
        Brokers brokers = client.node().cluster().brokers(client.peer().hasTls());
        out.list(
                "brokers",
                brokers.all(),
                broker -> out.put("nodeId", broker.id())
                        .put("host", broker.host())
                        .put("port", broker.port())
                        .put("rack", broker.rack()));
        out.put("clusterId", client.node().cluster().clusterId())
                .put("controllerId", brokers.controller().id());
        Map<Integer, ShardNodes> known = new HashMap<>();
        IntFunction<ShardNodes> shards = shard -> known.computeIfAbsent(shard, absent -> ShardNodes.of(brokers, shard));
        TopicLookup topics = client.topics();
        if (named == null) {
            out.list("topics", topics.all(TopicAccess.DESCRIBE), topic -> writeTopic(out, topic, topics, shards));
        } else {
            out.list("topics", named, each -> {
                TopicLookup.Found found = each.find(topics, TopicAccess.DESCRIBE);
                KafkaTopic topic = found.topic();
                if (topic == null) {
                    writeMissing(out, each, found);
                } else {
                    writeTopic(out, topic, topics, shards);
                }
            });
        }
        if (clusterOperations) {
            out.put("clusterAuthorizedOperations", AllowedOperations.onCluster(client));
        }
    }

    private void writeMissing(ResponseWriter out, NamedTopic topic, TopicLookup.Found found) {
        KafkaError error = found.error();
        boolean unknown = error == KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
        out.put("errorCode", unknown ? missing.getOrDefault(topic.name(), error) : error)
                .put("name", topic.shownName(found))
                .put("topicId", topic.id());
    }

    private void writeTopic(ResponseWriter out, KafkaTopic topic, TopicLookup topics, IntFunction<ShardNodes> shards) {
        out.put("name", topic.name()).put("topicId", topic.uuid());
        out.list("partitions", IntStream.range(0, topic.partitions()).boxed().toList(), partition -> {
            ShardNodes nodes = shards.apply(topic.group(partition).shard());
            out.put("partitionIndex", partition)
                    .put("leaderId", nodes.replicas.get(0))
                    .numbers("replicaNodes", nodes.replicas)
                    .numbers("isrNodes", nodes.serving)
                    .numbers("offlineReplicas", nodes.away);
        });
        if (topicOperations) {
            out.put("topicAuthorizedOperations", AllowedOperations.onTopic(topics, topic.queue()));
        }
    }
}
