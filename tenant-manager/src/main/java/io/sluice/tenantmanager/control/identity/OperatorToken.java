package io.sluice.tenantmanager.control.identity;

import org.jspecify.annotations.Nullable;

/**
 * A named operator with a role and a token. Only the token's SHA-256 is stored. Immutable.
 *
 * @param old the token before the last rotation
 */
public record OperatorToken(
        String name,
        OperatorRole role,
        long createdMs,
        Secret secret,
        @Nullable Secret old) {
    /**
     * @param hash the token's SHA-256 in hex
     * @param endsMs the machine time at which the token becomes invalid
     */
    public record Secret(String hash, long endsMs) {}
}
