package io.sluice.gateway.link;

import io.vertx.core.MultiMap;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Lets any client certificate through the TLS handshake, which then proves only that the client has its key. The
 * authorities belong to tenants, so the chain is verified at login. Safe for any thread.
 */
public final class ClientCertificates implements X509TrustManager {
    /** Returns the chain that the client presented, or an empty list. */
    static List<X509Certificate> of(@Nullable SSLSession session) {
        try {
            return session == null
                    ? List.of()
                    : Stream.of(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** A browser shows its certificate for the pages of any site, so it counts only for the node's own origin. */
    public static List<X509Certificate> of(@Nullable SSLSession session, MultiMap headers) {
        String origin = headers.get("Origin");
        return origin == null || origin.endsWith("://" + headers.get("Host")) ? of(session) : List.of();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {
        // Verified at login.
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a listener trusts no server");
    }

    /** Returns no issuers, because naming them would reveal the tenants to unauthenticated clients. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
