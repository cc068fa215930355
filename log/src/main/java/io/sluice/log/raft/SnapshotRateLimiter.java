package io.sluice.log.raft;

import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import io.sluice.log.api.LogStateMachine.WriteThrottle;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A token bucket that limits the bytes per second with which snapshots are sent, received or written, or with which a
 * backup is read. A node has one bucket for each of these uses.
 *
 * <p>The leader that sends a snapshot must not wait, because its thread also serves other requests. It is granted fewer
 * bytes than it asked for instead, with a burst of one second's worth. All other users wait, so that their reads and
 * writes stay large at low rates. Their burst is a tenth of a second's worth.
 *
 * <p>Safe for any thread. No thread waits while it has the lock.
 */
final class SnapshotRateLimiter implements SnapshotThrottle, WriteThrottle {
    private static final double NS_PER_SECOND = 1e9;
    private static final int WAITER_BURSTS_PER_SECOND = 10;
    /** The number of bytes that JRaft requests at a time. */
    private static final long CHUNK_BYTES = 128 << 10;

    private final long bytesPerSecond;
    private final LongSupplier clockNs;
    private double allowed;
    private long atNs;

    SnapshotRateLimiter(long bytesPerSecond, LongSupplier clockNs) {
        this.bytesPerSecond = bytesPerSecond;
        this.clockNs = clockNs;
        this.allowed = bytesPerSecond;
        this.atNs = clockNs.getAsLong();
    }

    @Override
    public synchronized long throttledByThroughput(long bytes) {
        refill((double) bytesPerSecond);
        long granted = Math.min(bytes, (long) allowed);
        allowed -= granted;
        return granted;
    }

    private void refill(double burstBytes) {
        long nowNs = clockNs.getAsLong();
        allowed = Math.min(burstBytes, allowed + (nowNs - atNs) / NS_PER_SECOND * bytesPerSecond);
        atNs = nowNs;
    }

    /** Takes tokens for the bytes now, and returns the nanoseconds that the caller must wait before it uses them. */
    synchronized long takeNs(long bytes) {
        refill((double) bytesPerSecond / WAITER_BURSTS_PER_SECOND);
        allowed -= bytes;
        return allowed >= 0 ? 0 : (long) (-allowed / (double) bytesPerSecond * NS_PER_SECOND);
    }

    @Override
    public void await(long bytes) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(takeNs(bytes));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting to write a snapshot");
        }
    }

    /**
     * Returns a throttle for a receiver, which waits and then grants the requested bytes. It grants at most one chunk,
     * because JRaft requests a snapshot's list of files as if it had 2 GB.
     */
    SnapshotThrottle waiting() {
        return asked -> {
            long bytes = Math.min(asked, CHUNK_BYTES);
            try {
                TimeUnit.NANOSECONDS.sleep(takeNs(bytes));
            } catch (InterruptedException e) {
                // The copy is being cancelled, and its thread handles the interrupt.
                Thread.currentThread().interrupt();
            }
            return bytes;
        };
    }
}
