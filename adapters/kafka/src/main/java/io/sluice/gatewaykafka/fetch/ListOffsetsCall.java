package io.sluice.gatewaykafka.fetch;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One ListOffsets. <em>Confined to:</em> one event loop. */
public final class ListOffsetsCall {
    // The times with a meaning of their own. All records are local, and none is in a remote tier.
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long GREATEST = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    /** The first version with each. */
    private static final Map<Long, Integer> SINCE = Map.of(
            LATEST, 1, EARLIEST, 1, GREATEST, 7, EARLIEST_LOCAL, 8, LATEST_TIERED, 9, EARLIEST_PENDING_UPLOAD, 11);

    private final KafkaClient client;
    private final int version;
    private final boolean uncommitted;
    private final Map<String, Map<Integer, Listed>> topics = new LinkedHashMap<>();
    private final List<Listed> searched = new ArrayList<>();
    private final List<StreamReader.Search> searches = new ArrayList<>();

    private static final class Listed {
        final int index;
        final long wantedMs;
        KafkaError error = KafkaError.NONE;
        long offset = -1;
        long timestampMs = -1;

        Listed(RequestFields in) {
            index = in.int32("partitionIndex");
            wantedMs = in.int64("timestamp");
        }

        /** As in Kafka, the greatest timestamp is that of all records. A reader that cannot reach it gets none. */
        StreamReader.Search search(QueueAddress address, boolean uncommitted) {
            return wantedMs == GREATEST
                    ? new StreamReader.Search(address, StreamReader.GREATEST_TIME, true)
                    : new StreamReader.Search(address, wantedMs < 0 ? StreamReader.NO_TIME : wantedMs, uncommitted);
        }

        void found(StreamReader.OffsetInfo place, boolean uncommitted) {
            error = ReadErrors.of(place.status());
            if (error == KafkaError.NONE && wantedMs < 0 && wantedMs != GREATEST) {
                offset = (wantedMs == LATEST ? place.end(uncommitted) : place.firstOffset()) - 1;
            } else if (place.timeMs() != StreamReader.NO_TIME && place.offset() < place.end(uncommitted)) {
                offset = place.offset() - 1;
                timestampMs = place.timeMs();
            }
        }

        void write(ResponseWriter out) {
            out.put("partitionIndex", index)
                    .put("errorCode", error)
                    .put("timestamp", timestampMs)
                    .put("offset", offset);
        }
    }

    private ListOffsetsCall(KafkaRequest request) {
        this.client = request.client();
        this.version = request.version();
        this.uncommitted = !request.body().bool("isolationLevel");
    }

    public static Future<KafkaResponse> handle(KafkaRequest request) {
        return new ListOffsetsCall(request).run(request.body());
    }

    private Future<KafkaResponse> run(RequestFields in) {
        in.list("topics", () -> readTopic(in));
        TopicLookup lookup = client.topics();
        topics.forEach((name, partitions) -> partitions
                .values()
                .forEach(partition -> resolve(lookup.find(name, partition.index, TopicAccess.DESCRIBE), partition)));
        return client.gateway().core.streams().searchOffsets(searches).map(this::answer);
    }

    private Map<Integer, Listed> readTopic(RequestFields in) {
        Map<Integer, Listed> partitions = topics.computeIfAbsent(in.string("name"), name -> new LinkedHashMap<>());
        for (Listed partition : in.list("partitions", () -> new Listed(in))) {
            if (partitions.put(partition.index, partition) != null) {
                partition.error = KafkaError.INVALID_REQUEST;
            }
        }
        return partitions;
    }

    private void resolve(TopicLookup.Found found, Listed partition) {
        KafkaTopic topic = found.topic();
        if (topic == null) {
            partition.error = ReadErrors.of(found);
        } else if (partition.wantedMs < 0 && version < SINCE.getOrDefault(partition.wantedMs, Integer.MAX_VALUE)) {
            partition.error = KafkaError.UNSUPPORTED_VERSION;
        } else if (partition.error == KafkaError.NONE && partition.wantedMs > LATEST_TIERED) {
            QueueAddress address = topic.address(partition.index);
            // The client may continue at the offset that it learns here.
            FetchHistory.of(client).forget(address);
            searched.add(partition);
            searches.add(partition.search(address, uncommitted));
        }
    }

    private KafkaResponse answer(List<StreamReader.OffsetInfo> places) {
        for (int i = 0; i < places.size(); i++) {
            searched.get(i).found(places.get(i), uncommitted);
        }
        return this::write;
    }

    private void write(ResponseWriter out) {
        out.list(
                "topics",
                topics.entrySet(),
                topic -> out.put("name", topic.getKey())
                        .list("partitions", topic.getValue().values(), partition -> partition.write(out)));
    }
}
