package io.sluice.tenantmanager.control.identity;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's credential: a name with permissions, and one secret, or two while it is rotated. The secrets themselves
 * are not kept.
 *
 * @param permissions as given, for example {@code publish:orders/*}
 * @param seed known to nodes only, and the same for all secrets that the key ever has: what clients hold under one of
 *     them they can resume with the next
 * @param old the one before {@code secret}, while it is valid still
 * @param signing set where clients may also sign requests with the secret
 * @param expiry set where the key is revoked by itself
 * @param device true or null: its secrets are short, and it is no part of its tenant's definition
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
     * @param afterMs since the key was made
     * @param reason why it was made, for the tenant and the audit log; may be empty
     */
    public record Expiry(long afterMs, String reason) {}

    /**
     * @param accessKeyId names the key in a signature; no other key of the cluster has it
     * @param group the home group: the one that is meant where a client names a queue alone
     */
    public record Signing(String accessKeyId, String group) {}

    /**
     * @param id never reused
     * @param hash SHA-256 of the secret, in hex
     * @param endsMs machine time from which it is not valid any more; 0: as long as the key
     * @param madeBy name of the tenant's key that was used to make it; empty for the operator
     * @param sealed of a signing key, the secret itself, encrypted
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

    /** Machine time from which it is not valid any more. */
    public long expiresMs() {
        return expiry == null ? Long.MAX_VALUE : createdMs + expiry.afterMs();
    }

    public boolean isOfDevice() {
        return device != null;
    }

    /** Those that are valid. */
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
     * Whether whoever had the other key knows a secret of this one. A key that has the other one's name, but was made
     * later, is not meant.
     */
    public boolean isMadeBy(Key other) {
        return secrets().anyMatch(made -> made.madeBy().equals(other.name) && made.createdMs() >= other.createdMs);
    }

    /** This key, just made, as one whose clients sign. */
    public Key signedBy(Signing with, String sealed) {
        return new Key(name, permissions, createdMs, seed, secret.sealedAs(sealed), old, with, expiry, device);
    }

    /** With the secret of that id, if it is there still, encrypted anew. */
    public Key sealedAs(long id, String sealed) {
        return withSecrets(
                secret.id() == id ? secret.sealedAs(sealed) : secret,
                old != null && old.id() == id ? old.sealedAs(sealed) : old);
    }
}
