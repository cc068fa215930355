package io.sluice.gatewaykafka.fetch;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One ListOffsets. <em>Confined to:</em> one event loop. */
public final class ListOffsetsCall {
    private static final int WITH_ISOLATION_AND_THROTTLE = 2;
    private static final int WITH_LEADER_EPOCHS = 4;

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    private final KafkaClient client;
    private final int version;
    private final Map<String, Map<Integer, Listed>> topics = new LinkedHashMap<>();
    private final List<Listed> searched = new ArrayList<>();
    private final List<StreamReader.Search> searches = new ArrayList<>();

    private static final class Listed {
        final int index;
        final long wantedMs;
        KafkaError error = KafkaError.NONE;
        long offset = -1;
        long timestampMs = -1;

        Listed(KafkaReader in, int version) {
            index = in.int32();
            if (version >= WITH_LEADER_EPOCHS) {
                in.int32(); // The leader's epoch.
            }
            wantedMs = in.int64();
        }

        void found(StreamReader.Place place) {
            error = ReadErrors.of(place.status());
            if (error == KafkaError.NONE && wantedMs < 0) {
                offset = (wantedMs == LATEST ? place.endOffset() : place.firstOffset()) - 1;
            } else if (place.timeMs() != StreamReader.NO_TIME) {
                offset = place.offset() - 1;
                timestampMs = place.timeMs();
            }
        }

        void write(KafkaWriter out, int version) {
            out.int32(index).error(error).int64(timestampMs).int64(offset);
            if (version >= WITH_LEADER_EPOCHS) {
                out.int32(-1); // No leader's epoch.
            }
        }
    }

    private ListOffsetsCall(KafkaRequest request) {
        this.client = request.client();
        this.version = request.version();
    }

    public static Future<KafkaAnswer> handle(KafkaRequest request) {
        return new ListOffsetsCall(request).run(request.body());
    }

    private Future<KafkaAnswer> run(KafkaReader in) {
        in.int32(); // The replica that asks.
        if (version >= WITH_ISOLATION_AND_THROTTLE) {
            in.int8(); // The isolation level.
        }
        for (int left = in.count(); left > 0; left--) {
            Map<Integer, Listed> partitions = topics.computeIfAbsent(in.string(), name -> new LinkedHashMap<>());
            for (Listed partition : in.array(() -> new Listed(in, version))) {
                if (partitions.put(partition.index, partition) != null) {
                    partition.error = KafkaError.INVALID_REQUEST;
                }
            }
        }
        TopicLookup lookup = client.topics();
        topics.forEach((name, partitions) -> partitions
                .values()
                .forEach(partition -> resolve(lookup.find(name, partition.index, TopicAccess.DESCRIBE), partition)));
        return client.gateway().core.streams().find(searches).map(this::answer);
    }

    private void resolve(TopicLookup.Found found, Listed partition) {
        KafkaTopic topic = found.topic();
        if (topic == null) {
            partition.error = ReadErrors.of(found);
        } else if (partition.wantedMs < EARLIEST) {
            partition.error = KafkaError.UNSUPPORTED_VERSION;
        } else if (partition.error == KafkaError.NONE) {
            QueueAddress address = topic.address(partition.index);
            // The client may go on at the offset that it learns here.
            FetchHistory.of(client).forget(address);
            searched.add(partition);
            searches.add(new StreamReader.Search(
                    address, partition.wantedMs < 0 ? StreamReader.NO_TIME : partition.wantedMs));
        }
    }

    private KafkaAnswer answer(List<StreamReader.Place> places) {
        for (int i = 0; i < places.size(); i++) {
            searched.get(i).found(places.get(i));
        }
        return this::write;
    }

    private void write(KafkaWriter out) {
        if (version >= WITH_ISOLATION_AND_THROTTLE) {
            out.int32(0);
        }
        out.count(topics.size());
        topics.forEach((name, partitions) ->
                out.string(name).array(partitions.values(), partition -> partition.write(out, version)));
    }
}
