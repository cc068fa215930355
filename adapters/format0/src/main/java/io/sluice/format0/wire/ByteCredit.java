package io.sluice.format0.wire;

import io.sluice.format0.Format0Messages;
import io.sluice.protocol.frame.PublishCredit;

/**
 * The publish credit of one producer, as a client of format 0 counts it: in bytes alone.
 *
 * <p>The gateway also charges for each message. The client is given only as many bytes as the gateway's credit pays for
 * if they are all empty messages. Each PUBLISH shows what its bytes really cost, and the client gets more.
 *
 * <p><em>Invariants:</em> a client that keeps to its limit keeps to the gateway's; the limit never falls; the client
 * has credit while the gateway has some. <em>Confined to:</em> the connection's event loop.
 */
final class ByteCredit {
    private static final long SMALLEST_COST = cost(Format0Messages.FIXED_BYTES, 1);

    private long limitCost;
    private long sentCost;
    private long sentBytes;
    private long limitBytes;

    /** The gateway allows this cost in all. */
    void granted(long cost) {
        limitCost = Math.max(limitCost, cost);
        raise();
    }

    /** The client published; returns whether its limit rose. */
    boolean sent(int bytes, int count) {
        sentBytes += bytes;
        sentCost += cost(bytes, count);
        return raise();
    }

    long limitCost() {
        return limitCost;
    }

    long limitBytes() {
        return limitBytes;
    }

    private boolean raise() {
        long before = limitBytes;
        long leftCost = limitCost - sentCost;
        if (leftCost > 0) {
            // One byte fits no message, but lets the client send one alone.
            long leftBytes = Math.max(1, leftCost * Format0Messages.FIXED_BYTES / SMALLEST_COST);
            limitBytes = Math.max(limitBytes, sentBytes + leftBytes);
        }
        return limitBytes > before;
    }

    private static long cost(long bytes, int count) {
        return PublishCredit.cost(bytes + (long) count * Format0Messages.GROWTH_BYTES, count);
    }
}
