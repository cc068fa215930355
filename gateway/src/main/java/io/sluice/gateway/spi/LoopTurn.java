package io.sluice.gateway.spi;

/**
 * Runs tasks at the end of an event loop's current turn. A <em>turn</em> is one iteration of the event loop, in which
 * it processes the input that has arrived. Deferring output to its end batches the turn's confirms, acks and frames.
 *
 * <p><em>Invariants:</em> tasks run in the order in which they were added. A task that is added by another task runs at
 * the end of the same turn. <em>Confined to:</em> one event loop.
 */
public interface LoopTurn {
    void atEnd(Runnable task);
}
