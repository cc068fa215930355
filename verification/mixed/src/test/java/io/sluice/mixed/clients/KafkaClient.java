package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.drivers.KafkaFrames;
import io.sluice.client.Delivery;
import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Kafka's protocol, request by request, with the codec of Kafka's Java client and without its retries. */
public final class KafkaClient implements Client {
    private final Socket socket;
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private String topic = "";
    private long[] offsets = {};
    private int lastId;
    private @Nullable KafkaGroupSeat seat;

    public KafkaClient(Door door) throws IOException {
        socket = new Socket(
                door.address("kafka").getHost(), door.address("kafka").getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        String user = door.login().tenant() + "/" + door.group();
        ask(new ApiVersionsRequestData().setClientSoftwareName("mixed"), 3);
        ask(KafkaFrames.handshake(), 1);
        if (!call(KafkaFrames.authenticate(user, door.login().secret()), 1).done()) {
            socket.close();
            throw new IOException("the login is refused");
        }
    }

    AbstractResponse ask(ApiMessage request, int version) throws IOException {
        RequestHeader header = KafkaFrames.header(request, version, "mixed", ++lastId);
        AbstractResponse answer = KafkaFrames.exchange(socket, header, request);
        if (answer.errorCounts().containsKey(Errors.UNKNOWN_SERVER_ERROR)) {
            throw new Finding(Finding.Rule.NODES, header.apiKey() + " answers UNKNOWN_SERVER_ERROR: " + answer);
        }
        return answer;
    }

    /** It will consume as a member of a group with {@code group.protocol=consumer}. */
    KafkaClient asMember() {
        seat = new KafkaGroupSeat(this);
        return this;
    }

    public Result call(ApiMessage request, int version) throws IOException {
        Set<Errors> errors = ask(request, version).errorCounts().keySet();
        return errors.contains(Errors.REQUEST_TIMED_OUT)
                ? Result.of(Result.Outcome.UNKNOWN)
                : Result.doneIf(Set.of(Errors.NONE).containsAll(errors));
    }

    /** Asks for a topic's metadata, which may make the topic. Returns 0 if there is none. */
    public int partitionCount(String name, boolean create) throws IOException {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(create)
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(name)));
        return ((MetadataResponseData) ask(request, 4).data())
                .topics()
                .find(name)
                .partitions()
                .size();
    }

    @Override
    public boolean publish(Target target, String key, String body) throws IOException {
        int count = partitionCount(target.queue(), false);
        if (count == 0) {
            return false;
        }
        MemoryRecords records = MemoryRecords.withRecords(Compression.gzip().build(), record(key, body));
        return call(produce(target.queue(), partitionOf(key, count), records), 8)
                .done();
    }

    public static int partitionOf(String key, int count) {
        return Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % count;
    }

    static SimpleRecord record(String key, String body) {
        return new SimpleRecord(System.currentTimeMillis(), key.getBytes(UTF_8), body.getBytes(UTF_8));
    }

    static ProduceRequestData produce(String topic, int partition, MemoryRecords records) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(records))));
        return request;
    }

    @Override
    public void subscribe(Target target, String subscription) throws IOException {
        topic = target.queue();
        offsets = new long[partitionCount(topic, false)];
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws IOException {
        IntPredicate owned = seat == null ? any -> true : seat.heartbeat(topic)::contains;
        for (int partition = 0; partition < offsets.length && deliveries.isEmpty(); partition++) {
            if (owned.test(partition)) {
                take(partition);
            }
        }
        return deliveries.poll();
    }

    private void take(int partition) throws IOException {
        var fetched = fetch(topic, partition, offsets[partition], IsolationLevel.READ_COMMITTED);
        offsets[partition] = Math.max(offsets[partition], fetched.logStartOffset());
        for (var batch : FetchResponse.recordsOrFail(fetched).batches()) {
            offsets[partition] = batch.nextOffset();
            if (batch.isControlBatch()) {
                continue;
            }
            for (var record : batch) {
                long next = record.offset() + 1;
                deliveries.add(new Delivery(Utils.utf8(record.value()), "", how -> commit(partition, next)));
            }
        }
    }

    /** The bodies from that offset to the end of the partition, with those of unfinished transactions. */
    public List<String> readUncommitted(String name, int partition, long offset) throws IOException {
        var fetched = fetch(name, partition, offset, IsolationLevel.READ_UNCOMMITTED);
        List<String> bodies = new ArrayList<>();
        long next = offset;
        for (var batch : FetchResponse.recordsOrFail(fetched).batches()) {
            if (!batch.isControlBatch()) {
                batch.forEach(record -> bodies.add(Utils.utf8(record.value())));
            }
            next = batch.nextOffset();
        }
        if (fetched.errorCode() != 0 || next == offset && next < fetched.highWatermark()) {
            throw new IOException("a fetch of " + name + " at " + offset + " gets " + fetched);
        } else if (next < fetched.highWatermark()) {
            bodies.addAll(readUncommitted(name, partition, next));
        }
        return bodies;
    }

    private FetchResponseData.PartitionData fetch(String name, int partition, long offset, IsolationLevel level)
            throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(-1)
                .setIsolationLevel(level.id())
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(name)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1 << 20)))));
        return ((FetchResponse) ask(request, 11))
                .data()
                .responses()
                .get(0)
                .partitions()
                .get(0);
    }

    private void commit(int partition, long offset) throws IOException {
        var committed = new OffsetCommitRequestData.OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset);
        var topics = List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName(topic)
                .setPartitions(List.of(committed)));
        OffsetCommitRequestData request = new OffsetCommitRequestData().setTopics(topics);
        if (seat == null) {
            ask(request.setGroupId("readers"), 7);
        } else {
            seat.commit(request);
        }
    }

    @Override
    public boolean acks() {
        return false;
    }

    @Override
    public void close(boolean abruptly) throws IOException {
        try (socket) {
            if (seat != null && !abruptly) {
                seat.leave();
            }
        }
    }
}
