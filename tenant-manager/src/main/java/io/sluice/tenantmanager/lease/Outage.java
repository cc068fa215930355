package io.sluice.tenantmanager.lease;

import java.util.concurrent.TimeUnit;

/**
 * Whether the grid answers one bucket, and when to try again if not. The other nodes are told of it, since a grid that
 * answers only a few nodes must not be trusted by these. Not safe for threads: its bucket guards it.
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

    /** The last call failed or is late. */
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

    /** The bucket was cut off just now, or stays so after a late answer. */
    void begins() {
        retryNs = FIRST_RETRY_NS;
    }

    long retryNs() {
        return retryNs;
    }

    /** The next try is due; the one after it comes later. */
    void retries() {
        if (unanswered && !reported) {
            reported = true;
            source.unanswered();
        }
        retryNs = Math.min(2 * retryNs, LONGEST_RETRY_NS);
    }
}
