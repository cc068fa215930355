package io.sluice.gatewaykafka.fetch;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.link.ClientSettings;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.records.BatchCompressor;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.StreamRead;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * One Fetch. It opens no fetch session, so each request names all its partitions. <em>Confined to:</em> one event loop.
 */
public final class FetchCall {
    /** If partitions have less on average, a copy of their records is cheaper than a write in many pieces. */
    private static final int UNCOPIED_BYTES = 8 << 10;

    /** Older versions do not allow zstd in a response. */
    private static final int MIN_ZSTD_VERSION = 10;

    private final KafkaClient client;
    private final BatchCompressor compressor;
    private final boolean mayCompress;
    private final FetchHistory history;
    /** Each version fills only one of the two. */
    private final Map<String, Map<Integer, FetchedPartition>> byName = new LinkedHashMap<>();

    private final Map<UUID, Map<Integer, FetchedPartition>> byId = new LinkedHashMap<>();
    private final List<FetchedPartition> polled = new ArrayList<>();
    private final List<StreamReader.From> streams = new ArrayList<>();
    private boolean anyRefused;
    private boolean uncommitted;

    private FetchCall(KafkaRequest request, BatchCompressor compressor) {
        this.client = request.client();
        this.compressor = compressor;
        this.mayCompress =
                request.version() >= MIN_ZSTD_VERSION && client.tenant().compresses();
        this.history = FetchHistory.of(client);
    }

    public static Future<KafkaResponse> handle(KafkaRequest request, BatchCompressor compressor) {
        return new FetchCall(request, compressor).run(request.body());
    }

    private Future<KafkaResponse> run(RequestFields in) {
        int maxWaitMs = in.int32("maxWaitMs");
        int minBytes = in.int32("minBytes");
        int maxBytes = in.int32("maxBytes");
        uncommitted = !in.bool("isolationLevel");
        if (in.int32("sessionEpoch") > 0) {
            return Future.succeededFuture(out -> out.put("errorCode", KafkaError.FETCH_SESSION_ID_NOT_FOUND));
        }
        in.list("topics", () -> readTopic(in));
        TopicLookup lookup = client.topics();
        byName.forEach((name, partitions) -> resolve(lookup.find(name, TopicAccess.CONSUME), partitions));
        byId.forEach((id, partitions) -> resolve(history.find(lookup, id), partitions));
        ClientSettings.checkRack(client, polled.isEmpty() ? null : in.nullableString("rackId"));
        int waitMs = minBytes > 1 ? maxWaitMs : history.waitMs(maxWaitMs);
        Peer peer = client.peer();
        StreamReader reader = client.gateway().core.streams();
        reader.whenHeld(reportingHoldsOf(client));
        return reader.poll(
                        streams,
                        Math.min(minBytes, Math.max(1, maxBytes)),
                        maxBytes,
                        anyRefused ? 0 : waitMs,
                        () -> new FetchedRecords(peer, compressor, maxBytes))
                .map(result -> answer(result, maxBytes));
    }

    /** The consumer's application may keep a transaction open while it waits for records. */
    private static LongConsumer reportingHoldsOf(KafkaClient client) {
        return heldMs -> {
            long nowNs = client.services().timers().nowNs();
            // A poll that is still held after that time reports its hold again.
            client.heldBack(nowNs, nowNs + TimeUnit.MILLISECONDS.toNanos(Math.min(heldMs, StreamRead.MAX_WAIT_MS)));
        };
    }

    /** Reads the partitions of one topic. If a partition is named twice, the last entry counts. */
    private Map<Integer, FetchedPartition> readTopic(RequestFields in) {
        Map<Integer, FetchedPartition> partitions = in.has("topic")
                ? byName.computeIfAbsent(in.string("topic"), name -> new LinkedHashMap<>())
                : byId.computeIfAbsent(in.uuid("topicId"), id -> new LinkedHashMap<>());
        in.list("partitions", () -> new FetchedPartition(in)).forEach(each -> partitions.put(each.index, each));
        return partitions;
    }

    private void resolve(TopicLookup.Found found, Map<Integer, FetchedPartition> partitions) {
        KafkaTopic topic = found.topic();
        boolean compressed = mayCompress && topic != null && topic.configs().asksForZstd();
        partitions.values().forEach(partition -> resolve(found, partition, compressed));
    }

    private void resolve(TopicLookup.Found found, FetchedPartition partition, boolean compressed) {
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
                streams.add(new StreamReader.From(
                        address, queueId, partition.offset + 1, partition.maxBytes, uncommitted, compressed));
            }
        }
        anyRefused |= partition.error != KafkaError.NONE;
    }

    private KafkaResponse answer(StreamReader.Polled result, int maxBytes) {
        FetchedRecords records = result.filled() instanceof FetchedRecords filled
                ? filled
                : new FetchedRecords(client.peer(), compressor, maxBytes);
        KafkaResponse response = new Response(records, result.throttleMs());
        try {
            for (int i = 0; i < polled.size(); i++) {
                place(polled.get(i), streams.get(i), result.places().get(i), records);
            }
            for (int i = 0; i < polled.size(); i++) {
                if (polled.get(i).error == KafkaError.NONE) {
                    records.fill(streams.get(i), polled.get(i));
                    history.answered(streams.get(i), polled.get(i));
                }
            }
        } catch (RuntimeException bug) {
            response.dropped();
            throw bug;
        }
        return response;
    }

    private void place(
            FetchedPartition partition, StreamReader.From from, StreamReader.OffsetInfo place, FetchedRecords records) {
        partition.error = ReadErrors.of(place.status());
        if (partition.error == KafkaError.NONE) {
            partition.startOffset = place.firstOffset() - 1;
            partition.endOffset = place.endOffset() - 1;
            partition.stableOffset = place.stableOffset() - 1;
            long end = place.end(from.uncommitted());
            if (place.offset() == end && from.offset() < end) {
                // Only a client that asks for committed records is sure to hide markers from its application.
                partition.skipped = records.skipTo(from, end - 1, !from.uncommitted() || history.isStuck(from));
            }
        }
    }

    private record Insert(int at, ByteBuf records) {}

    private final class Response implements KafkaResponse {
        private final FetchedRecords records;
        private final int throttleMs;
        private final List<Insert> inserts = new ArrayList<>();

        Response(FetchedRecords records, int throttleMs) {
            this.records = records;
            this.throttleMs = throttleMs;
        }

        @Override
        public void write(ResponseWriter out) {
            out.put("throttleTimeMs", throttleMs);
            if (byId.isEmpty()) {
                out.list(
                        "responses",
                        byName.entrySet(),
                        each -> write(out.put("topic", each.getKey()), each.getValue()));
            } else {
                out.list(
                        "responses",
                        byId.entrySet(),
                        each -> write(out.put("topicId", each.getKey()), each.getValue()));
            }
        }

        private void write(ResponseWriter out, Map<Integer, FetchedPartition> partitions) {
            out.list(
                    "partitions",
                    partitions.values(),
                    partition -> partition
                            .write(out)
                            .records(
                                    "records",
                                    partition.records.readableBytes(),
                                    buffer -> add(partition.records, buffer)));
        }

        private void add(ByteBuf batches, ByteBuf buffer) {
            if (records.sizeBytes() < (long) UNCOPIED_BYTES * records.partitionCount()) {
                buffer.writeBytes(batches);
            } else if (batches.isReadable()) {
                inserts.add(new Insert(buffer.writerIndex(), batches));
            }
        }

        @Override
        public int insertInto(FrameOutput output) {
            inserts.forEach(each -> output.insert(each.at, each.records));
            return inserts.stream()
                    .mapToInt(each -> each.records.readableBytes())
                    .sum();
        }

        @Override
        public void written() {
            records.sent();
        }

        @Override
        public void dropped() {
            records.drop();
        }
    }
}
