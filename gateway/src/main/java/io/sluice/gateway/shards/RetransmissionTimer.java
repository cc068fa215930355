package io.sluice.gateway.shards;

/**
 * Makes one {@link Requester} retransmit its commands while the shard does not respond. The timeout doubles each time,
 * up to 8 s.
 *
 * <p>Time is measured in <em>sweeps</em>, the calls that {@link RetransmissionQueue} makes every 250 ms. So sending a
 * command or receiving a response only sets a flag, and reads no clock. <em>Confined to:</em> one event loop.
 */
public final class RetransmissionTimer {
    private static final int MAX_SWEEPS = 32;

    private final RetransmissionQueue queue;
    private final Requester requester;
    private int firstSweeps;
    private int limit;
    private int sweepsWithoutResponse;
    private boolean restarts;
    private boolean soon;
    private boolean queued;

    /** A producer, consumer or request that sends commands to a shard and expects responses. */
    public interface Requester {
        /** Returns the route to the queue group that receives the commands. */
        Route route();

        /** Returns whether any command has no response yet. */
        boolean awaitsResponse();

        /** Retransmits the commands that have no response, because the response is overdue. */
        void retransmit();

        /**
         * Called when the queue group has another leader or another shard. Commands to the previous one may be lost.
         */
        void leaderChanged();
    }

    /** @param firstSweeps the number of sweeps without a response before the first retransmission */
    public RetransmissionTimer(RetransmissionQueue queue, Requester requester, int firstSweeps) {
        this.queue = queue;
        this.requester = requester;
        this.firstSweeps = firstSweeps;
        this.limit = firstSweeps;
    }

    Requester requester() {
        return requester;
    }

    /** Starts the timer unless it is running. Call it when sending a command that expects a response. */
    public void requested() {
        if (!queued) {
            queued = true;
            restarts = true;
            queue.add(this);
        }
    }

    /** Restarts the timer, so that the response is overdue after this many sweeps. */
    void restart(int sweeps) {
        firstSweeps = sweeps;
        restarts = true;
        requested();
    }

    /** Records that a response has arrived, which restarts the timer at the next sweep. */
    public void answered() {
        restarts = true;
    }

    /** Shortens the timeout to one sweep when the timer restarts next. */
    void expectSoon() {
        soon = true;
    }

    /** Counts a sweep; returns whether the timer stays in the queue. */
    boolean sweep() {
        if (!requester.awaitsResponse()) {
            queued = false;
            return false;
        }
        if (restarts) {
            restarts = false;
            sweepsWithoutResponse = 0;
            limit = soon ? 1 : firstSweeps;
            soon = false;
        } else if (++sweepsWithoutResponse >= limit) {
            sweepsWithoutResponse = 0;
            limit = Math.min(2 * limit, MAX_SWEEPS);
            requester.retransmit();
        }
        return true;
    }
}
