package io.sluice.mixed.clients;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/** The requests of a transactional producer in one epoch. Each is sent once, on any connection. */
public record KafkaEpoch(String id, long producerId, short epoch) {
    /** Returns null after any error. */
    public static @Nullable KafkaEpoch init(KafkaClient client, String id, int timeoutMs) throws IOException {
        var request = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(timeoutMs);
        var answer = (InitProducerIdResponseData) client.ask(request, 4).data();
        return answer.errorCode() == 0 ? new KafkaEpoch(id, answer.producerId(), answer.producerEpoch()) : null;
    }

    public Errors add(KafkaClient client, String topic, List<Integer> partitions) throws IOException {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(topic)
                        .setPartitions(partitions));
        return errorOf(client.ask(request, 3));
    }

    public ProduceRequestData batch(String topic, int partition, int sequence, String key, String body) {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, epoch, sequence, KafkaClient.record(key, body));
        return KafkaClient.produce(topic, partition, records).setTransactionalId(id);
    }

    public void stageOffset(KafkaClient client, String topic) throws IOException {
        client.ask(
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setGroupId("readers"),
                3);
        var offsets = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                .setName(topic)
                .setPartitions(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()));
        client.ask(
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setGroupId("readers")
                        .setTopics(List.of(offsets)),
                3);
    }

    public Errors end(KafkaClient client, boolean commit) throws IOException {
        return errorOf(client.ask(
                new EndTxnRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setCommitted(commit),
                3));
    }

    private static Errors errorOf(AbstractResponse answer) {
        return Collections.max(answer.errorCounts().keySet());
    }
}
