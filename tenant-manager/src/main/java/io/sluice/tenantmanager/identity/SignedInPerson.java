package io.sluice.tenantmanager.identity;

import io.sluice.tenantmanager.control.identity.OperatorRole;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A person with a valid token of the cluster's OpenID Connect provider, and what that person may do. A <em>grant</em>
 * gives the members of one of the provider's user groups either an operator role, or permissions in one tenant.
 * Immutable.
 *
 * @param grants the grants of the person's user groups
 */
public record SignedInPerson(String name, List<SignInProvider.Grant> grants, SignedClaims signed) {

    /**
     * Checks the token's audience, expiry and revocation, and finds the person's grants.
     *
     * @throws LoginRefused if a check fails, or the person has no grant
     */
    public static SignedInPerson of(SignedClaims signed, SignInProvider provider, long nowMs) throws LoginRefused {
        signed.requireAudience(Stream.concat(Stream.of(provider.clientId()), Stream.ofNullable(provider.audience()))
                .toList());
        signed.requireCurrent(nowMs, provider.revoked());
        Set<String> groups = Set.copyOf(signed.verified(provider.groupsClaim()));
        List<SignInProvider.Grant> grants = provider.grants().stream()
                .filter(grant -> groups.contains(grant.group()))
                .toList();
        String name = signed.name(provider.nameClaim(), "sub");
        if (grants.isEmpty()) {
            signed.requireVerified(provider.groupsClaim());
            throw new LoginRefused(whyNoGrant(signed, provider.groupsClaim(), name));
        }
        return new SignedInPerson(name, grants, signed);
    }

    private static String whyNoGrant(SignedClaims signed, String claim, String name) {
        if (signed.claims().containsKey(claim)) {
            return "no group in the claim " + claim + " of " + name + " has a grant: ask an admin for one";
        }
        return "the token of " + name + " has no claim " + claim
                + (hasTooManyGroups(signed, claim)
                        ? ", since the person is in too many groups: have the"
                                + " provider send only those of this application"
                        : ": have the provider send it, or have an admin check signIn.scope and signIn.groupsClaim");
    }

    /**
     * Returns whether the provider has left out the groups because there are too many. Entra ID does so beyond 200
     * groups.
     */
    static boolean hasTooManyGroups(SignedClaims signed, String claim) {
        return signed.claims().containsKey("_claim_names." + claim)
                || signed.claims().containsKey("has" + claim);
    }

    /** Returns the highest operator role that the person's grants give. */
    public Optional<OperatorRole> role() {
        return grants.stream()
                .flatMap(grant -> Stream.ofNullable(grant.role()))
                .map(OperatorRole::of)
                .max(Comparator.naturalOrder());
    }

    public List<String> tenants() {
        return grants.stream()
                .flatMap(grant -> Stream.ofNullable(grant.tenant()))
                .distinct()
                .toList();
    }

    /** Returns the union of the permissions that the person's grants give in a tenant. */
    public List<String> permissionsIn(String tenant) {
        return grants.stream()
                .filter(grant -> tenant.equals(grant.tenant()))
                .flatMap(grant -> Objects.requireNonNull(grant.permissions()).stream())
                .distinct()
                .toList();
    }
}
