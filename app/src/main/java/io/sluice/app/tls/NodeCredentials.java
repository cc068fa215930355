package io.sluice.app.tls;

import io.sluice.config.KeyFingerprint;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The content of the three files of {@code cluster.tls} at one moment.
 *
 * @param chain begins with this node's certificate
 * @param authorities the CAs that this node trusts
 */
record NodeCredentials(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    X509Certificate certificate() {
        return chain.get(0);
    }

    Instant expiry() {
        return certificate().getNotAfter().toInstant();
    }

    String fingerprint() {
        return KeyFingerprint.of(certificate());
    }

    /** Accepts the valid certificates of these authorities. */
    X509TrustManager trust() {
        try {
            KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
            anchors.load(null, null);
            for (X509Certificate authority : authorities) {
                anchors.setCertificateEntry("ca" + anchors.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(anchors);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cluster.tls.ca can't be used: " + e.getMessage(), e);
        }
    }

    /** Without the key. */
    @Override
    public String toString() {
        return "NodeCredentials " + fingerprint();
    }
}
