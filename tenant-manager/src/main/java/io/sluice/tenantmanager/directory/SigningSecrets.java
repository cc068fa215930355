package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.api.ClusterKeys;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts ({@link #seal}) and decrypts ({@link #open}) the secrets of signing keys, which are API keys whose clients
 * sign their requests. Other secrets are stored only as hashes, but verifying a signature needs the secret itself, so
 * the control log stores these encrypted with the cluster's secret.
 *
 * <p>The encrypted form is {@code KEY:BASE64}, where {@code KEY} is the id of the key in the cluster's secret that was
 * used. It can be decrypted only for the same tenant and access key id. Safe for any thread.
 */
public final class SigningSecrets {
    private static final String PURPOSE = "signing key";

    private final ClusterKeys keys;
    private final String current;

    public SigningSecrets(ClusterKeys keys) {
        this.keys = keys;
        this.current = keys.ids().get(0) + ":";
    }

    public ClusterKeys keys() {
        return keys;
    }

    public String seal(long tenantId, String accessKeyId, String secret) {
        byte[] plain = (accessKeyId + ":" + secret).getBytes(StandardCharsets.US_ASCII);
        return current + Base64.getEncoder().encodeToString(keys.seal(PURPOSE, tenantId, plain));
    }

    /**
     * Decrypts a secret. Returns null if the cluster's secret lacks the key, or if it was sealed for another tenant or
     * id.
     */
    public @Nullable String open(long tenantId, String accessKeyId, String sealed) {
        byte[] bytes = Base64.getDecoder().decode(sealed.substring(sealed.indexOf(':') + 1));
        byte[] plain = keys.open(PURPOSE, tenantId, bytes);
        String text = plain == null ? "" : new String(plain, StandardCharsets.US_ASCII);
        return text.startsWith(accessKeyId + ":") ? text.substring(accessKeyId.length() + 1) : null;
    }

    /** Returns whether the cluster's first key encrypted the value, so that it does not depend on the other keys. */
    public boolean isCurrent(String sealed) {
        return sealed.startsWith(current);
    }
}
