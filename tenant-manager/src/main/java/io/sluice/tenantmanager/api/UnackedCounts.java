package io.sluice.tenantmanager.api;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The counts by which gateways divide one tenant's quota of unacked messages among its consumers. This node's counts
 * are exact, and those of other nodes are added as last reported. Safe for any thread.
 */
public final class UnackedCounts {
    /**
     * The <em>reserve</em> is the quota divided by this number. Consumers below their fair share borrow from it while
     * the quota is used up. Pull receives have a reserve of the same size.
     */
    public static final int RESERVE_DIVISOR = 4;

    private final AtomicLong consumers = new AtomicLong();
    private final AtomicLong borrowed = new AtomicLong();
    private final AtomicLong waiting = new AtomicLong();
    private volatile Values elsewhere = Values.NONE;

    /**
     * @param consumers the consumers that have unacked messages
     * @param borrowed the unacked messages that were sent beyond the quota
     * @param waiting the messages that shards have checked out to consumers, and that gateways have not sent yet
     */
    public record Values(long consumers, long borrowed, long waiting) {
        public static final Values NONE = new Values(0, 0, 0);

        public Values plus(Values other) {
            return new Values(consumers + other.consumers, borrowed + other.borrowed, waiting + other.waiting);
        }
    }

    public void addConsumers(int count) {
        consumers.addAndGet(count);
    }

    public void addBorrowed(long count) {
        borrowed.addAndGet(count);
    }

    public void addWaiting(long count) {
        waiting.addAndGet(count);
    }

    /** Replaces the sum of the other nodes' counts. */
    public void reported(Values ofOtherNodes) {
        elsewhere = ofOtherNodes;
    }

    /** Returns the counts of this node. */
    public Values here() {
        return new Values(consumers.get(), borrowed.get(), waiting.get());
    }

    /** Returns the counts of all nodes. */
    public Values total() {
        return here().plus(elsewhere);
    }
}
