package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A producer with a transactional id on a {@link KafkaRig}. It writes to partition 0 of {@code t}. */
public final class TransactingClient {
    public KafkaRig.Client link;

    /** Of each request, as far as that has it. */
    public int version = Integer.MAX_VALUE;

    public long producerId;
    public short epoch;
    public int sequence;
    private final String id;

    public TransactingClient(KafkaRig rig) {
        this(rig, "id", 60_000);
    }

    public TransactingClient(KafkaRig rig, String id, int timeoutMs) {
        this.id = id;
        link = rig.logIn();
        init(id, timeoutMs);
    }

    private <T> T ask(ApiMessage request, Class<T> response) {
        return link.ask(request, Math.min(version, KafkaApi.find(request.apiKey()).maxVersion), response);
    }

    public Errors init(String name, int timeoutMs) {
        var response = ask(
                new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(timeoutMs),
                InitProducerIdResponseData.class);
        producerId = response.producerId();
        epoch = response.producerEpoch();
        sequence = 0;
        return Errors.forCode(response.errorCode());
    }

    public List<Errors> add(String... topics) {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        for (String topic : topics) {
            request.v3AndBelowTopics()
                    .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                            .setName(topic)
                            .setPartitions(List.of(0)));
        }
        return ask(request, AddPartitionsToTxnResponseData.class).resultsByTopicV3AndBelow().stream()
                .map(topic -> Errors.forCode(topic.resultsByPartition().find(0).partitionErrorCode()))
                .toList();
    }

    /** Adds the partition, and sends one record with the timestamp 5. */
    public ProduceResponseData.PartitionProduceResponse write() {
        add("t");
        send(1);
        return written();
    }

    /** Sends so many such records, and does not wait for the answer. */
    public void send(int count) {
        link.socket.send(producing(count));
    }

    /** The bytes of such a request, whose answer is expected from now on. */
    public ByteBuf producing(int count) {
        SimpleRecord[] all = new SimpleRecord[count];
        Arrays.fill(all, new SimpleRecord(5, new byte[100]));
        var records = MemoryRecords.withTransactionalRecords(Compression.NONE, producerId, epoch, sequence, all);
        sequence += count;
        var request = new ProduceRequestData()
                .setTransactionalId(id)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return link.encode(request, 11);
    }

    public ProduceResponseData.PartitionProduceResponse written() {
        return link.answer(ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
    }

    public Errors addGroup() {
        return addGroup("g");
    }

    public Errors addGroup(String groupId) {
        return Errors.forCode(ask(
                        new AddOffsetsToTxnRequestData()
                                .setTransactionalId(id)
                                .setProducerId(producerId)
                                .setProducerEpoch(epoch)
                                .setGroupId(groupId),
                        AddOffsetsToTxnResponseData.class)
                .errorCode());
    }

    public TxnOffsetCommitRequestData staging(long offset) {
        var partition = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId("g")
                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(partition))));
    }

    public Errors stage(TxnOffsetCommitRequestData request) {
        return Errors.forCode(ask(request, TxnOffsetCommitResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode());
    }

    public EndTxnRequestData ending(boolean commit) {
        return new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(commit);
    }

    public Errors end(boolean commit) {
        return Errors.forCode(ask(ending(commit), EndTxnResponseData.class).errorCode());
    }
}
