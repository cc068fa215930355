package io.sluice.gateway.spi;

import io.vertx.core.Future;

/**
 * Tracks the output that a connection's socket has not accepted yet, so that a client that does not read cannot fill
 * the node's memory. A protocol reports each write here, and the bytes are <em>charged</em>: they count towards the
 * tenant's memory until the socket accepts them. With too much such output, the connection is not {@link #writable}.
 *
 * <p>Output is either a <em>delivery</em> of messages, or a <em>response</em> such as a confirm or an error.
 * <em>Confined to:</em> the connection's event loop.
 */
public interface Outflow {
    /** Sets the task that runs when the connection becomes writable again, after {@link #writable()} returned false. */
    void whenWritable(Runnable task);

    /** Sets the task that flushes the wire's buffered writes to the socket, so that they do not count as unread. */
    void flushBy(Runnable task);

    /** Runs the task when the socket has accepted all output that was reported so far. Only one task may wait. */
    void whenTaken(Runnable task);

    /** Returns whether the socket has yet to accept some of the written output. */
    boolean isBehind();

    boolean writable();

    /** Returns the total size of the deliveries that the socket has accepted. */
    long deliveredBytes();

    /** Charges a response that the protocol has added to its buffered output. */
    void answer(long bytes);

    /** Charges a delivery that the protocol has added to its buffered output. */
    void deliver(long bytes);

    /** Reports that all output since the last call is being written. It stays charged until {@code done} completes. */
    void wrote(Future<Void> done);

    /** Charges a response that is being written separately, ahead of the buffered output. */
    void wroteResponse(long bytes, Future<Void> done);
}
