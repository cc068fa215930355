package io.sluice.app.tls;

import io.sluice.app.start.StartRefused;
import io.sluice.config.SluiceConfig.TlsSettings;
import io.sluice.config.TextFiles;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;

/** The content of {@code gateway.tls.cert} and {@code gateway.tls.key} at one moment. */
record GatewayCertificate(Buffer chain, Buffer key) {
    /** @throws StartRefused when a file can't be read */
    static GatewayCertificate read(TlsSettings files) throws StartRefused {
        return new GatewayCertificate(read("gateway.tls.cert", files.cert()), read("gateway.tls.key", files.key()));
    }

    private static Buffer read(String setting, String file) throws StartRefused {
        try {
            return Buffer.buffer(TextFiles.pem(file));
        } catch (UncheckedIOException e) {
            throw refused(setting + " " + file + " can't be read (" + e.getCause() + "): check its path and its mode");
        }
    }

    PemKeyCertOptions pem() {
        return new PemKeyCertOptions().addCertValue(chain).addKeyValue(key);
    }

    /**
     * Returns when the certificate expires.
     *
     * @throws StartRefused when clients could not connect with it
     */
    Instant check(Vertx vertx, Instant now) throws StartRefused {
        X509Certificate certificate = certificateOfKey(vertx);
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        if (now.isAfter(to)) {
            throw refused("gateway.tls.cert has expired, on " + to + ": renew it");
        }
        if (now.isBefore(from)) {
            throw refused("gateway.tls.cert is not valid before " + from + ": check this machine's clock");
        }
        return to;
    }

    SSLContext context(Vertx vertx) throws StartRefused {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(pem().getKeyManagerFactory(vertx).getKeyManagers(), new TrustManager[0], null);
            return tls;
        } catch (Exception e) {
            throw unusable(e);
        }
    }

    private X509Certificate certificateOfKey(Vertx vertx) throws StartRefused {
        try {
            // Parsed as the listeners parse it, so that the same formats are accepted.
            X509KeyManager keys =
                    (X509KeyManager) pem().getKeyManagerFactory(vertx).getKeyManagers()[0];
            for (String algorithm : List.of("RSA", "EC", "EdDSA", "RSASSA-PSS")) {
                String alias = keys.chooseServerAlias(algorithm, null, null);
                if (alias != null) {
                    X509Certificate certificate = keys.getCertificateChain(alias)[0];
                    if (ClusterCertificate.belong(keys.getPrivateKey(alias), certificate.getPublicKey())) {
                        return certificate;
                    }
                }
            }
        } catch (Exception e) {
            throw unusable(e);
        }
        throw refused("gateway.tls.key is not the key of the first certificate in gateway.tls.cert: give its key");
    }

    private static StartRefused unusable(Exception e) {
        return refused("gateway.tls.cert and gateway.tls.key can't be used (" + e.getMessage()
                + "): give a PEM certificate chain and its unencrypted key");
    }

    private static StartRefused refused(String problem) {
        return new StartRefused("TLS for clients: " + problem);
    }

    /** Without the key. */
    @Override
    public String toString() {
        return "GatewayCertificate";
    }
}
