package io.sluice.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The size of a file, and its SHA-256 in hexadecimal. */
public record Fingerprint(long bytes, String sha256) {
    public static Fingerprint of(byte[] content) {
        return new Fingerprint(content.length, HexFormat.of().formatHex(digest().digest(content)));
    }

    public static Fingerprint of(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return copy(in, OutputStream.nullOutputStream());
        }
    }

    /** Of all that it copies. */
    static Fingerprint copy(InputStream in, OutputStream out) throws IOException {
        MessageDigest digest = digest();
        long bytes = new DigestInputStream(in, digest).transferTo(out);
        return new Fingerprint(bytes, HexFormat.of().formatHex(digest.digest()));
    }

    /** What is wrong with a file that should have this one, or null. */
    @Nullable
    String mismatch(Fingerprint found) {
        if (found.bytes != bytes) {
            return "has " + found.bytes + " bytes instead of " + bytes;
        }
        return found.equals(this) ? null : "does not match its checksum";
    }

    /** Reads a fresh copy back. */
    public void check(Path copy) throws IOException {
        String mismatch = mismatch(of(copy));
        if (mismatch != null) {
            throw new IOException("the copy " + mismatch);
        }
    }

    private static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
