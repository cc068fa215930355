package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.PublishDebt;
import org.jspecify.annotations.Nullable;

/**
 * All publish rates of one client, for batches that cannot be divided. A small batch takes its turn among the tenant's
 * publishers. A large one is stored on credit, and the tenant's next large one waits for that debt.
 * <em>Confined to:</em> the client's event loop.
 */
public interface BatchThrottle {
    /** Whether a batch must wait; then {@code retry} is called in its turn. If not, it must be appended at once. */
    boolean throttlesBatch(QueueAddress queue, Claim claim, int count, long bytes, Runnable retry);

    /** For how long a further request like that one would wait at least. */
    long batchWaitMs(QueueAddress queue, Claim claim);

    /** Returns how large a batch may be that keeps the pauses of the queue's limit rules short. */
    ClientConnection.BatchLimit ruleStep(QueueAddress queue);

    /** How the batches of one request stand with the rates. */
    final class Claim {
        /** Set by the adapter. */
        public Urgency urgency = Urgency.NONE;

        /** Whether one of the batches went on credit. The others then follow it. */
        public boolean borrowed;

        /** The debt that the request met when it first needed credit. */
        public PublishDebt.@Nullable Mark met;

        /** What a wait would cost the client. It chooses the bound of the tenant's debt, in ms of its rate. */
        public enum Urgency {
            NONE(10_000),
            /** The client is about to give up, and would lose records by a refusal. */
            OVERDUE(60_000),
            /** The node stops, and takes no further requests. */
            LAST(Long.MAX_VALUE);

            public final long maxDebtMs;

            Urgency(long maxDebtMs) {
                this.maxDebtMs = maxDebtMs;
            }
        }
    }
}
