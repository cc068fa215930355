package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.transaction.StepOutcome.Status;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import java.util.Objects;

/**
 * Asks the home group about a batch that a partition has refused as outside of a transaction. The partition does not
 * know whether its topic was recreated, the transaction has timed out, or its producer is fenced.
 */
final class TransactionRecheck {
    private TransactionRecheck() {}

    static boolean isDue(PendingBatch batch, Refusal refusal) {
        return refusal.code == ErrorCode.ALREADY_EXISTS
                && batch.rechecked == null
                && batch.call.transactionalId != null
                && batch.writer() != null;
    }

    /** Notes the answer in the batch. It notes nothing if the question must be asked again. */
    static Future<?> ask(KafkaClient client, PendingBatch batch, KafkaTopic topic) {
        int index = batch.key.partition();
        TransactionStep step = TransactionStep.recheck(
                Objects.requireNonNull(batch.call.transactionalId),
                Objects.requireNonNull(batch.writer()),
                new TransactionStep.Partition(
                        topic.queue(), index, topic.group(index).groupId()));
        return client.gateway()
                .requests
                .askOnce(session -> session.transact(client.group(), step))
                .onSuccess(outcome -> {
                    boolean passes = outcome.status() == Status.AGAIN || outcome.status() == Status.NO_HEAP;
                    batch.rechecked = passes ? null : outcome.status();
                });
    }

    /** librdkafka takes the usual error for the work of a newer instance, and gives up. */
    static BatchRefusal explain(KafkaClient client, PendingBatch batch, BatchRefusal refusal) {
        if (batch.rechecked != Status.TIMED_OUT || refusal.error() != KafkaError.INVALID_PRODUCER_EPOCH) {
            return refusal;
        }
        String software = Objects.requireNonNullElse(client.software(), "");
        return new BatchRefusal(
                software.equals("librdkafka") || software.startsWith("confluent-kafka-")
                        ? KafkaError.UNKNOWN_PRODUCER_ID
                        : refusal.error(),
                "the transaction has timed out: abort it, and commit sooner or raise transaction.timeout.ms");
    }
}
