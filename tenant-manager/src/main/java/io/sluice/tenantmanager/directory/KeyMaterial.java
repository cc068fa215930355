package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.control.limits.Bounds;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/**
 * Keys: how they are made and what is kept of them. A key has 256 random bits, that of a device 144, so a plain hash
 * is enough: there is nothing to guess. A supplied secret must pass {@link SecretStrength}.
 */
public final class KeyMaterial {
    /** As a pattern: it needs 85 random bits, for no two may be the same. */
    static final String ACCESS_KEY_ID = "SLQ[A-Z2-7]{17}";

    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ACCESS_KEY_LETTERS = 17;

    private final SecureRandom random = new SecureRandom();

    /** The kinds of generated secrets. */
    public enum Kind {
        KEY("slk_", 32),
        /** Of 28 characters: some firmware takes no more than 30. */
        DEVICE_KEY("slk_", 18),
        OPERATOR_TOKEN("slo_", 32);

        private final String prefix;
        private final int byteCount;

        Kind(String prefix, int byteCount) {
            this.prefix = prefix;
            this.byteCount = byteCount;
        }
    }

    /** @param key to be shown once @param hash to be kept */
    public record Made(String key, String hash) {
        @Override
        public String toString() {
            return "Made[hidden]";
        }
    }

    /** A new key. Does not block once the system's random source is seeded. */
    public Made make() {
        byte[] bytes = new byte[Kind.KEY.byteCount];
        random.nextBytes(bytes);
        return of(Kind.KEY, bytes);
    }

    /** Returns the secret of that kind that begins with these unpredictable bytes, of which 32 are enough. */
    public static Made of(Kind kind, byte[] bytes) {
        return of(kind.prefix
                + Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(bytes, kind.byteCount)));
    }

    /** Of a secret that exists already. */
    public static Made of(String key) {
        return new Made(key, HexFormat.of().formatHex(hash(key)));
    }

    /** A new access key id: public, and of 20 characters as clients of AWS protocols expect. */
    public String accessKeyId() {
        StringBuilder id = new StringBuilder("SLQ");
        for (int i = 0; i < ACCESS_KEY_LETTERS; i++) {
            id.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return id.toString();
    }

    /** A new account. */
    public long account() {
        return random.nextLong(Bounds.FIRST_ACCOUNT, Bounds.LAST_ACCOUNT + 1);
    }

    public static byte[] hash(String key) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
