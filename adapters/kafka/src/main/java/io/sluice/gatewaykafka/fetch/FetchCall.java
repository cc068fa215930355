package io.sluice.gatewaykafka.fetch;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.AnswerWriter;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One Fetch. It opens no fetch session, so each request names all its partitions. <em>Confined to:</em> one event loop.
 */
public final class FetchCall {
    private static final int WITH_SESSIONS = 7;
    private static final int WITH_RACKS = 11;

    private final KafkaClient client;
    private final FetchHistory history;
    private final int version;
    private final Map<String, Map<Integer, FetchedPartition>> topics = new LinkedHashMap<>();
    private final List<FetchedPartition> polled = new ArrayList<>();
    private final List<StreamReader.From> streams = new ArrayList<>();
    private boolean anyRefused;

    private FetchCall(KafkaRequest request) {
        this.client = request.client();
        this.history = FetchHistory.of(client);
        this.version = request.version();
    }

    public static Future<KafkaAnswer> handle(KafkaRequest request) {
        return new FetchCall(request).run(request.body());
    }

    private Future<KafkaAnswer> run(KafkaReader in) {
        in.int32(); // The replica that asks.
        int maxWaitMs = in.int32();
        int minBytes = in.int32();
        int maxBytes = in.int32();
        in.int8(); // The isolation level.
        if (version >= WITH_SESSIONS && continuesSession(in)) {
            return Future.succeededFuture(out -> out.int32(0)
                    .error(KafkaError.FETCH_SESSION_ID_NOT_FOUND)
                    .int32(0)
                    .count(0));
        }
        readTopics(in);
        TopicLookup lookup = client.topics();
        topics.forEach((name, partitions) -> {
            TopicLookup.Found found = lookup.find(name, TopicAccess.CONSUME);
            partitions.values().forEach(partition -> resolve(found, partition));
        });
        int waitMs = minBytes > 1 ? maxWaitMs : history.waitMs(maxWaitMs);
        FetchedRecords records = new FetchedRecords(client.peer(), polled, maxBytes);
        return client.gateway()
                .core
                .streams()
                .poll(streams, Math.min(minBytes, Math.max(1, maxBytes)), maxBytes, anyRefused ? 0 : waitMs, records)
                .map(result -> answer(result, records))
                .onFailure(cause -> records.release(false));
    }

    private static boolean continuesSession(KafkaReader in) {
        in.int32(); // The session's id.
        return in.int32() > 0;
    }

    /** Of a partition that is named twice, the last mention counts. */
    private void readTopics(KafkaReader in) {
        for (int topicsLeft = in.count(); topicsLeft > 0; topicsLeft--) {
            Map<Integer, FetchedPartition> partitions =
                    topics.computeIfAbsent(in.string(), name -> new LinkedHashMap<>());
            in.array(() -> new FetchedPartition(in, version))
                    .forEach(partition -> partitions.put(partition.index, partition));
        }
        for (int forgotten = version >= WITH_SESSIONS ? in.count() : 0; forgotten > 0; forgotten--) {
            in.string();
            in.array(in::int32);
        }
        if (version >= WITH_RACKS) {
            in.nullableString(); // The client's rack.
        }
    }

    private void resolve(TopicLookup.Found found, FetchedPartition partition) {
        KafkaTopic topic = found.topic();
        if (topic == null) {
            partition.error = ReadErrors.of(found);
        } else if (partition.index < 0 || partition.index >= topic.partitions()) {
            partition.error = KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
        } else {
            QueueAddress address = topic.address(partition.index);
            long queueId = topic.stream(partition.index).queueId();
            if (history.isStale(address, queueId, partition.offset)) {
                partition.error = KafkaError.OFFSET_OUT_OF_RANGE;
            } else {
                polled.add(partition);
                streams.add(new StreamReader.From(address, queueId, partition.offset + 1, partition.maxBytes));
            }
        }
        anyRefused |= partition.error != KafkaError.NONE;
    }

    private KafkaAnswer answer(StreamReader.Polled result, FetchedRecords records) {
        for (int i = 0; i < polled.size(); i++) {
            FetchedPartition partition = polled.get(i);
            StreamReader.Place place = result.places().get(i);
            partition.error = ReadErrors.of(place.status());
            if (partition.error == KafkaError.NONE) {
                partition.startOffset = place.firstOffset() - 1;
                partition.endOffset = place.endOffset() - 1;
                if (place.offset() == place.endOffset() && partition.offset < partition.endOffset) {
                    records.skipToEnd(partition);
                }
                history.answered(streams.get(i), partition);
            }
        }
        records.end();
        return new KafkaAnswer() {
            @Override
            public void write(AnswerWriter out) {
                FetchCall.this.write(out, result.throttleMs(), records.buffer);
            }

            @Override
            public void written() {
                records.release(true);
            }

            @Override
            public void dropped() {
                records.release(false);
            }
        };
    }

    private void write(KafkaWriter out, int throttleMs, ByteBuf records) {
        out.buffer().ensureWritable(records.readableBytes());
        out.int32(throttleMs);
        if (version >= WITH_SESSIONS) {
            out.error(KafkaError.NONE).int32(0);
        }
        out.count(topics.size());
        topics.forEach((name, partitions) ->
                out.string(name).array(partitions.values(), partition -> partition.write(out, version, records)));
    }
}
