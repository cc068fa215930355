package io.sluice.gateway.link;

import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.spi.Outflow;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Outflow} of a connection. It charges the connection for output that its socket has not accepted yet.
 *
 * <p>Above {@link #HIGH_BYTES} the client counts as not writable, until half of that is left. Responses such as
 * confirms and errors are still sent while the tenant is within its share. Beyond its share, a connection that leaves
 * them unread is aborted. <em>Confined to:</em> the connection's event loop.
 */
public final class ChargedOutflow implements Outflow {
    private static final Logger LOG = LoggerFactory.getLogger(ChargedOutflow.class);
    static final int HIGH_BYTES = 256 * 1024;
    /** The size of the responses that a client may leave unread, however much memory its tenant uses. */
    private static final int LITTLE_BYTES = 32 * 1024;
    /** The memory of a waiting write in addition to its bytes. For a heartbeat, that is nearly all. */
    private static final int WRITE_BYTES = 384;

    private final BufferAccount memory;
    private final Runnable abort;
    private Runnable whenWritable = () -> {};
    private Runnable flush = () -> {};
    private long gatheredResponseBytes;
    private long gatheredBytes;
    private long waitingResponseBytes;
    private long waitingBytes;
    private @Nullable Runnable whenTaken;
    private long untilTakenBytes;
    private long deliveredBytes;
    private boolean full;
    private boolean aborted;

    public ChargedOutflow(BufferAccount memory, Runnable abort) {
        this.memory = memory;
        this.abort = abort;
    }

    @Override
    public void whenWritable(Runnable task) {
        whenWritable = task;
    }

    @Override
    public void flushBy(Runnable task) {
        flush = task;
    }

    @Override
    public void whenTaken(Runnable task) {
        untilTakenBytes = waitingBytes + gatheredBytes;
        if (untilTakenBytes == 0) {
            task.run();
        } else {
            whenTaken = task;
        }
    }

    @Override
    public boolean isBehind() {
        return waitingBytes > 0;
    }

    @Override
    public long deliveredBytes() {
        return deliveredBytes;
    }

    @Override
    public boolean writable() {
        full |= waitingBytes + gatheredBytes >= HIGH_BYTES;
        return !full && !aborted;
    }

    @Override
    public void answer(long bytes) {
        gatheredResponseBytes += bytes;
        deliver(bytes);
    }

    @Override
    public void deliver(long bytes) {
        gatheredBytes += bytes;
        memory.add(bytes);
    }

    @Override
    public void wrote(Future<Void> done) {
        long responseBytes = gatheredResponseBytes;
        long bytes = gatheredBytes;
        gatheredResponseBytes = 0;
        gatheredBytes = 0;
        await(responseBytes, bytes, done);
    }

    @Override
    public void wroteResponse(long bytes, Future<Void> done) {
        memory.add(bytes);
        await(bytes, bytes, done);
    }

    private void await(long responseBytes, long bytes, Future<Void> done) {
        boolean isWritten = done.isComplete();
        long overhead = isWritten ? 0 : WRITE_BYTES;
        long responseCost = responseBytes == 0 ? 0 : responseBytes + overhead;
        memory.add(overhead);
        waitingResponseBytes += responseCost;
        waitingBytes += bytes + overhead;
        // A failed write needs nothing here: the socket's close handler follows.
        if (isWritten) {
            taken(bytes - responseBytes, responseCost, bytes);
        } else {
            done.onComplete(result -> taken(bytes - responseBytes, responseCost, bytes + overhead));
        }
        if (leavesTooMuchUnread()) {
            // Output that the wire still buffers is not the client's fault.
            flush.run();
        }
        if (leavesTooMuchUnread()) {
            LOG.info("a client does not read its responses: {} bytes are waiting", waitingResponseBytes);
            aborted = true;
            abort.run();
        }
    }

    private boolean leavesTooMuchUnread() {
        return waitingResponseBytes > LITTLE_BYTES && memory.isOver();
    }

    private void taken(long deliveryBytes, long responseBytes, long bytes) {
        deliveredBytes += deliveryBytes;
        waitingResponseBytes -= responseBytes;
        waitingBytes -= bytes;
        memory.release(bytes);
        Runnable task = whenTaken;
        if (task != null) {
            untilTakenBytes -= bytes;
            if (untilTakenBytes <= 0) {
                whenTaken = null;
                task.run();
            }
        }
        if (full && !aborted && waitingBytes <= HIGH_BYTES / 2) {
            full = false;
            whenWritable.run();
        }
    }
}
