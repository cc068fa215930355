package io.sluice.tenantmanager.api;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts small values with the cluster's secret, which all nodes share. To <em>seal</em> is to encrypt
 * and authenticate with AES-GCM, and to <em>open</em> is the reverse.
 *
 * <p>Each pair of purpose and tenant has its own derived key, so a value that was sealed for one pair cannot be opened
 * for another. The secret consists of one or more keys, which allows rotation: the first key seals, and any key opens.
 * Safe for any thread.
 */
public final class ClusterKeys {
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9+/=_-]{43,200}");
    private static final int MAX_KEYS = 8;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int ID_BYTES = 8;
    /** The maximum number of cached derived keys, which take about 300 bytes each. */
    private static final int MAX_CACHED = 20_000;

    private final List<SecretKeySpec> keys;
    private final SecureRandom random = new SecureRandom();
    private final ThreadLocal<Cipher> ciphers = ThreadLocal.withInitial(ClusterKeys::cipher);
    private final ConcurrentHashMap<Use, List<SecretKeySpec>> derived = new ConcurrentHashMap<>();

    private record Use(String purpose, long tenantId) {}

    private ClusterKeys(List<SecretKeySpec> keys) {
        this.keys = keys;
    }

    /**
     * Parses the text of a secret file, which has one key of at least 43 characters on each line. Blank lines and lines
     * that begin with {@code #} are ignored.
     *
     * @throws IllegalArgumentException if the text is invalid; the message contains no part of a key
     */
    public static ClusterKeys parse(String text) {
        List<String> lines = text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (lines.isEmpty() || lines.size() > MAX_KEYS) {
            throw new IllegalArgumentException("it must have 1 to " + MAX_KEYS + " keys, and has " + lines.size());
        }
        if (!lines.stream().allMatch(line -> FORM.matcher(line).matches())) {
            throw new IllegalArgumentException("each line must be a key of at least 43 letters and digits");
        }
        return new ClusterKeys(lines.stream()
                .map(line -> new SecretKeySpec(line.getBytes(StandardCharsets.US_ASCII), "HmacSHA256"))
                .toList());
    }

    /** Returns an id for each key, in their order. An id reveals nothing about its key. */
    public List<String> ids() {
        return keys.stream()
                .map(key -> Arrays.copyOf(mac(key, "id".getBytes(StandardCharsets.US_ASCII)), ID_BYTES))
                .map(HexFormat.of()::formatHex)
                .toList();
    }

    /** Returns a fingerprint of another secret. Without the first key, it reveals nothing even about a weak secret. */
    public String fingerprint(String secret) {
        return HexFormat.of().formatHex(derive("fingerprint", secret), 0, ID_BYTES);
    }

    /** Returns 32 bytes that are the same for the same arguments, and unpredictable without the first key. */
    public byte[] derive(String purpose, String input) {
        SecretKeySpec first = keys.get(0);
        byte[] own = mac(first, purpose.getBytes(StandardCharsets.US_ASCII));
        return mac(new SecretKeySpec(own, first.getAlgorithm()), input.getBytes(StandardCharsets.UTF_8));
    }

    /** Encrypts and authenticates a value. The result is 28 bytes longer, and differs for each call. */
    public byte[] seal(String purpose, long tenantId, byte[] plain) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] sealed = Arrays.copyOf(nonce, NONCE_BYTES + plain.length + TAG_BYTES);
        try {
            Cipher cipher =
                    start(Cipher.ENCRYPT_MODE, derived(purpose, tenantId).get(0), nonce);
            cipher.doFinal(plain, 0, plain.length, sealed, NONCE_BYTES);
            return sealed;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has AES-GCM", e);
        }
    }

    /** Decrypts a value, or returns null if it was not sealed for this purpose and tenant with a key of this secret. */
    public byte @Nullable [] open(String purpose, long tenantId, byte[] sealed) {
        if (sealed.length < NONCE_BYTES + TAG_BYTES) {
            return null;
        }
        for (SecretKeySpec key : derived(purpose, tenantId)) {
            try {
                return start(Cipher.DECRYPT_MODE, key, sealed)
                        .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
            } catch (AEADBadTagException notOfThisKey) {
                continue;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java runtime has AES-GCM", e);
            }
        }
        return null;
    }

    private Cipher start(int mode, SecretKeySpec key, byte[] beginsWithNonce) throws GeneralSecurityException {
        Cipher cipher = ciphers.get();
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, beginsWithNonce, 0, NONCE_BYTES));
        return cipher;
    }

    private List<SecretKeySpec> derived(String purpose, long tenantId) {
        Use use = new Use(purpose, tenantId);
        List<SecretKeySpec> cached = derived.get(use);
        if (cached != null) {
            return cached;
        }
        byte[] name = purpose.getBytes(StandardCharsets.UTF_8);
        byte[] input = ByteBuffer.allocate(name.length + 1 + Long.BYTES)
                .put(name)
                .put((byte) 0)
                .putLong(tenantId)
                .array();
        List<SecretKeySpec> made = keys.stream()
                .map(key -> new SecretKeySpec(mac(key, input), "AES"))
                .toList();
        if (derived.size() >= MAX_CACHED) {
            derived.clear();
        }
        derived.put(use, made);
        return made;
    }

    private static byte[] mac(SecretKeySpec key, byte[] input) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return mac.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HMAC-SHA256", e);
        }
    }

    private static Cipher cipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has AES-GCM", e);
        }
    }
}
