package io.sluice.gateway;

import io.vertx.core.transport.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport that a gateway's Vert.x has to be built with: the best one of this machine, which shows the gateway
 * each client's socket before anything else happens to it.
 *
 * <p>Vert.x reports a connection only after its TLS handshake, and an HTTP connection at its first request. That is too
 * late to count connections that never get there. A connection that is reset closes without an error, see
 * {@link BrokenConnections}.
 */
public final class ClientTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTransport.class);

    private final Transport actual;
    private final ObservedTransport observed;

    private ClientTransport(Transport actual) {
        this.actual = actual;
        this.observed =
                new ObservedTransport(actual.implementation(), actual.name().equals("epoll"));
    }

    public static ClientTransport best() {
        Transport nativeOne = Transport.nativeTransport();
        if (nativeOne != null && nativeOne.available()) {
            return new ClientTransport(nativeOne);
        }
        if (System.getProperty("os.name", "").equals("Linux")) {
            LOG.warn(
                    "epoll is not available ({}), so the node uses Java's NIO and notices dead peers later. If the"
                            + " temporary directory is mounted noexec, name another one in SLUICE_JAVA_OPTS with"
                            + " -Dio.netty.native.workdir=DIR",
                    Transport.EPOLL == null
                            ? "its classes are missing"
                            : String.valueOf(Transport.EPOLL.unavailabilityCause()));
        }
        return new ClientTransport(Transport.NIO);
    }

    @Override
    public String name() {
        return actual.name();
    }

    @Override
    public boolean available() {
        return actual.available();
    }

    @Override
    public Throwable unavailabilityCause() {
        return actual.unavailabilityCause();
    }

    @Override
    public io.vertx.core.spi.transport.Transport implementation() {
        return observed;
    }
}
