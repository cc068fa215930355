package io.sluice.tenantmanager.lease;

import java.util.concurrent.TimeUnit;

/**
 * Tracks whether Hazelcast responds to one {@link LeasedBucket}, and computes the back-off between that bucket's
 * retries, from 1 to 8 seconds. If there is still no response when a retry is due, the outage is reported to the other
 * nodes. They then stop using Hazelcast too if it responds to only a minority, because its buckets would not count what
 * the majority grants. Not thread-safe: the bucket guards it.
 */
final class Outage {
    static final long FIRST_RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_RETRY_NS = TimeUnit.SECONDS.toNanos(8);

    private final LeasedTokenSource source;
    private long retryNs = FIRST_RETRY_NS;
    private boolean unanswered;
    private boolean reported;

    Outage(LeasedTokenSource source) {
        this.source = source;
    }

    /** Records that the last call failed or is late. */
    void unanswered() {
        unanswered = true;
    }

    void answered() {
        unanswered = false;
        if (reported) {
            reported = false;
            retryNs = FIRST_RETRY_NS;
            source.answeredAgain();
        }
    }

    /**
     * Resets the back-off. It is called when the bucket stops using Hazelcast, and after a response that is too late to
     * end the outage.
     */
    void begins() {
        retryNs = FIRST_RETRY_NS;
    }

    long retryNs() {
        return retryNs;
    }

    /** Doubles the back-off when a retry is due, and reports the outage if the last call got no response. */
    void retries() {
        if (unanswered && !reported) {
            reported = true;
            source.unanswered();
        }
        retryNs = Math.min(2 * retryNs, LONGEST_RETRY_NS);
    }
}
