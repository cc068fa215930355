package io.sluice.app.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.sluice.config.KeyFingerprint;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** An authority whose certificates lie as PEM files in a folder. */
public record TestCertificates(Path folder, X509Bundle ca) {
    public static TestCertificates authority(Path folder) throws Exception {
        X509Bundle ca = new CertificateBuilder()
                .ecp256()
                .subject("CN=test CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        return new TestCertificates(Files.createDirectories(folder), ca);
    }

    public ClusterTlsSettings issue(String nodeId) throws Exception {
        return issue(nodeId, Duration.ofDays(-1), Duration.ofDays(90));
    }

    public ClusterTlsSettings issue(String nodeId, Duration from, Duration to) throws Exception {
        X509Bundle node = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + (nodeId.isEmpty() ? "nobody" : nodeId))
                .addSanUriName("urn:sluice:node:" + nodeId)
                .notBefore(Instant.now().plus(from))
                .notAfter(Instant.now().plus(to))
                .buildIssuedBy(ca);
        return new ClusterTlsSettings(
                write(nodeId + ".pem", node.getCertificatePathPEM()),
                write(nodeId + ".key", node.getPrivateKeyPEM()),
                write("ca.pem", ca.getCertificatePEM()));
    }

    public static String fingerprint(ClusterTlsSettings files) throws Exception {
        return KeyFingerprint.of(credentials(files).certificate());
    }

    /** Copies the three files over others. */
    public static void replace(ClusterTlsSettings target, ClusterTlsSettings source) throws IOException {
        Files.copy(Path.of(source.ca()), Path.of(target.ca()), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(Path.of(source.cert()), Path.of(target.cert()), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(Path.of(source.key()), Path.of(target.key()), StandardCopyOption.REPLACE_EXISTING);
    }

    /** For a caller that trusts this authority, and shows that certificate unless it is null. */
    public SSLContext caller(ClusterTlsSettings shown) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        KeyManager[] keys = shown == null ? null : new KeyManager[] {new NodeKeyManager(credentials(shown))};
        context.init(keys, new TrustManager[] {ca.toTrustManager()}, null);
        return context;
    }

    private static NodeCredentials credentials(ClusterTlsSettings files) throws Exception {
        try (InputStream pem = Files.newInputStream(Path.of(files.cert()))) {
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
            String key = Files.readString(Path.of(files.key())).replaceAll("-----.*-----", "");
            var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key));
            return new NodeCredentials(
                    List.of(certificate), KeyFactory.getInstance("EC").generatePrivate(encoded), List.of());
        }
    }

    private String write(String name, String pem) throws IOException {
        return Files.writeString(folder.resolve(name), pem).toString();
    }
}
