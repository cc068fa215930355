package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Verifies signed requests: those of AWS Signature Version 4, and the plain HMACs of RocketMQ's clients. Such a request
 * names an API key by its <em>access key id</em>, and is signed with the key's secret. The class caches the keys that
 * Version 4 derives from the secret, day, region and service.
 *
 * <p>Each {@code check} tries two secrets, because a key has two during its rotation. A random dummy replaces a missing
 * one, also for an unknown access key id. So the duration does not reveal which ids exist. Safe for any thread.
 */
final class Signatures {
    private static final Pattern ACCESS_KEY_ID = Pattern.compile(KeyMaterial.ACCESS_KEY_ID);
    private static final Pattern SCOPE = Pattern.compile("\\d{8}/[A-Za-z0-9_-]{1,64}/[a-z0-9-]{1,32}/aws4_request");
    private static final String HMAC = "HmacSHA256";
    private static final String HMAC_SHA1 = "HmacSHA1";
    /** The maximum number of cached derived keys, which take about 400 bytes each. */
    private static final int MAX_CACHED = 10_000;

    private static final int SECRETS_PER_KEY = 2;

    private final Secret dummySecret;
    private final ConcurrentHashMap<Use, SecretKeySpec> derived = new ConcurrentHashMap<>();

    /** A decrypted secret, with the login that it grants; null for the dummy. */
    record Secret(String text, AuthResult.@Nullable Granted granted) {
        @Override
        public String toString() {
            return "Secret[" + granted + "]";
        }
    }

    private record Use(String accessKeyId, long secretId, String scope) {}

    Signatures() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        dummySecret = new Secret(new String(random, StandardCharsets.ISO_8859_1), null);
    }

    /**
     * Returns the login of the secret that made the signature, or null.
     *
     * @param secrets the secrets of the access key id; none if the id is unknown
     */
    AuthResult.@Nullable Granted check(Credential.Signature shown, List<Secret> secrets) {
        if (!ACCESS_KEY_ID.matcher(shown.accessKeyId()).matches()
                || !SCOPE.matcher(shown.scope()).matches()) {
            return null;
        }
        AuthResult.Granted found = null;
        for (int i = 0; i < SECRETS_PER_KEY; i++) {
            Secret secret = i < secrets.size() ? secrets.get(i) : dummySecret;
            byte[] right = mac(signingKey(shown, secret, i), shown.stringToSign());
            if (MessageDigest.isEqual(right, shown.signature())) {
                found = secret.granted();
            }
        }
        return found;
    }

    /** Like the check of a Version 4 signature, for an HMAC whose key is the secret itself. */
    AuthResult.@Nullable Granted check(Credential.Hmac shown, List<Secret> secrets) {
        AuthResult.Granted found = null;
        for (int i = 0; i < SECRETS_PER_KEY; i++) {
            Secret secret = i < secrets.size() ? secrets.get(i) : dummySecret;
            if (isSignedBy(shown, secret)) {
                found = secret.granted();
            }
        }
        return found;
    }

    static boolean isSignedBy(Credential.Hmac shown, Secret secret) {
        try {
            Mac mac = Mac.getInstance(HMAC_SHA1);
            mac.init(new SecretKeySpec(secret.text().getBytes(StandardCharsets.UTF_8), HMAC_SHA1));
            mac.update(shown.head());
            return MessageDigest.isEqual(mac.doFinal(shown.body()), shown.signature());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HMAC-SHA1", e);
        }
    }

    private SecretKeySpec signingKey(Credential.Signature shown, Secret secret, int position) {
        AuthResult.Granted granted = secret.granted();
        long secretId = granted == null ? position : granted.secretId();
        Use use = new Use(shown.accessKeyId(), secretId, shown.scope());
        SecretKeySpec cached = derived.get(use);
        if (cached != null) {
            return cached;
        }
        SecretKeySpec key = new SecretKeySpec(("AWS4" + secret.text()).getBytes(StandardCharsets.UTF_8), HMAC);
        for (String part : shown.scope().split("/")) {
            key = new SecretKeySpec(mac(key, part), HMAC);
        }
        if (derived.size() >= MAX_CACHED) {
            derived.clear();
        }
        derived.put(use, key);
        return key;
    }

    private static byte[] mac(SecretKeySpec key, String text) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HMAC-SHA256", e);
        }
    }
}
