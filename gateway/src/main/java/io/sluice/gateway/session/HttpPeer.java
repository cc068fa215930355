package io.sluice.gateway.session;

import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Peer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The peer of a client that has no socket of its own, since it sends HTTP requests. The sockets of those requests are
 * accounted for separately. So this peer always counts as read and as writable, and is never found stalled.
 *
 * <p><em>Confined to:</em> one event loop.
 *
 * @param admits called at the login with the tenant's id. It may count the request's socket for that tenant, and
 *     returns false if the node has no capacity for that socket
 * @param chain supplies the client's certificates, or none
 * @param progress supplies {@link Peer#outputProgress}
 */
record HttpPeer(
        String remoteHost,
        ConnectionMemory memory,
        Inflow inflow,
        LongPredicate admits,
        Supplier<List<X509Certificate>> chain,
        LongSupplier progress)
        implements Peer {
    @Override
    public List<X509Certificate> certificates() {
        return chain.get();
    }

    @Override
    public boolean login(long tenantId, int weight) {
        return admits.test(tenantId);
    }

    @Override
    public long outputProgress() {
        return progress.getAsLong();
    }

    @Override
    public boolean isReading() {
        return true;
    }

    @Override
    public boolean writable() {
        return true;
    }
}
