package io.sluice.gateway.spi;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.memory.ConnectionMemory;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A client as the node's resource limits see it: its address, its TLS certificates, its slot among the node's sessions,
 * and the accounts for the memory that is buffered for it. A client with its own socket has a {@link Wire}, which
 * extends this interface. For other clients, {@link LoopServices#peer} creates a peer.
 *
 * <p>The gateway implements this interface. A protocol returns the peer from {@link ClientLink#peer}, and uses it to
 * <em>charge</em> its buffers, that is, to count them towards the tenant's memory. <em>Confined to:</em> the
 * connection's event loop.
 */
public interface Peer {
    /** Returns the client's address without its port, for the limits per address and for logs. */
    String remoteHost();

    /**
     * Returns the certificate chain that the client presented in the TLS handshake, with its own certificate first. The
     * list is empty if it presented none. The chain is verified at the login.
     */
    default List<X509Certificate> certificates() {
        return List.of();
    }

    /** Returns whether the client connected to a TCP port with TLS. */
    default boolean hasTls() {
        return false;
    }

    /**
     * Counts the client, which is already authenticated, as one session of this tenant. Returns false if the tenant may
     * have no more sessions on this node.
     *
     * @param weight the tenant's weight, which determines its share when the node has few free session slots
     */
    boolean login(long tenantId, int weight);

    /** Returns the accounts of the memory that is buffered for the client. */
    ConnectionMemory memory();

    /** Allocates an empty buffer for output to the client. The caller charges it, and must release or write it. */
    default ByteBuf buffer(int bytes) {
        return Unpooled.buffer(bytes);
    }

    /** Returns the heap that the client's socket uses, or 0 if it has no socket of its own. */
    default int socketBytes() {
        return 0;
    }

    /**
     * Adds output that the client has not read yet, such as an HTTP response, to the account for unsent output in
     * {@link #memory}. A negative number releases bytes.
     */
    default void chargeUnsent(long bytes) {
        memory().unsent().add(bytes);
    }

    /**
     * Returns a number that changes whenever the client's socket accepts a part of a message; 0 if it has no socket.
     */
    default long outputProgress() {
        return 0;
    }

    /** Returns the account in which a {@code Reservation} reserves memory to decompress the client's input. */
    default GrowthCharge inputGrowth() {
        return new GrowthCharge(memory().inputGrowth());
    }

    /**
     * Returns the account in which a {@code Reservation} reserves memory to decompress or encode messages for the
     * client.
     */
    default GrowthCharge outputGrowth() {
        return new GrowthCharge(memory().outputGrowth());
    }

    /** Returns the account for buffered input, which stops reading from the client while memory is short. */
    Inflow inflow();

    /**
     * Returns whether the node is reading the client's input, and false while reading is paused for back-pressure.
     * During a pause, the client's heartbeats cannot arrive.
     */
    boolean isReading();

    /**
     * Returns whether the client keeps up with its output. After {@code false}, {@link ClientConnection#writable()} is
     * called when it has caught up.
     */
    boolean writable();
}
