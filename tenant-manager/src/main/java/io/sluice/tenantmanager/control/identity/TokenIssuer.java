package io.sluice.tenantmanager.control.identity;

import org.jspecify.annotations.Nullable;

/**
 * An issuer whose JWTs are accepted. Without {@code jwksUrl} and {@code jwks}, OpenID Connect discovery finds its keys.
 *
 * @param jwks the public keys themselves, as JSON text
 */
public record TokenIssuer(
        String issuer,
        String audience,
        @Nullable String jwksUrl,
        @Nullable String jwks) {}
