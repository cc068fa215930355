package io.sluice.gateway.spi;

/**
 * What waits for the end of an event loop's turn: so that confirms, acks and frames of one turn leave in one piece
 * each.
 *
 * <p><em>Invariants:</em> tasks run in the order in which they were added; what a task adds runs in the same go.
 * <em>Confined to:</em> one event loop.
 */
public interface LoopTurn {
    void atEnd(Runnable task);
}
