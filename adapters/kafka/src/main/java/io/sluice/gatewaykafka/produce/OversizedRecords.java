package io.sluice.gatewaykafka.produce;

import io.sluice.gatewaykafka.admin.BrokerConfig;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.MessageFormat;
import java.util.BitSet;
import java.util.IntSummaryStatistics;
import java.util.UUID;

/**
 * Reports to the client and the tenant which records exceed the quota {@code messageBytes}, which Kafka does not have.
 */
final class OversizedRecords {
    private OversizedRecords() {}

    /**
     * Adds the oversized records to the gateway's refusal of a decoded batch. Returns a refusal for any other cause
     * unchanged.
     */
    static BatchRefusal explain(KafkaClient client, PendingBatch batch, BatchRefusal refusal) {
        long limitBytes = client.tenant().limits().messageBytes();
        if (refusal.error() != KafkaError.MESSAGE_TOO_LARGE || limitBytes < 0) {
            return refusal;
        }
        IntSummaryStatistics sizes = new IntSummaryStatistics();
        BitSet blamed = batch.guilty(position -> {
            int bytes = MessageFormat.sizeBytes(batch.messages(), position);
            sizes.accept(bytes);
            return bytes > limitBytes;
        });
        if (blamed.isEmpty()) {
            return refusal;
        }
        if (BrokerConfig.SIZE_DETAILS.isEnabled(client.topics())) {
            batch.blamed = blamed;
        }
        String cause = " exceeds the tenant's messageBytes of " + limitBytes
                + " without compression, so its batch was refused: send smaller records, or raise that limit";
        // Most clients drop the text of an error. The event has no size, so that its repeats merge.
        UUID id = batch.key.topicId();
        String topic = id == null ? batch.key.topic() : client.topics().nameOf(id);
        client.report("a record for topic " + (topic == null ? id : topic) + cause);
        return new BatchRefusal(KafkaError.MESSAGE_TOO_LARGE, "a record of " + sizes.getMax() + " bytes" + cause);
    }
}
