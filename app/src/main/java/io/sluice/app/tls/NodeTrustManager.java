package io.sluice.app.tls;

import io.sluice.config.KeyFingerprint;
import io.sluice.log.api.NodeCertificate;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Decides who is a node, for Raft, the event bus and the grid. A node's certificate is of a trusted CA, names a node
 * id, and has a key that is not revoked. Host names are not compared. Safe for any thread.
 */
final class NodeTrustManager extends X509ExtendedTrustManager {
    /** What the JDK passes for the certificate of a server in TLS 1.3. */
    static final String TLS_13_AUTH_TYPE = "UNKNOWN";

    private volatile X509TrustManager authorities;
    private volatile Set<String> revoked;

    NodeTrustManager(X509TrustManager authorities, Set<String> revoked) {
        this.authorities = authorities;
        this.revoked = revoked;
    }

    void trust(X509TrustManager changed) {
        authorities = changed;
    }

    Set<String> revoked() {
        return revoked;
    }

    void revoke(Set<String> fingerprints) {
        revoked = fingerprints;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        refuseRevoked(chain);
        authorities.checkClientTrusted(chain, authType);
        requireNode(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        refuseRevoked(chain);
        authorities.checkServerTrusted(chain, authType);
        requireNode(chain[0]);
    }

    /** A node's certificate may be a CA too, as a self-signed one often is. Its key must not sign a way back in. */
    private void refuseRevoked(X509Certificate[] chain) throws CertificateException {
        Stream<X509Certificate> signers = Arrays.stream(authorities.getAcceptedIssuers())
                .filter(anchor -> isRevoked(anchor) && Arrays.stream(chain).anyMatch(link -> hasSigned(anchor, link)));
        Optional<X509Certificate> found = Stream.concat(Arrays.stream(chain).filter(this::isRevoked), signers)
                .findFirst();
        if (found.isPresent()) {
            throw new CertificateException(
                    "its certificate is revoked (fingerprint " + KeyFingerprint.of(found.get()) + ")");
        }
    }

    /** Only the keys of nodes count. The fingerprint of a CA would cut all nodes off, for good. */
    private boolean isRevoked(X509Certificate certificate) {
        return revoked.contains(KeyFingerprint.of(certificate))
                && !NodeCertificate.nodeId(certificate).isEmpty();
    }

    private static boolean hasSigned(X509Certificate signer, X509Certificate certificate) {
        try {
            certificate.verify(signer.getPublicKey());
            return true;
        } catch (GeneralSecurityException another) {
            return false;
        }
    }

    private static void requireNode(X509Certificate certificate) throws CertificateException {
        if (NodeCertificate.nodeId(certificate).isEmpty()) {
            throw new CertificateException(
                    "its certificate names no node (./sluice ca issue NODE_ID --host HOST creates one that" + " does)");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        preventResumption(engine);
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        preventResumption(engine);
        checkServerTrusted(chain, authType);
    }

    /** A resumed session skips the trust manager, so it would admit a certificate that was revoked meanwhile. */
    private static void preventResumption(SSLEngine engine) {
        SSLSession session = engine.getHandshakeSession();
        if (session != null) {
            session.invalidate();
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw new CertificateException("nodes connect with an SSLEngine only");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType, socket);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
