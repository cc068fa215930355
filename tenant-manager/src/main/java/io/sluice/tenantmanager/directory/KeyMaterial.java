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
 * Generates the random secrets of API keys, access key ids and account numbers, and hashes secrets for storage.
 *
 * <p>A generated secret has 256 random bits, or 144 for a device key (an API key for one device of a fleet). It cannot
 * be guessed, so a plain SHA-256 is enough, without a salt or a slow hash. A secret that a caller supplies must pass
 * {@link SecretStrength}.
 */
public final class KeyMaterial {
    /** The pattern of an access key id. Its 85 random bits make collisions negligible. */
    static final String ACCESS_KEY_ID = "SLQ[A-Z2-7]{17}";

    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ACCESS_KEY_LETTERS = 17;

    private final SecureRandom random = new SecureRandom();

    /** The kinds of generated secrets. */
    public enum Kind {
        KEY("slk_", 32),
        /** Has 28 characters, because some firmware accepts no more than 30. */
        DEVICE_KEY("slk_", 18),
        OPERATOR_TOKEN("slo_", 32);

        private final String prefix;
        private final int byteCount;

        Kind(String prefix, int byteCount) {
            this.prefix = prefix;
            this.byteCount = byteCount;
        }
    }

    /**
     * @param key the secret, which is shown once
     * @param hash its SHA-256 in hex, which is stored
     */
    public record HashedSecret(String key, String hash) {
        @Override
        public String toString() {
            return "HashedSecret[hidden]";
        }
    }

    /** Generates the secret of an API key. It does not block once the system's random source is seeded. */
    public HashedSecret make() {
        byte[] bytes = new byte[Kind.KEY.byteCount];
        random.nextBytes(bytes);
        return of(Kind.KEY, bytes);
    }

    /** Builds a secret of that kind from the first of these unpredictable bytes. No kind needs more than 32. */
    public static HashedSecret of(Kind kind, byte[] bytes) {
        return of(kind.prefix
                + Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(bytes, kind.byteCount)));
    }

    /** Pairs an existing secret with its hash. */
    public static HashedSecret of(String key) {
        return new HashedSecret(key, HexFormat.of().formatHex(hash(key)));
    }

    /** Generates an access key id. It is public, and has the 20 characters that clients of AWS protocols expect. */
    public String accessKeyId() {
        StringBuilder id = new StringBuilder("SLQ");
        for (int i = 0; i < ACCESS_KEY_LETTERS; i++) {
            id.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return id.toString();
    }

    /** Generates a random account number. */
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
