package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.control.limits.Bounds;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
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
    private static final String PREFIX = "slk_";
    private static final int KEY_BYTES = 32;
    private static final int DEVICE_KEY_BYTES = 18;

    private final SecureRandom random = new SecureRandom();

    /** @param key to be shown once @param hash to be kept */
    public record Made(String key, String hash) {
        @Override
        public String toString() {
            return "Made[hidden]";
        }
    }

    /** A new key. Does not block once the system's random source is seeded. */
    public Made make() {
        return make(PREFIX);
    }

    /** A secret of another kind, which its prefix tells. */
    public Made make(String prefix) {
        return make(prefix, KEY_BYTES);
    }

    /** Of 28 characters: some firmware takes no more than 30. */
    public Made makeForDevice() {
        return make(PREFIX, DEVICE_KEY_BYTES);
    }

    private Made make(String prefix, int randomBytes) {
        byte[] bytes = new byte[randomBytes];
        random.nextBytes(bytes);
        String key = prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        return of(key);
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
