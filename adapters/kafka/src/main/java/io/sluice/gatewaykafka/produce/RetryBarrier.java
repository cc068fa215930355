package io.sluice.gatewaykafka.produce;

import io.sluice.gatewaykafka.records.BatchIdentity;
import java.util.concurrent.TimeUnit;

/**
 * Preserves the order of a partition after a batch was refused with a retriable error. The client has sent later
 * batches by then, which would overtake the retry. So they are refused until the retry arrives, or until the client
 * appears to have dropped the batch.
 */
final class RetryBarrier {
    /** Longer than the greatest default backoff of Java and librdkafka. */
    static final long RETRY_NS = TimeUnit.SECONDS.toNanos(3);

    /**
     * A retry that follows a refusal within this time was sent before the client received that refusal, so a gap may
     * follow it.
     */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** After so many early retries the barrier opens anyway, since some clients have no back-off. */
    private static final int MAX_EARLY_RETRIES = 3;

    final BatchRefusal reason;

    private final BatchIdentity awaited;

    /** The number of the awaited batch until its refusal is written, and then 0. */
    private long untoldNumber;

    private long toldNs;
    private long lastRefusalNs;
    private int earlyRetries;

    RetryBarrier(PendingBatch first, BatchRefusal reason) {
        this.awaited = first.identity;
        this.untoldNumber = first.number;
        this.reason = reason;
    }

    /** Whether the client will retry that batch before the awaited one. */
    boolean isBehind(PendingBatch batch) {
        return batch.number < untoldNumber;
    }

    void refusalWritten(PendingBatch batch, long nowNs) {
        lastRefusalNs = nowNs;
        if (batch.number == untoldNumber) {
            untoldNumber = 0;
            toldNs = nowNs;
        }
    }

    /** Whether the barrier ends with this batch. If not, the batch must be refused. */
    boolean opensFor(PendingBatch batch, long nowNs) {
        if (untoldNumber != 0) {
            return false;
        }
        if (!batch.identity.replaces(awaited)) {
            return batch.call.sentNs() - toldNs > RETRY_NS;
        }
        untoldNumber = batch.number;
        return batch.isIdempotent() || nowNs - lastRefusalNs >= QUIET_NS || ++earlyRetries > MAX_EARLY_RETRIES;
    }
}
