package io.sluice.gateway.spi;

import io.sluice.gateway.memory.MemoryAccount;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges a connection for what its client was sent and its socket has not taken.
 *
 * <p>Above {@link #HIGH_BYTES} the client counts as not writable, until half of it is left. Answers (confirms, errors)
 * are sent nevertheless while the tenant is within its share; beyond it a connection that leaves them unread is
 * aborted. <em>Confined to:</em> the connection's event loop.
 */
public final class Outflow {
    private static final Logger LOG = LoggerFactory.getLogger(Outflow.class);
    static final int HIGH_BYTES = 256 * 1024;
    /** Answers that a client may leave unread whatever its tenant holds. */
    private static final int LITTLE_BYTES = 32 * 1024;
    /** What a write that waits costs beside its bytes. For a heartbeat that is nearly all. */
    private static final int WRITE_BYTES = 384;

    private final MemoryAccount memory;
    private final Runnable abort;
    private Runnable whenWritable = () -> {};
    private Runnable flush = () -> {};
    private long gatheredAnswerBytes;
    private long gatheredBytes;
    private long waitingAnswerBytes;
    private long waitingBytes;
    private boolean full;
    private boolean aborted;

    public Outflow(MemoryAccount memory, Runnable abort) {
        this.memory = memory;
        this.abort = abort;
    }

    /** @param task called after {@link #writable()} has answered false and there is room again */
    public void whenWritable(Runnable task) {
        whenWritable = task;
    }

    /** @param task hands writes that the wire holds back to the socket, so that they do not count as unread */
    public void flushBy(Runnable task) {
        flush = task;
    }

    /** Whether the socket has not taken all that was written. */
    public boolean isBehind() {
        return waitingBytes > 0;
    }

    public boolean writable() {
        full |= waitingBytes + gatheredBytes >= HIGH_BYTES;
        return !full && !aborted;
    }

    /** An answer is to be written. */
    public void answer(long bytes) {
        gatheredAnswerBytes += bytes;
        deliver(bytes);
    }

    /** Messages are to be written. */
    public void deliver(long bytes) {
        gatheredBytes += bytes;
        memory.add(bytes);
    }

    /** Everything since the last call is being written. */
    public void wrote(Future<Void> done) {
        long answerBytes = gatheredAnswerBytes;
        long bytes = gatheredBytes;
        gatheredAnswerBytes = 0;
        gatheredBytes = 0;
        await(answerBytes, bytes, done);
    }

    /** An answer is being written by itself, before what gathers. */
    public void wroteAnswer(long bytes, Future<Void> done) {
        memory.add(bytes);
        await(bytes, bytes, done);
    }

    private void await(long answerBytes, long bytes, Future<Void> done) {
        long overhead = done.isComplete() ? 0 : WRITE_BYTES;
        long answerCost = answerBytes == 0 ? 0 : answerBytes + overhead;
        memory.add(overhead);
        waitingAnswerBytes += answerCost;
        waitingBytes += bytes + overhead;
        // A failed write needs nothing here: the socket's close handler follows.
        done.onComplete(result -> taken(answerCost, bytes + overhead));
        if (leavesTooMuchUnread()) {
            // What the wire still holds back is not the client's fault.
            flush.run();
        }
        if (leavesTooMuchUnread()) {
            LOG.info("a client does not read its answers: {} bytes wait", waitingAnswerBytes);
            aborted = true;
            abort.run();
        }
    }

    private boolean leavesTooMuchUnread() {
        return waitingAnswerBytes > LITTLE_BYTES && memory.isOver();
    }

    private void taken(long answerBytes, long bytes) {
        waitingAnswerBytes -= answerBytes;
        waitingBytes -= bytes;
        memory.give(bytes);
        if (full && !aborted && waitingBytes <= HIGH_BYTES / 2) {
            full = false;
            whenWritable.run();
        }
    }
}
