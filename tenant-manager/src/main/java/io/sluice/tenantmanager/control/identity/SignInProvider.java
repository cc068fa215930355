package io.sluice.tenantmanager.control.identity;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect provider with which people sign in to the console and the admin API. Its {@link Grant}s decide
 * what the members of the provider's user groups may do. Immutable.
 *
 * @param audience an audience of bearer tokens that is accepted in addition to the client id
 * @param revoked each {@code CLAIM=VALUE}; a token with such a claim is refused
 */
public record SignInProvider(
        String issuer,
        String clientId,
        @Nullable String audience,
        String scope,
        String nameClaim,
        String groupsClaim,
        List<Grant> grants,
        SortedSet<String> revoked) {

    public SignInProvider {
        scope = Objects.requireNonNullElse(scope, "openid email");
        nameClaim = Objects.requireNonNullElse(nameClaim, "email");
        groupsClaim = Objects.requireNonNullElse(groupsClaim, "groups");
        grants = List.copyOf(grants);
        revoked = Collections.unmodifiableSortedSet(revoked == null ? new TreeSet<>() : new TreeSet<>(revoked));
    }

    /** Gives the members of a user group either an {@link OperatorRole}, by its label, or permissions in a tenant. */
    public record Grant(
            String group,
            @Nullable String role,
            @Nullable String tenant,
            @Nullable List<String> permissions) {}

    /** Returns the settings with which this provider's JWTs are verified. */
    public TokenIssuer tokens() {
        return new TokenIssuer(issuer, clientId, null, null);
    }

    SignInProvider without(String tenant) {
        return withGrants(
                grants.stream().filter(grant -> !tenant.equals(grant.tenant())).toList());
    }

    /** Returns this provider with only the grants for that tenant, or null if there are none. */
    public @Nullable SignInProvider only(String tenant) {
        List<Grant> own =
                grants.stream().filter(grant -> tenant.equals(grant.tenant())).toList();
        return own.isEmpty() ? null : withGrants(own);
    }

    public SignInProvider withGrants(List<Grant> replaced) {
        return new SignInProvider(issuer, clientId, audience, scope, nameClaim, groupsClaim, replaced, revoked);
    }
}
