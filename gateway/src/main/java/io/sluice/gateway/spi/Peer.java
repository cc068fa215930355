package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.memory.ConnectionMemory;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A client as the node counts it: its address, its place among the sessions, and its memory.
 *
 * <p>The gateway implements it; a protocol only passes it on. <em>Confined to:</em> the connection's event loop.
 */
public interface Peer {
    /** Address of the client without its port, for limits per address and for logs. */
    String remoteHost();

    /** The chain that the client showed in the TLS handshake, its own first; or none. It is checked at login. */
    default List<X509Certificate> certificates() {
        return List.of();
    }

    /** Whether it came to a TCP port with TLS. */
    default boolean hasTls() {
        return false;
    }

    /** The client logged in; false if the node has no room for another session of its tenant. */
    boolean login(long tenantId, int weight);

    /** What is held for the client. */
    ConnectionMemory memory();

    /** An empty buffer for what the client will be sent. The caller charges it, and must release or write it. */
    default ByteBuf buffer(int bytes) {
        return Unpooled.buffer(bytes);
    }

    /** The heap that its socket takes; 0 if it has none of its own. */
    default int socketBytes() {
        return 0;
    }

    /** Charges HTTP answers that the client has not read yet; less than 0 gives back. */
    default void chargeUnsent(long bytes) {
        memory().unsent().add(bytes);
    }

    /** A number that changes whenever the client's socket takes a part of a message; 0 if it has no socket. */
    default long outputProgress() {
        return 0;
    }

    /** For a {@code Reservation} of what grows out of the client's bytes. */
    default GrowthCharge inputGrowth() {
        return new GrowthCharge(memory().inputGrowth());
    }

    /** For a {@code Reservation} of what grows on its way to the client. */
    default GrowthCharge outputGrowth() {
        return new GrowthCharge(memory().outputGrowth());
    }

    /** Charges what the protocol holds of what the client sent. */
    Inflow inflow();

    /** Whether what the client sends is read. While it is not, the client cannot be heard. */
    boolean isRead();

    /** Whether the client takes what it is sent; {@link ClientConnection#writable()} follows a {@code false}. */
    boolean writable();
}
