package io.sluice.tenantmanager.identity;

import io.sluice.config.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Provides the TLS sockets for calls to identity providers. They trust Java's default certificate authorities, and
 * those in {@code admin.providerCa}. Safe for any thread.
 */
public final class ProviderTrust {
    private final String file;
    private String pem = "";
    private @Nullable SSLSocketFactory sockets;

    /** @param file empty for Java's authorities alone */
    ProviderTrust(String file) {
        this.file = file;
    }

    /** @throws IOException if the file has no certificates */
    public static void check(String file) throws IOException {
        if (!file.isEmpty()) {
            var unused = new ProviderTrust(file).sockets();
        }
    }

    /** Reads the file each time, so that a renewed authority needs no restart. Blocks. */
    synchronized SSLSocketFactory sockets() throws IOException {
        if (file.isEmpty()) {
            return HttpsURLConnection.getDefaultSSLSocketFactory();
        }
        try {
            String found = TextFiles.read(Path.of(file));
            if (sockets == null || !found.equals(pem)) {
                sockets = trusting(found);
                pem = found;
            }
            return sockets;
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException(
                    "admin.providerCa cannot be used (" + e.getMessage() + "): give a PEM file with certificates", e);
        }
    }

    private static SSLSocketFactory trusting(String pem) throws GeneralSecurityException, IOException {
        List<Certificate> authorities = new ArrayList<>(CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.strip().getBytes(StandardCharsets.UTF_8))));
        if (authorities.isEmpty()) {
            throw new CertificateException("it is empty");
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init((KeyStore) null);
        authorities.addAll(List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()));
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate authority : authorities) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls.getSocketFactory();
    }
}
