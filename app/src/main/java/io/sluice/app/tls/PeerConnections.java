package io.sluice.app.tls;

import io.sluice.log.api.HandshakeFailure;
import io.sluice.log.api.NodeCertificate;
import io.sluice.vertxaccess.TlsConnection;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changes of certificates to the open connections with other nodes. It checks all of them each time, so it
 * also finds one whose handshake overlapped a change. Safe for any thread.
 */
final class PeerConnections {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);

    private final List<Supplier<List<TlsConnection>>> ports = new CopyOnWriteArrayList<>();

    void add(Supplier<List<TlsConnection>> port) {
        ports.add(port);
    }

    /**
     * Closes all connections of peers that are no longer trusted. It also closes those on which one peer has seen an
     * earlier certificate of this node. The other peers follow in later calls, so that a majority stays connected.
     */
    void sweep(NodeTrustManager trust, X509Certificate own) {
        String renewedFor = "";
        for (Map.Entry<List<Certificate>, List<TlsConnection>> each : byPeer().entrySet()) {
            X509Certificate[] chain = each.getKey().toArray(X509Certificate[]::new);
            String node = NodeCertificate.nodeId(chain[0]);
            String distrust = distrust(trust, chain);
            if (!distrust.isEmpty()) {
                LOG.warn(
                        "closing the connections with node {}: {}. Check that node's cluster.tls.cert, and"
                                + " this node's cluster.tls.ca",
                        node,
                        distrust);
                each.getValue().forEach(connection -> connection.abort().run());
            } else if (renewedFor.isEmpty() && closeOutdated(each.getValue(), own)) {
                renewedFor = node;
                LOG.info("connecting to node {} again, with the new cluster.tls.cert", node);
            }
        }
    }

    private Map<List<Certificate>, List<TlsConnection>> byPeer() {
        Map<List<Certificate>, List<TlsConnection>> found = new HashMap<>();
        for (Supplier<List<TlsConnection>> port : ports) {
            for (TlsConnection connection : port.get()) {
                try {
                    List<Certificate> chain = Arrays.asList(connection.session().getPeerCertificates());
                    found.computeIfAbsent(chain, none -> new ArrayList<>()).add(connection);
                } catch (SSLPeerUnverifiedException none) {
                    connection.abort().run();
                }
            }
        }
        return found;
    }

    /** Empty if only the dates are wrong: a missed renewal or a wrong clock must not close connections. */
    static String distrust(NodeTrustManager trust, X509Certificate[] chain) {
        try {
            trust.checkClientTrusted(chain, NodeTrustManager.TLS_13_AUTH_TYPE);
            return "";
        } catch (CertificateException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                    return "";
                }
            }
            return HandshakeFailure.describe(e);
        }
    }

    private static boolean closeOutdated(List<TlsConnection> connections, X509Certificate own) {
        boolean closed = false;
        for (TlsConnection connection : connections) {
            Certificate[] shown = connection.session().getLocalCertificates();
            if (shown != null && !own.equals(shown[0])) {
                connection.abort().run();
                closed = true;
            }
        }
        return closed;
    }
}
