package io.sluice.protocols;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The certificate of the shared node, for 127.0.0.1 and localhost. It is its own authority. */
public final class NodeTls {
    private static final X509Bundle OWN = make();
    /** For clients outside the JVM. */
    public static final Path CA_FILE = write(OWN.getCertificatePEM());

    private NodeTls() {}

    /** Trusts the node. @param keys of a client that shows a certificate */
    public static SSLContext context(KeyManager... keys) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust().getTrustManagers(), null);
        return context;
    }

    public static TrustManagerFactory trust() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("node", OWN.getCertificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        return trust;
    }

    static List<String> flags() {
        return List.of("--gateway-tls-cert=" + CA_FILE, "--gateway-tls-key=" + write(OWN.getPrivateKeyPEM()));
    }

    private static X509Bundle make() {
        try {
            return new CertificateBuilder()
                    .ecp256()
                    .subject("CN=localhost")
                    .addSanDnsName("localhost")
                    .addSanIpAddress("127.0.0.1")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new IllegalStateException("no certificate could be made", e);
        }
    }

    /** A file that goes with the JVM. */
    static Path write(String pem) {
        try {
            Path file = Files.createTempFile("sluice-test-", ".pem");
            file.toFile().deleteOnExit();
            return Files.writeString(file, pem);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
