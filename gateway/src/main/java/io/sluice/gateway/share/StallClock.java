package io.sluice.gateway.share;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a link or one of its partitions is stalled: it has neither advanced nor been found at the end of its
 * source for a while. <em>Confined to:</em> one event loop.
 */
final class StallClock {
    /** A failure that ends sooner, such as an election, is no stall. */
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

    /** Returns the time since the last progress, or 0 if that is no stall. */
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
