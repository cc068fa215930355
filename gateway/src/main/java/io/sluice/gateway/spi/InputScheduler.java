package io.sluice.gateway.spi;

import io.sluice.gateway.memory.ConnectionMemory;

/**
 * Limits the time that one {@link LoopTurn turn} of an event loop spends on the input of one client. The rest of the
 * client's input waits for later turns, so that the event loop serves other clients in between.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public interface InputScheduler {
    /** One client's share of each turn. */
    interface Share {
        /**
         * Returns whether a piece of the client's input may be served now. If so, call {@link #served} afterwards.
         *
         * <p>The first piece in a turn is always admitted, unless the client's tenant is paused. Most clients send no
         * more than that, and to stop reading from them would cost more than to serve them.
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
