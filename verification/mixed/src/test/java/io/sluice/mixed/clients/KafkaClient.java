package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Kafka's protocol, request by request, with the codec of Kafka's Java client and without its retries. */
public final class KafkaClient implements Client {
    private final Socket socket;
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private String topic = "";
    private long[] offsets = {};
    private int lastId;

    KafkaClient(Door door) throws IOException {
        socket = new Socket(
                door.address("kafka").getHost(), door.address("kafka").getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        String token = "\0" + door.login().tenant() + "/" + door.group() + "\0"
                + door.login().secret();
        ask(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
        if (!call(new SaslAuthenticateRequestData().setAuthBytes(token.getBytes(UTF_8)), 1)
                .done()) {
            socket.close();
            throw new IOException("the login is refused");
        }
    }

    private AbstractResponse ask(ApiMessage request, int version) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "mixed", ++lastId);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
        socket.getOutputStream()
                .write(frame.putInt(bytes.remaining()).put(bytes).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        AbstractResponse answer = AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        if (answer.errorCounts().containsKey(Errors.UNKNOWN_SERVER_ERROR)) {
            throw new Finding(Finding.Rule.NODES, header.apiKey() + " answers UNKNOWN_SERVER_ERROR: " + answer);
        }
        return answer;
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
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), key.getBytes(UTF_8), body.getBytes(UTF_8));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(target.queue())
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % count)
                                .setRecords(MemoryRecords.withRecords(
                                        Compression.gzip().build(), record)))));
        return call(request, 8).done();
    }

    @Override
    public void subscribe(Target target, String subscription) throws IOException {
        topic = target.queue();
        offsets = new long[partitionCount(topic, false)];
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws IOException {
        for (int partition = 0; partition < offsets.length && deliveries.isEmpty(); partition++) {
            fetch(partition);
        }
        return deliveries.poll();
    }

    private void fetch(int partition) throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(offsets[partition])
                                .setPartitionMaxBytes(1 << 20)))));
        for (var answer : ((FetchResponse) ask(request, 11)).data().responses()) {
            var fetched = answer.partitions().get(0);
            offsets[partition] = Math.max(offsets[partition], fetched.logStartOffset());
            for (var record : FetchResponse.recordsOrFail(fetched).records()) {
                long next = record.offset() + 1;
                offsets[partition] = next;
                deliveries.add(new Delivery(Utils.utf8(record.value()), "", how -> commit(partition, next)));
            }
        }
    }

    private void commit(int partition, long offset) throws IOException {
        var committed = new OffsetCommitRequestData.OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset);
        var topics = List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName(topic)
                .setPartitions(List.of(committed)));
        ask(new OffsetCommitRequestData().setGroupId("readers").setTopics(topics), 7);
    }

    @Override
    public boolean acks() {
        return false;
    }

    @Override
    public void close(boolean abruptly) throws IOException {
        socket.close();
    }
}
