package io.sluice.cli.access;

import io.sluice.cli.terminal.CliException;
import io.sluice.config.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** TLS that trusts the certificates in a PEM file and no others. */
public final class TrustedPem {
    private TrustedPem() {}

    static SSLContext context(Path pem) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate certificate : read("--tls-trust", pem)) {
                trusted.setCertificateEntry("trusted-" + trusted.size(), certificate);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new CliException("--tls-trust: " + pem + " cannot be used: " + e.getMessage());
        }
    }

    /** The certificates in the file, one at least. @param option named the file, and begins each error */
    public static Collection<? extends Certificate> read(String option, Path pem) {
        Collection<? extends Certificate> found;
        try (InputStream in = new ByteArrayInputStream(pemOrDer(pem))) {
            found = CertificateFactory.getInstance("X.509").generateCertificates(in);
        } catch (NoSuchFileException e) {
            throw new CliException(option + ": there is no file " + pem);
        } catch (IOException | GeneralSecurityException e) {
            throw new CliException(option + ": " + pem + " contains no certificate that can be read");
        }
        if (found.isEmpty()) {
            throw new CliException(option + ": " + pem + " contains no certificate");
        }
        return found;
    }

    private static byte[] pemOrDer(Path file) throws IOException {
        try {
            return TextFiles.read(file).getBytes(StandardCharsets.UTF_8);
        } catch (IOException noText) {
            return TextFiles.bytes(file);
        }
    }
}
