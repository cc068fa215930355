package io.sluice.config;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.util.HexFormat;

/**
 * Names a certificate by the SHA-256 of its public key, in lower-case hex. A new certificate for the same key has the
 * same fingerprint, so renewing a revoked certificate does not make its key valid again.
 */
public final class KeyFingerprint {
    private KeyFingerprint() {}

    public static String of(Certificate certificate) {
        try {
            byte[] key = certificate.getPublicKey().getEncoded();
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
