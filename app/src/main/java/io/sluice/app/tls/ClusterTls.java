package io.sluice.app.tls;

import io.sluice.app.folder.PeerTrustFile;
import io.sluice.app.folder.PeerTrustFile.GridPort;
import io.sluice.app.start.StartRefused;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.sluice.log.api.HandshakeFailure;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.metrics.Meters;
import io.sluice.vertxaccess.TlsConnection;
import io.sluice.vertxaccess.VertxBus;
import io.sluice.vertxaccess.VertxTls;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TCPSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Mutual TLS between nodes. One key manager and one trust manager serve Raft, the event bus and the grid, and both can
 * change while the node runs. Safe for any thread.
 */
public final class ClusterTls {
    /** For a handshake on any of the three ports. */
    public static final int HANDSHAKE_S = 5;

    /** In TLS 1.2, the JDK may issue a ticket even for an invalidated session. A revoked peer could resume with it. */
    private static final String PROTOCOL = "TLSv1.3";

    /** Nodes switch to TLS a moment apart. Hazelcast would drop a member whose calls it refuses meanwhile. */
    private static final long SWITCH_NS = TimeUnit.SECONDS.toNanos(15);

    private final ClusterTlsSettings files;
    private final String nodeId;
    private final NodeKeyManager keys;
    private final NodeTrustManager trust;
    private final SSLContext context;
    private final PeerConnections connections = new PeerConnections();
    private final PeerRefusals busRefusals;
    private final PeerRefusals gridRefusals;
    private volatile GridPort gridPort;
    private volatile long plainUntilNs = System.nanoTime();

    /** @throws StartRefused when the files cannot serve this node */
    public ClusterTls(ClusterTlsSettings files, String nodeId, PeerTrustFile decided, Meters meters)
            throws StartRefused {
        this.files = files;
        this.nodeId = nodeId;
        NodeCredentials credentials = read(decided.revoked());
        this.keys = new NodeKeyManager(credentials);
        this.trust = new NodeTrustManager(credentials.trust(), decided.revoked());
        this.gridPort = decided.grid();
        this.busRefusals = new PeerRefusals(meters, "bus");
        this.gridRefusals = new PeerRefusals(meters, "grid");
        try {
            context = SSLContext.getInstance(PROTOCOL);
            context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
        } catch (GeneralSecurityException e) {
            throw new StartRefused("TLS between nodes: this Java runtime lacks TLS 1.3 (" + e.getMessage()
                    + "): use a runtime that has it");
        }
        CertificateWatch.showExpiry(meters, "cluster", () -> keys.current().expiry());
    }

    private NodeCredentials read(Set<String> revoked) throws StartRefused {
        NodeCredentials found = ClusterCertificate.check(files, nodeId, Instant.now());
        if (revoked.contains(found.fingerprint())) {
            throw new StartRefused("TLS between nodes: cluster.tls.cert is revoked (fingerprint " + found.fingerprint()
                    + "): create a new private key and certificate with `./sluice ca issue " + nodeId
                    + " --host HOST --renew`");
        }
        return found;
    }

    String nodeId() {
        return nodeId;
    }

    NodeCredentials credentials() {
        return keys.current();
    }

    /**
     * Reads the files again, and uses them for new connections. Returns whether they have changed. Blocks.
     *
     * @throws StartRefused when they fail the check; nothing is replaced then
     */
    synchronized boolean reload() throws StartRefused {
        NodeCredentials found = read(trust.revoked());
        if (found.equals(keys.current())) {
            return false;
        }
        X509Certificate[] chain = found.chain().toArray(X509Certificate[]::new);
        X509TrustManager authorities = found.trust();
        try {
            authorities.checkClientTrusted(chain, NodeTrustManager.TLS_13_AUTH_TYPE);
            authorities.checkServerTrusted(chain, NodeTrustManager.TLS_13_AUTH_TYPE);
        } catch (CertificateException e) {
            throw new StartRefused("TLS between nodes: other nodes would refuse cluster.tls.cert (" + e.getMessage()
                    + "): it must serve both a client and a server");
        }
        trust.trust(authorities);
        keys.use(found);
        return true;
    }

    PeerTrustFile decided() {
        return new PeerTrustFile(trust.revoked(), gridPort);
    }

    void follow(PeerTrustFile decided) {
        trust.revoke(decided.revoked());
        if (dialsPlainGrid()) {
            plainUntilNs = System.nanoTime() + SWITCH_NS;
        }
        gridPort = decided.grid();
    }

    /** Closes the connections that the current certificates no longer cover. */
    void sweep() {
        connections.sweep(trust, keys.current().certificate());
    }

    /** @param port lists the open connections of one port, to which later changes of certificates then apply */
    public void watch(Supplier<List<TlsConnection>> port) {
        connections.add(port);
    }

    /** Until {@link #takeOverBus}, the bus trusts only this node's own certificate. */
    public void secure(EventBusOptions bus) {
        NodeCredentials own = keys.current();
        Buffer certificate;
        try {
            certificate = pem("CERTIFICATE", own.certificate().getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("cluster.tls.cert was read, but cannot be encoded", e);
        }
        Buffer key = pem("PRIVATE KEY", own.key().getEncoded());
        secured(bus)
                .setKeyCertOptions(
                        new PemKeyCertOptions().addCertValue(certificate).addKeyValue(key))
                .setTrustOptions(new PemTrustOptions().addCertValue(certificate));
        bus.setClientAuth(ClientAuth.REQUIRED).setTrustAll(false);
    }

    private static Buffer pem(String type, byte[] der) {
        String text = Base64.getMimeEncoder().encodeToString(der);
        return Buffer.buffer("-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n");
    }

    /** Completes when a bus that was started with {@link #secure(EventBusOptions)} accepts the other nodes. */
    public Future<?> takeOverBus(Vertx vertx) {
        watch(() -> VertxTls.busConnections(vertx));
        VertxTls.limitHandshakes(
                VertxBus.server(vertx), caller -> busRefusals.refused(caller, HandshakeFailure.CROWDED));
        return VertxTls.secureBus(vertx, server(), client(), failure -> {
            if (HandshakeFailure.isOne(failure)) {
                busRefusals.refused("a caller", HandshakeFailure.describe(failure));
            }
        });
    }

    public LogNodeOptions secure(LogNodeOptions logs) {
        return logs.withTls(server(), client());
    }

    private NetServerOptions server() {
        return secured(new NetServerOptions()).setClientAuth(ClientAuth.REQUIRED);
    }

    private NetClientOptions client() {
        return secured(new NetClientOptions()).setHostnameVerificationAlgorithm("");
    }

    private <T extends TCPSSLOptions> T secured(T options) {
        options.setSsl(true)
                .setEnabledSecureTransportProtocols(Set.of(PROTOCOL))
                .setKeyCertOptions(KeyCertOptions.wrap(keys))
                .setTrustOptions(TrustOptions.wrap(trust))
                .setSslHandshakeTimeout(HANDSHAKE_S)
                .setSslHandshakeTimeoutUnit(TimeUnit.SECONDS);
        return options;
    }

    /** For one connection of the grid. @param dials whether this node opened it */
    public SSLEngine gridEngine(boolean dials) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(dials);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        return engine;
    }

    /** Whether the grid dials without TLS, for the nodes of an earlier release. */
    public boolean dialsPlainGrid() {
        return gridPort == GridPort.OPEN;
    }

    /** Whether it accepts and keeps connections without TLS. It does so a little longer than it makes them. */
    public boolean allowsPlainGrid() {
        return dialsPlainGrid() || System.nanoTime() - plainUntilNs < 0;
    }

    public PeerRefusals gridRefusals() {
        return gridRefusals;
    }
}
