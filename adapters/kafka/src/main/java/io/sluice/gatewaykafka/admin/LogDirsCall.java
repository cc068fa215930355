package io.sluice.gatewaykafka.admin;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Serves one DescribeLogDirs. The broker has one directory, named after the client's queue group. That directory
 * contains the partitions of which Metadata shows the broker as a replica. <em>Confined to:</em> one event loop.
 */
final class LogDirsCall {
    /** The charge for each partition, both as heap while its shard is queried, and as work in fair queuing. */
    private static final int PARTITION_BYTES = 400;

    /** This many partitions are described even if the tenant lacks heap. */
    private static final int FREE_PARTITIONS = 40;

    private final KafkaClient client;
    private final Brokers brokers;
    private final int brokerId;
    private final Map<Integer, Boolean> holdsShard = new HashMap<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final List<StreamReader.Search> searches = new ArrayList<>();

    private record Replica(String topic, int partition) {}

    private record Wanted(String topic, List<Integer> partitions) {}

    private LogDirsCall(KafkaClient client) {
        this.client = client;
        this.brokers = client.node().cluster().brokers(client.peer().hasTls());
        this.brokerId = client.node().cluster().brokerId(client.peer().hasTls());
    }

    static Future<KafkaResponse> handle(KafkaRequest request) {
        return new LogDirsCall(request.client()).run(request.body());
    }

    private Future<KafkaResponse> run(RequestFields in) {
        List<Wanted> wanted = in.nullableList("topics", () -> new Wanted(in.string("topic"), in.numbers("partitions")));
        TopicLookup topics = client.topics();
        if (!FormatFeature.STREAM_SIZES.isIn(client.node().directory().version())) {
            return Future.succeededFuture(out -> write(out, List.of()));
        } else if (wanted == null) {
            for (KafkaTopic topic : topics.all(TopicAccess.DESCRIBE)) {
                IntStream.range(0, topic.partitions()).forEach(partition -> add(topic, partition));
            }
        } else {
            addEachOnce(wanted, topics);
        }
        int bytes = PARTITION_BYTES * searches.size();
        client.worked(bytes);
        String refusal = searches.size() > FREE_PARTITIONS ? client.heap().refusal(bytes) : null;
        return refusal != null
                ? Future.failedFuture(new Refusal(ErrorCode.QUOTA_EXCEEDED, refusal, 0))
                : client.gateway().core.streams().searchOffsets(searches).map(places -> out -> write(out, places));
    }

    /** As in Kafka, a partition that the broker lacks is left out. */
    private void addEachOnce(List<Wanted> wanted, TopicLookup topics) {
        Map<String, Set<Integer>> byName = new LinkedHashMap<>();
        wanted.forEach(each ->
                byName.computeIfAbsent(each.topic, name -> new TreeSet<>()).addAll(each.partitions));
        byName.forEach((name, partitions) -> {
            KafkaTopic topic = topics.find(name, TopicAccess.DESCRIBE).topic();
            for (int partition : partitions) {
                if (topic != null && partition >= 0 && partition < topic.partitions()) {
                    add(topic, partition);
                }
            }
        });
    }

    private void add(KafkaTopic topic, int partition) {
        if (holdsShard.computeIfAbsent(
                topic.group(partition).shard(),
                shard -> brokers.replicaIds(shard).contains(brokerId))) {
            replicas.add(new Replica(topic.name(), partition));
            searches.add(new StreamReader.Search(topic.address(partition), StreamReader.NO_TIME));
        }
    }

    /** Writes the sizes. A partition whose shard did not respond is omitted, since the response has no error for it. */
    private void write(ResponseWriter out, List<StreamReader.OffsetInfo> places) {
        Map<String, Map<Integer, Long>> sizes = new LinkedHashMap<>();
        for (int i = 0; i < places.size(); i++) {
            if (places.get(i).status() == StreamReader.Status.OK) {
                sizes.computeIfAbsent(replicas.get(i).topic, name -> new LinkedHashMap<>())
                        .put(replicas.get(i).partition, places.get(i).storedBytes());
            }
        }
        out.list("results", List.of("/" + client.group()), directory -> {
            out.put("logDir", directory);
            out.list("topics", sizes.entrySet(), topic -> writeTopic(out, topic.getKey(), topic.getValue()));
        });
    }

    private static void writeTopic(ResponseWriter out, String name, Map<Integer, Long> sizes) {
        out.put("name", name);
        out.list(
                "partitions",
                sizes.entrySet(),
                each -> out.put("partitionIndex", each.getKey()).put("partitionSize", each.getValue()));
    }
}
