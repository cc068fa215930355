package io.sluice.tenantmanager.control.identity;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's API key: a name with permissions and one secret, or two secrets while it is rotated. Secrets are stored as
 * hashes. A <em>signing key</em>, whose clients sign requests as AWS clients do, also stores its secrets encrypted
 * (<em>sealed</em>), because verifying a signature needs the secret itself.
 *
 * @param permissions as they were given, for example {@code publish:orders/*}
 * @param seed a value that only nodes have, and that no rotation changes. Nodes use it to recognize the key's clients,
 *     so a client can resume with the new secret what it began with the old one
 * @param old the previous secret, while it is still valid
 * @param signing set for a signing key
 * @param expiry set if the key is revoked automatically
 * @param device true for a device key, otherwise null. A device key is created in bulk for one device of a fleet. It
 *     has shorter secrets, and the file that declares its tenant does not list it
 */
public record Key(
        String name,
        List<String> permissions,
        long createdMs,
        String seed,
        Secret secret,
        @Nullable Secret old,
        @Nullable Signing signing,
        @Nullable Expiry expiry,
        @Nullable Boolean device) {
    /**
     * @param afterMs the key's lifetime since its creation
     * @param reason why the key was created, for the tenant and the audit log; may be empty
     */
    public record Expiry(long afterMs, String reason) {}

    /**
     * The additional settings of a signing key.
     *
     * @param accessKeyId names the key in a signature; no other key of the cluster has it
     * @param group the queue group that is meant when the key's clients name a queue without a group
     */
    public record Signing(String accessKeyId, String group) {}

    /**
     * One secret of the key.
     *
     * @param id never reused
     * @param hash SHA-256 of the secret, in hex
     * @param endsMs when the secret becomes invalid, by the timestamps of the control log; 0 if it lasts as long as the
     *     key
     * @param madeBy the name of the API key that created the secret; empty if an operator did
     * @param sealed the encrypted secret of a signing key; otherwise null
     */
    public record Secret(
            long id,
            String hash,
            long createdMs,
            long endsMs,
            String madeBy,
            @Nullable String sealed) {
        public Secret endingAt(long ms) {
            return new Secret(id, hash, createdMs, ms, madeBy, sealed);
        }

        Secret sealedAs(String anew) {
            return new Secret(id, hash, createdMs, endsMs, madeBy, anew);
        }
    }

    /** Returns when the key expires, by the timestamps of the control log, or {@link Long#MAX_VALUE}. */
    public long expiresMs() {
        return expiry == null ? Long.MAX_VALUE : createdMs + expiry.afterMs();
    }

    public boolean isOfDevice() {
        return device != null;
    }

    /** Returns the current secret, and the old one if there is one. */
    public Stream<Secret> secrets() {
        return old == null ? Stream.of(secret) : Stream.of(secret, old);
    }

    public boolean hasSecret(String hash) {
        return secret.hash().equals(hash) || old != null && old.hash().equals(hash);
    }

    public Key withPermissions(List<String> replaced) {
        return new Key(name, List.copyOf(replaced), createdMs, seed, secret, old, signing, expiry, device);
    }

    public Key withSecrets(Secret current, @Nullable Secret before) {
        return new Key(name, permissions, createdMs, seed, current, before, signing, expiry, device);
    }

    /**
     * Returns whether the other key created a secret of this key, so that its user has seen that secret. A later key
     * with the creator's name does not count.
     */
    public boolean isMadeBy(Key other) {
        return secrets().anyMatch(made -> made.madeBy().equals(other.name) && made.createdMs() >= other.createdMs);
    }

    /** Returns this new key as a signing key, with its encrypted secret. */
    public Key signedBy(Signing with, String sealed) {
        return new Key(name, permissions, createdMs, seed, secret.sealedAs(sealed), old, with, expiry, device);
    }

    /** Returns this key with a new encrypted form of the secret with that id, if it still has that secret. */
    public Key sealedAs(long id, String sealed) {
        return withSecrets(
                secret.id() == id ? secret.sealedAs(sealed) : secret,
                old != null && old.id() == id ? old.sealedAs(sealed) : old);
    }
}
