package io.sluice.gateway.share;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a link, which copies another tenant's stream into a queue, or one of its partitions is
 * <em>stalled</em>. <em>Progress</em> means that the link has advanced, or has found nothing left to copy. It is
 * stalled after 5 s without progress if a failure was reported, and otherwise after 60 s. <em>Confined to:</em> one
 * event loop.
 */
final class StallClock {
    /** A failure that ends sooner, such as a leader election, does not count as a stall. */
    private static final long AFTER_FAILURE_MS = 5_000;

    private static final long AFTER_SILENCE_MS = 60_000;

    private long progressMs;
    private @Nullable String problem;

    StallClock(long nowMs) {
        this.progressMs = nowMs;
    }

    void progressed(long nowMs) {
        progressMs = nowMs;
        problem = null;
    }

    void failed(String reason) {
        problem = reason;
    }

    /** Returns the time since the last progress if the link is stalled, and otherwise 0. */
    long stalledMs(long nowMs) {
        long ms = nowMs - progressMs;
        return ms >= (problem == null ? AFTER_SILENCE_MS : AFTER_FAILURE_MS) ? ms : 0;
    }

    String reason() {
        return problem == null
                ? "the link is throttled by the tenant's rate limits or memory: reduce the tenant's other traffic,"
                        + " or raise its limits"
                : problem;
    }
}
