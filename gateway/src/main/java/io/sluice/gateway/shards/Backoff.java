package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Timers;

/** Retries what a shard refused for now, after pauses that grow up to a bound. <em>Confined to:</em> one event loop. */
public final class Backoff {
    private static final int FIRST_MS = 25;
    private static final int LONGEST_MS = 1_000;

    /** Their pauses add up to 4.6 s. */
    private static final int ATTEMPTS_OF_AN_ELECTION = 9;

    private int attempts;
    private boolean planned;

    /** Runs the retry after the next pause. */
    void retry(Timers timers, Runnable retry) {
        timers.after(Math.min(LONGEST_MS, (long) FIRST_MS << Math.min(attempts++, 10)), retry);
    }

    /** As {@link #retry}, but once for all refusals until {@link #resent}. */
    public void retryOnce(Timers timers, Runnable retry) {
        if (!planned) {
            planned = true;
            retry(timers, retry);
        }
    }

    /** The commands were sent again, for whatever reason. */
    public void resent() {
        planned = false;
    }

    /** Attempts since the last success. */
    int attempts() {
        return attempts;
    }

    /** Whether the attempts since the last success took longer than a shard needs to find a new leader. */
    public boolean outlastedElection() {
        return attempts >= ATTEMPTS_OF_AN_ELECTION;
    }

    public void succeeded() {
        attempts = 0;
    }
}
