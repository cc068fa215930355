package io.sluice.tenantmanager.control.identity;

import org.jspecify.annotations.Nullable;

/**
 * A named operator, who administers the cluster, with a role and a bearer token for the admin API. Only the token's
 * SHA-256 is stored. Immutable.
 *
 * @param old the token before the last rotation, which stays valid until its {@code endsMs}; or null
 */
public record OperatorToken(
        String name,
        OperatorRole role,
        long createdMs,
        Secret secret,
        @Nullable Secret old) {
    /**
     * One token.
     *
     * @param hash the token's SHA-256 in hex
     * @param endsMs when the token becomes invalid, by the timestamps of the control log
     */
    public record Secret(String hash, long endsMs) {}
}
