package io.sluice.gateway.testkit;

import io.sluice.gateway.binary.FrameLink;
import io.sluice.gateway.binary.FrameRequests;
import io.sluice.gateway.link.ChargedInflow;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Peer;
import io.sluice.protocol.frame.Frame;

/** A link to a client that may log in, is read, and takes what it is sent. */
public interface OpenLink extends FrameLink, Peer {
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
    default boolean isReading() {
        return true;
    }

    @Override
    default LinkTraits traits() {
        return LinkTraits.of("other", LinkTraits.Trait.RESUMABLE);
    }

    /** The client sends a frame. */
    default void accept(ClientConnection connection, Frame frame) {
        new FrameRequests(connection, this).accept(frame);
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
