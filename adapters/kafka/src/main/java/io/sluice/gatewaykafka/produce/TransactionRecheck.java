package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.wire.ClientSoftware;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.transaction.StepOutcome.Status;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Asks the home group why partitions have refused batches as outside of a transaction. A partition cannot distinguish
 * whether its topic was recreated, the transaction has timed out, or the producer is fenced.
 *
 * <p><em>Invariants:</em> such a batch is resent only after the response {@code DONE}, since it could otherwise enter
 * its producer's next transaction. A connection has at most one recheck in flight. <em>Confined to:</em> the
 * connection's event loop.
 */
final class TransactionRecheck {
    private static final int RETRY_MS = 500;

    private static final BatchRefusal HUNG_UP = BatchRefusal.retry("its connection was closed");

    private static final BatchRefusal NOT_OPEN = new BatchRefusal(
            KafkaError.INVALID_PRODUCER_EPOCH,
            "the transaction is not open: it has timed out or was aborted, or another producer has its id");

    private final ProducingClient owner;
    private final KafkaClient client;
    private boolean asking;

    TransactionRecheck(ProducingClient owner, KafkaClient client) {
        this.owner = owner;
        this.client = client;
    }

    boolean isDue(PendingBatch batch, Refusal refusal) {
        return refusal.code == ErrorCode.ALREADY_EXISTS
                && client.clusterHas(FormatFeature.TRANSACTION_EXTENSIONS)
                && batch.rechecked != Status.DONE
                && batch.call.transactionalId != null
                && batch.writer() != null;
    }

    /** Returns why a waiting batch must no longer be sent, or null. */
    @Nullable
    BatchRefusal refusalOf(PendingBatch batch) {
        if (client.hasHungUp() && batch.writer() != null && batch.call.wantsAnswer()) {
            // The producer resends the batch or aborts, over another connection.
            return HUNG_UP;
        } else if (batch.rechecked != Status.TIMED_OUT) {
            return batch.rechecked == null || batch.rechecked == Status.DONE ? null : NOT_OPEN;
        }
        // librdkafka treats the usual error as fencing by a newer instance, which is fatal.
        return new BatchRefusal(
                ClientSoftware.LIBRDKAFKA.equals(client.software()) ? KafkaError.UNKNOWN_PRODUCER_ID : NOT_OPEN.error(),
                "the transaction has timed out: abort it, and commit sooner or raise transaction.timeout.ms");
    }

    /** Sends a recheck for the batch, unless one is in flight. The lanes are advanced again after each recheck. */
    void ask(PendingBatch batch, KafkaTopic topic) {
        if (asking) {
            return;
        }
        asking = true;
        int index = batch.key.partition();
        TransactionStep step = TransactionStep.recheck(
                Objects.requireNonNull(batch.call.transactionalId),
                Objects.requireNonNull(batch.writer()),
                new TransactionStep.Partition(
                        topic.queue(), index, topic.group(index).groupId()));
        client.gateway()
                .requests
                .askOnce(session -> session.transact(client.group(), step))
                .onComplete(response -> {
                    Status status =
                            response.failed() ? Status.AGAIN : response.result().status();
                    if (status == Status.AGAIN || status == Status.NO_HEAP) {
                        owner.after(RETRY_MS, this::goOn);
                    } else {
                        note(step, batch.key, status);
                        goOn();
                    }
                });
    }

    /**
     * Stores a recheck's result in the batches to which it applies. {@code DONE} applies to the refused batches of one
     * partition. Any other result means that the transaction must abort, so it applies to all batches of the producer,
     * including those that arrived after the recheck was sent.
     */
    private void note(TransactionStep step, ProduceLane.Key key, Status status) {
        owner.forEachBatch(batch -> {
            boolean concerned = (batch.rechecked == null || batch.rechecked == Status.DONE)
                    && (status != Status.DONE || batch.awaitsRecheck && batch.key.equals(key))
                    && step.writer().equals(batch.writer())
                    && step.name().equals(batch.call.transactionalId);
            if (concerned) {
                batch.rechecked = status;
                batch.awaitsRecheck = false;
            }
        });
    }

    private void goOn() {
        asking = false;
        owner.sendSoon();
    }
}
