package io.sluice.gateway.spi;

import io.sluice.gateway.memory.ConnectionMemory;

/**
 * Bounds the time that one turn of an event loop spends on a client. The rest of its input waits for later turns.
 *
 * <p><em>Confined to:</em> the event loop.
 */
public interface InputScheduler {
    /** What one client may have served in a turn. */
    interface Share {
        /**
         * Whether something that the client sent may be served now; {@link #served} must follow. The first time in a
         * turn it may, unless its tenant is paused: most clients send no more, and stopping to read from them would
         * cost more than to serve them.
         */
        boolean admits();

        /** For what is served in any case; {@link #served} must follow. */
        void admitAnyway();

        /** Whether the client's part of this turn is not over yet. */
        boolean hasTime();

        /** What was admitted last is done. */
        void served(int frameCount, int bytes);

        /** @param part of the work; it adds itself again if more is left */
        void continueLater(Runnable part);
    }

    /** The part of each turn that is for one client. @param memory tells its tenant */
    Share share(ConnectionMemory memory);
}
