package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.AnswerWriter;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.tenantmanager.api.Permissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The answer to Metadata, from what the node knows when it is written.
 *
 * @param names null for all topics that the client may see
 * @param missing the errors of missing topics that are not simply unknown
 * @param clusterOperations whether to say what the key may do with the cluster
 */
record MetadataAnswer(
        KafkaClient client,
        int version,
        @Nullable Set<String> names,
        Map<String, KafkaError> missing,
        boolean clusterOperations,
        boolean topicOperations)
        implements KafkaAnswer {
    // The first versions with these fields.
    private static final int WITH_CLUSTER_ID = 2;
    private static final int WITH_THROTTLE_TIME = 3;
    private static final int WITH_OFFLINE_REPLICAS = 5;
    private static final int WITH_EPOCH = 7;
    private static final int WITH_OPERATIONS = 8;
    static final int WITH_TOPIC_IDS = 10;

    /** The upper half of each topic's UUID, "Sluice" in ASCII. Kafka reserves some that begin with 0. */
    private static final long ID_PREFIX = 0x536c_7569_6365_0000L;

    // The operations of Kafka's ACLs.
    private static final int READ = 1 << 3;
    private static final int WRITE = 1 << 4;
    private static final int CREATE = 1 << 5;
    private static final int DELETE = 1 << 6;
    private static final int ALTER = 1 << 7;
    private static final int DESCRIBE = 1 << 8;
    private static final int DESCRIBE_CONFIGS = 1 << 10;
    private static final int ALTER_CONFIGS = 1 << 11;
    private static final int IDEMPOTENT_WRITE = 1 << 12;
    private static final int NOT_ASKED = Integer.MIN_VALUE;

    private static final int NO_EPOCH = -1;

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
    public void write(AnswerWriter out) {
        Brokers brokers = client.node().cluster().brokers(client.peer().hasTls());
        writeCluster(out, brokers);
        Map<Integer, ShardNodes> known = new HashMap<>();
        IntFunction<ShardNodes> shards = shard -> known.computeIfAbsent(shard, absent -> ShardNodes.of(brokers, shard));
        TopicLookup topics = client.topics();
        if (names == null) {
            out.array(
                    topics.all(TopicAccess.DESCRIBE),
                    topic -> writeTopic(out.error(KafkaError.NONE), topic.name(), topic, topics, shards));
        } else {
            out.array(names, name -> {
                TopicLookup.Found found = topics.find(name, TopicAccess.DESCRIBE);
                KafkaError error = found.error();
                out.error(error == KafkaError.UNKNOWN_TOPIC_OR_PARTITION ? missing.getOrDefault(name, error) : error);
                writeTopic(out, name, found.topic(), topics, shards);
            });
        }
        if (version >= WITH_OPERATIONS) {
            out.int32(clusterOperations ? allowedInCluster() : NOT_ASKED);
        }
        out.tags();
    }

    private void writeCluster(KafkaWriter out, Brokers brokers) {
        if (version >= WITH_THROTTLE_TIME) {
            out.int32(0); // throttle time
        }
        out.array(brokers.all(), broker -> {
            out.int32(broker.id()).string(broker.host()).int32(broker.port());
            if (version >= 1) {
                out.string(broker.rack());
            }
            out.tags();
        });
        if (version >= WITH_CLUSTER_ID) {
            out.string(client.node().cluster().clusterId());
        }
        if (version >= 1) {
            out.int32(brokers.controller().id());
        }
    }

    private void writeTopic(
            KafkaWriter out,
            String name,
            @Nullable KafkaTopic topic,
            TopicLookup topics,
            IntFunction<ShardNodes> shards) {
        out.string(name);
        if (version >= WITH_TOPIC_IDS) {
            out.int64(topic == null ? 0 : ID_PREFIX).int64(topic == null ? 0 : topic.id());
        }
        if (version >= 1) {
            out.bool(false); // internal
        }
        out.count(topic == null ? 0 : topic.partitions());
        for (int partition = 0; topic != null && partition < topic.partitions(); partition++) {
            writePartition(out, partition, shards.apply(topic.group(partition).shard()));
        }
        if (version >= WITH_OPERATIONS) {
            out.int32(topicOperations && topic != null ? allowed(topics, topic.queue()) : NOT_ASKED);
        }
        out.tags();
    }

    private void writePartition(KafkaWriter out, int partition, ShardNodes nodes) {
        out.error(KafkaError.NONE).int32(partition).int32(nodes.replicas.get(0));
        if (version >= WITH_EPOCH) {
            out.int32(NO_EPOCH);
        }
        out.array(nodes.replicas, out::int32).array(nodes.serving, out::int32);
        if (version >= WITH_OFFLINE_REPLICAS) {
            out.array(nodes.away, out::int32);
        }
        out.tags();
    }

    private static int allowed(TopicLookup topics, String name) {
        return DESCRIBE
                | DESCRIBE_CONFIGS
                | (topics.may(name, TopicAccess.CONSUME) ? READ : 0)
                | (topics.may(name, TopicAccess.PUBLISH) ? WRITE : 0)
                | (topics.may(name, TopicAccess.MANAGE) ? CREATE | DELETE | ALTER | ALTER_CONFIGS : 0);
    }

    private int allowedInCluster() {
        Permissions key = client.principal().permissions();
        return DESCRIBE
                | DESCRIBE_CONFIGS
                | (key.mayPublishIn(client.group()) ? IDEMPOTENT_WRITE : 0)
                | (key.mayManage(client.group(), "*") ? CREATE | ALTER_CONFIGS : 0);
    }
}
