package io.sluice.connect.cdc;

import io.sluice.client.Transaction;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import org.jspecify.annotations.Nullable;

/**
 * Packs messages into transactions, each with the checkpoint behind it. <em>Confined to:</em> the connector's thread.
 */
final class ChangeBatcher {
    private final Tenure tenure;
    private final ConnectorSpec spec;
    private Transaction transaction;
    private String position;
    private int count;
    private long bytes;

    ChangeBatcher(Tenure tenure, ConnectorSpec spec) {
        this.tenure = tenure;
        this.spec = spec;
        this.transaction = tenure.client().transaction();
        this.position = tenure.checkpoint().value();
    }

    /** @param message null if only the position advances */
    void add(@Nullable Message message, String positionAfter) throws InterruptedException {
        if (message != null) {
            int size = MessageWriter.sizeBytes(message);
            if (count == spec.batchSize() || bytes + size > spec.batchBytes()) {
                flush();
            }
            try {
                transaction.publish(spec.queue(), message);
            } catch (IllegalArgumentException e) {
                throw new ConnectorProblem("row " + message.key() + " cannot be published: " + e.getMessage());
            }
            count++;
            bytes += size;
        }
        position = positionAfter;
    }

    /** Returns when all that was added is confirmed. */
    void flush() throws InterruptedException {
        if (count > 0 || !position.equals(tenure.checkpoint().value())) {
            tenure.checkpoint().commit(transaction, position);
            tenure.checkpoint().await();
            tenure.status().copied(count);
            transaction = tenure.client().transaction();
            count = 0;
            bytes = 0;
        }
    }
}
