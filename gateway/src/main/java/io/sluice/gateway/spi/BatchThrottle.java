package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.PublishDebt;
import org.jspecify.annotations.Nullable;

/**
 * Applies the publish rate limits to one client's batches that cannot be divided, such as Kafka record batches. Such a
 * batch may need more tokens than a rate limit's bucket ever contains.
 *
 * <p>A small batch waits for tokens in rotation with the tenant's other publishers. A large batch is admitted although
 * it exceeds the rate limit. The missing tokens are recorded as the tenant's <em>debt</em>, and are taken from the
 * bucket later. The tenant's next large batch waits until the debt that it found on arrival is gone. <em>Confined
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

    /**
     * Returns the maximum size of a batch under the rate limits of the queue's limit rules. A larger batch would cause
     * a long pause for the next one.
     */
    ClientConnection.BatchLimit ruleStep(QueueAddress queue);

    /** The throttling state that all batches of one client request share. Create one for each request. */
    final class Claim {
        /** How urgent the request has become. The adapter sets this field. */
        public Urgency urgency = Urgency.NONE;

        /**
         * Whether one of the request's batches was admitted beyond the rate limit. Its other batches then do not wait
         * for the debt, unless that exceeds {@link Urgency#maxDebtMs}.
         */
        public boolean borrowed;

        /** The tenant's debt when the request first lacked tokens. The request waits for this debt to be gone. */
        public PublishDebt.@Nullable Mark met;

        /**
         * How much a wait would harm the client. It determines the debt at which a large batch must wait in any case,
         * measured as the time that the rate limit needs to supply the missing tokens.
         */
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
