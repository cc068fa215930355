package io.sluice.gateway.link;

import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters.Waiter;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Inflow;
import io.sluice.protocol.frame.Held;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Inflow} of a connection. It charges the connection for its incomplete frame, and stops reading the socket
 * while there is no memory for the rest, or while the tenant exceeds its share.
 *
 * <p>The whole frame is charged as soon as its length is known. So a frame that was begun can always be finished, and
 * large frames are read one after the other.
 *
 * <p>A client that has not logged in is not charged, and may send only little. Otherwise clients without a tenant would
 * share one account, and many of them could use it up, so that no other client could log in.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class ChargedInflow implements Inflow {
    /**
     * How much of a frame may arrive without memory, after its first part. Reading has stopped by then, but when a
     * client closes its socket, the operating system delivers everything that it has sent.
     */
    private static final int MAX_UNCHARGED_BYTES = 64 * 1024;

    /**
     * Reading stops as soon as any bytes are postponed. So much more can only come from a client that has closed its
     * socket.
     */
    private static final int MAX_POSTPONED_BYTES = 256 * 1024;

    /** A tenant gets full reads while it has memory for this many of them. */
    private static final int READS_AHEAD = 16;

    private static final int READ_BYTES = 64 * 1024;
    private static final int SMALL_READ_BYTES = 4 * 1024;

    private final ConnectionMemory memory;
    private final Reading reading;
    private final LongSupplier nowNs;
    private final long slowNs;
    private final Waiter waiter = this::tryAgain;
    private long frameBytes;
    private long arrivedBytes;
    private long chargedBytes;
    private long bufferedBytes;
    /** The part of {@link #bufferedBytes} that delays nothing; see {@link #retain}. */
    private long retainedBytes;

    private long begunNs;
    private long restUntilNs;
    private boolean stopped;
    private boolean awaitsMemory;
    private boolean paused;
    /** Whether all of the frame is charged. */
    private boolean frameReserved;

    /** Starts and stops reading a socket, see {@code Wire#read}. */
    @FunctionalInterface
    public interface Reading {
        void read(boolean on);
    }

    /** @param slowMs the time limit for receiving a frame while other clients wait for memory */
    public ChargedInflow(ConnectionMemory memory, Reading reading, LongSupplier nowNs, int slowMs) {
        this.memory = memory;
        this.reading = reading;
        this.nowNs = nowNs;
        this.slowNs = slowMs * 1_000_000L;
        this.restUntilNs = nowNs.getAsLong();
    }

    @Override
    public boolean onPartialFrame(long partBytes, long wholeBytes) {
        if (!memory.isJoined()) {
            return true;
        }
        arrivedBytes = partBytes;
        if (frameBytes == 0) {
            begunNs = nowNs.getAsLong();
        }
        if (wholeBytes != frameBytes && !charge(partBytes, wholeBytes)) {
            return false;
        }
        boolean slow = memory.received().isScarce() && nowNs.getAsLong() - begunNs >= slowNs;
        return !slow && partBytes - chargedBytes <= MAX_UNCHARGED_BYTES;
    }

    @Override
    public boolean onFramesProcessed(long partBytes, long wholeBytes) {
        if (!memory.isJoined() || wholeBytes == 0 && memory.received().usedBytes() == 0) {
            return true;
        }
        if (wholeBytes > 0) {
            begunNs = nowNs.getAsLong();
        }
        return charge(partBytes, wholeBytes);
    }

    private boolean charge(long partBytes, long wholeBytes) {
        frameBytes = wholeBytes;
        arrivedBytes = partBytes;
        if (tryToCharge(partBytes)) {
            return true;
        }
        awaitsMemory = true;
        stop();
        // An incomplete frame stays until there is memory for its rest. Publishes stay only until they have their
        // outcome.
        return frameBytes > 0
                ? !memory.received().isExceeded()
                : !memory.received().isExhausted();
    }

    private void stop() {
        if (!stopped) {
            stopped = true;
            reading.read(false);
            memory.waiters().add(waiter);
        }
    }

    @Override
    public boolean isFrameReserved() {
        return frameReserved;
    }

    @Override
    public int maxReadBytes() {
        // What is read beyond the end of a frame has no grant either.
        long grantedBytes = frameReserved ? frameBytes - arrivedBytes : 0;
        return grantedBytes >= READ_BYTES || !memory.received().lacksBudgetFor(READS_AHEAD * READ_BYTES)
                ? READ_BYTES
                : (int) Math.max(SMALL_READ_BYTES, grantedBytes);
    }

    @Override
    public void stopReadingFor(int ms) {
        restUntilNs = nowNs.getAsLong() + ms * 1_000_000L;
        stop();
    }

    /**
     * Returns whether the incomplete frame was granted its memory. Without such a frame, returns whether the tenant is
     * within its share.
     */
    private boolean tryToCharge(long partBytes) {
        BufferAccount received = memory.received();
        received.release(chargedBytes);
        chargedBytes = 0;
        frameReserved = false;
        if (frameBytes == 0) {
            received.waitNoMore();
            return !received.isOver();
        }
        frameReserved = received.take(frameBytes);
        chargedBytes = frameReserved ? frameBytes : partBytes;
        if (!frameReserved) {
            received.addUngranted(partBytes);
        }
        return frameReserved;
    }

    private boolean tryAgain() {
        if (restUntilNs - nowNs.getAsLong() > 0) {
            return false;
        }
        awaitsMemory = !frameReserved && !tryToCharge(chargedBytes);
        if (awaitsMemory) {
            return false;
        }
        stopped = false;
        begunNs = nowNs.getAsLong();
        reading.read(true);
        return true;
    }

    @Override
    public boolean postpone(long bytes, long waitingBytes) {
        charge(bytes);
        return !memory.received().isExhausted()
                && (waitingBytes <= MAX_POSTPONED_BYTES || !memory.received().isOver());
    }

    @Override
    public void charge(long bytes) {
        bufferedBytes += bytes;
        memory.received().add(bytes);
    }

    @Override
    public void retain(long bytes) {
        retainedBytes += bytes;
        charge(bytes);
    }

    @Override
    public boolean hasWaitingInput() {
        return bufferedBytes > retainedBytes;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return !memory.received().lacksBudgetFor(bytes)
                && (bufferedBytes <= BatchSender.MAX_BUFFERED_BYTES
                        || !memory.received().lacksHeapFor(bytes));
    }

    @Override
    public void paused(boolean on) {
        paused = on;
    }

    @Override
    public @Nullable Hold readHold() {
        if (awaitsMemory) {
            return Hold.ofTenant(Held.MEMORY);
        }
        return paused || stopped ? null : Hold.ofTenant(Held.FAIRNESS);
    }

    @Override
    public void close() {
        awaitsMemory = false;
        memory.waiters().remove(waiter);
    }
}
