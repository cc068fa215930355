package io.sluice.gateway.session;

import io.sluice.gateway.link.ChargedInflow;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Peer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A client that has no socket of its own: those of its HTTP requests are counted by themselves. <em>Confined to:</em>
 * one event loop.
 */
final class HttpPeer implements Peer {
    private final String remoteHost;
    private final ConnectionMemory memory;
    private final Inflow inflow;
    private final LongPredicate admits;
    private final LongSupplier progress;
    private final Supplier<List<X509Certificate>> certificates;

    HttpPeer(
            String remoteHost,
            ConnectionMemory memory,
            LongSupplier nowNs,
            LongPredicate admits,
            Supplier<List<X509Certificate>> certificates,
            LongSupplier progress) {
        this.progress = progress;
        this.certificates = certificates;
        this.admits = admits;
        this.remoteHost = remoteHost;
        this.memory = memory;
        // Nothing can be stopped: what a request may send has a bound of its own.
        this.inflow = new ChargedInflow(memory, on -> {}, nowNs, 0);
    }

    @Override
    public List<X509Certificate> certificates() {
        return certificates.get();
    }

    @Override
    public String remoteHost() {
        return remoteHost;
    }

    @Override
    public boolean login(long tenantId, int weight) {
        return admits.test(tenantId);
    }

    @Override
    public ConnectionMemory memory() {
        return memory;
    }

    @Override
    public Inflow inflow() {
        return inflow;
    }

    @Override
    public long outputProgress() {
        return progress.getAsLong();
    }

    @Override
    public boolean isRead() {
        return true;
    }

    @Override
    public boolean writable() {
        return true;
    }
}
