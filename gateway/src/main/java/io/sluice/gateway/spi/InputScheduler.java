package io.sluice.gateway.spi;

import io.sluice.gateway.memory.ConnectionMemory;

/**
 * Keeps one busy client from monopolizing an event loop. It limits the time that one iteration of the loop, a
 * {@link LoopTurn turn}, spends on the input of one client. The rest of the client's input waits for later turns, so
 * that the event loop serves other clients in between.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public interface InputScheduler {
    /** One client's time slice in each turn. */
    interface Share {
        /**
         * Returns whether a piece of the client's input may be served now. If so, call {@link #served} afterwards.
         *
         * <p>The first piece in a turn is always admitted, unless the client's tenant is paused. Most clients send only
         * one piece in a turn, and pausing their sockets would take more CPU time than serving that piece.
         */
        boolean admits();

        /** Admits work that cannot be postponed. Call {@link #served} afterwards. */
        void admitAnyway();

        /** Returns whether the client has time left in this turn. */
        boolean hasTime();

        /** Records that the work which was admitted last is done, and counts its size for the tenant. */
        void served(int frameCount, int bytes);

        /**
         * Runs a part of the client's remaining work in a later turn.
         *
         * @param part must call this method again if more work is left
         */
        void continueLater(Runnable part);
    }

    /**
     * Creates the share of one client.
     *
     * @param memory identifies the client's tenant
     */
    Share share(ConnectionMemory memory);
}
