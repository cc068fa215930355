package io.sluice.gateway.testkit;

import io.sluice.gateway.link.ChargedInflow;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Peer;

/** A link to a client that may log in, is read, and takes what it is sent. */
public interface OpenLink extends ClientLink, Peer {
    @Override
    default Peer peer() {
        return this;
    }

    @Override
    default Inflow inflow() {
        return new ChargedInflow(memory(), on -> {}, System::nanoTime, 0);
    }

    @Override
    default String remoteHost() {
        return "10.0.0.1";
    }

    @Override
    default boolean login(long tenantId, int weight) {
        return true;
    }

    @Override
    default boolean isRead() {
        return true;
    }

    @Override
    default boolean resumable() {
        return true;
    }

    @Override
    default boolean writable() {
        return true;
    }

    @Override
    default void close() {
        abort();
    }

    @Override
    default void abort() {}
}
