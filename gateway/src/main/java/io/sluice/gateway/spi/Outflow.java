package io.sluice.gateway.spi;

import io.vertx.core.Future;

/**
 * Charges a connection for the output that its socket has not taken. A protocol announces each write to it.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface Outflow {
    /** @param task called after {@link #writable()} has answered false and there is room again */
    void whenWritable(Runnable task);

    /** @param task hands writes that the wire holds back to the socket, so that they do not count as unread */
    void flushBy(Runnable task);

    /** Runs the task once the socket has taken all that was announced so far. Only one task may wait. */
    void whenTaken(Runnable task);

    /** Whether the socket has not taken all that was written. */
    boolean isBehind();

    boolean writable();

    /** Of all writes that the socket has taken, without answers. */
    long deliveredBytes();

    /** An answer is to be written. */
    void answer(long bytes);

    /** Messages are to be written. */
    void deliver(long bytes);

    /** Everything since the last call is being written. */
    void wrote(Future<Void> done);

    /** An answer is being written by itself, before what gathers. */
    void wroteAnswer(long bytes, Future<Void> done);
}
