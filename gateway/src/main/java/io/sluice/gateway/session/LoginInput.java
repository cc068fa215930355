package io.sluice.gateway.session;

import io.sluice.gateway.api.ClientNetwork;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Wire;
import org.jspecify.annotations.Nullable;

/**
 * Counts what a {@link Connection} has received before its login, and reserves the memory of a large first request.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class LoginInput {
    private long bytes;
    private @Nullable ConnectionMemory reserved;

    /** Returns the received bytes, less those that {@link #expectLarge} has granted. */
    long bytes() {
        return bytes;
    }

    void add(int receivedBytes) {
        bytes += receivedBytes;
    }

    /** Charges a large first request to the client's network, and returns whether it may be received. */
    boolean expectLarge(LoopContext loop, Peer peer, int requestBytes) {
        ConnectionMemory memory = loop.openMemory();
        reserved = memory;
        // Ids of tenants are positive.
        memory.join(Long.MIN_VALUE | ClientNetwork.of(peer.remoteHost()), 1);
        boolean granted =
                requestBytes - Wire.MAX_BYTES_BEFORE_LOGIN <= loop.settings().maxFrameBytes()
                        && memory.received().take(requestBytes);
        bytes -= granted ? requestBytes : 0;
        return granted;
    }

    /** Releases the reserved memory, at the login or when the link has closed. */
    void release() {
        if (reserved != null) {
            reserved.close();
            reserved = null;
        }
    }
}
