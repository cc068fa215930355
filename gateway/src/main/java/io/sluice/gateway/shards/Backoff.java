package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Timers;

/**
 * Delays the retransmission of commands that a shard has refused temporarily, for example during a leader election. The
 * pause starts at 25 ms and doubles with each attempt, up to a second. <em>Confined to:</em> one event loop.
 */
public final class Backoff {
    private static final int FIRST_MS = 25;
    private static final int MAX_MS = 1_000;

    /** The number of attempts that outlast a leader election. Their pauses add up to 4.6 s. */
    private static final int ATTEMPTS_OF_AN_ELECTION = 9;

    private int attempts;
    private boolean scheduled;

    /** Runs the retry after the next pause. */
    void retry(Timers timers, Runnable retry) {
        timers.after(Math.min(MAX_MS, (long) FIRST_MS << Math.min(attempts++, 10)), retry);
    }

    /** Like {@link #retry}, but does nothing if a retry has been scheduled since the last call of {@link #resent}. */
    public void retryOnce(Timers timers, Runnable retry) {
        if (!scheduled) {
            scheduled = true;
            retry(timers, retry);
        }
    }

    /** Records that the commands were retransmitted, so that the next {@link #retryOnce} schedules a retry again. */
    public void resent() {
        scheduled = false;
    }

    /** Returns the number of attempts since the last success. */
    int attempts() {
        return attempts;
    }

    /** Returns whether the attempts since the last success took longer than a shard needs to elect a leader. */
    public boolean outlastedElection() {
        return attempts >= ATTEMPTS_OF_AN_ELECTION;
    }

    /** Resets the pause to its minimum. */
    public void succeeded() {
        attempts = 0;
    }
}
