package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.PublishDebt;
import org.jspecify.annotations.Nullable;

/**
 * Applies all publish rate limits of one client to batches that cannot be divided.
 *
 * <p>A small batch waits in rotation with the tenant's other publishers. A large batch is stored on credit, which puts
 * the tenant into <em>debt</em>. The tenant's next large batch waits until the rate has paid that debt. <em>Confined
 * to:</em> the connection's event loop.
 */
public interface BatchThrottle {
    /**
     * Returns whether a batch must wait. If so, {@code retry} runs when the batch should be offered again. If not, the
     * caller must append the batch at once.
     */
    boolean throttlesBatch(QueueAddress queue, Claim claim, int count, long bytes, Runnable retry);

    /** Returns the minimum time for which a further request with this queue and claim would wait. */
    long batchWaitMs(QueueAddress queue, Claim claim);

    /** Returns how large a batch may be that keeps the pauses of the queue's limit rules short. */
    ClientConnection.BatchLimit ruleStep(QueueAddress queue);

    /** The throttling state that all batches of one request share. */
    final class Claim {
        /** The adapter sets this field. */
        public Urgency urgency = Urgency.NONE;

        /** Whether one of the request's batches was stored on credit. The others are then admitted too. */
        public boolean borrowed;

        /** The tenant's debt at the time when the request first needed credit. */
        public PublishDebt.@Nullable Mark met;

        /** How much a wait would harm the client. It determines the tenant's maximum debt, in ms of its rate. */
        public enum Urgency {
            NONE(10_000),
            /** The client is about to time out, and a refusal would make it lose records. */
            OVERDUE(60_000),
            /** The node is stopping, and accepts no further requests. */
            LAST(Long.MAX_VALUE);

            public final long maxDebtMs;

            Urgency(long maxDebtMs) {
                this.maxDebtMs = maxDebtMs;
            }
        }
    }
}
