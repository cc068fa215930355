package io.sluice.tenantmanager.control.identity;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of the control state that stores the credentials other than admin tokens and API keys: the tokens of named
 * operators, the identity providers, and each tenant's settings for logins by JWT or certificate. Immutable.
 *
 * @param trusts those settings, by the tenant's name
 * @param seed a random secret that takes the place of {@link Key#seed} for clients without an API key; empty until it
 *     is needed
 */
public record Identities(
        SortedMap<String, OperatorToken> operators,
        Providers providers,
        SortedMap<String, ClientTrust> trusts,
        String seed) {
    public static final Identities NONE =
            new Identities(new TreeMap<>(), new Providers(List.of(), null), new TreeMap<>(), "");

    public Identities {
        operators = Collections.unmodifiableSortedMap(new TreeMap<>(operators));
        trusts = Collections.unmodifiableSortedMap(new TreeMap<>(trusts));
    }

    /**
     * The cluster's settings for identity providers.
     *
     * @param origins {@code scheme://host[:port]} of each provider that nodes may call
     * @param signIn the provider with which people sign in, or null
     */
    public record Providers(List<String> origins, @Nullable SignInProvider signIn) {}

    public ClientTrust trustOf(String tenant) {
        return trusts.getOrDefault(tenant, ClientTrust.NONE);
    }

    /** Returns whether the newest token of that operator has this hash. */
    public boolean hasToken(String operator, String hash) {
        OperatorToken token = operators().get(operator);
        return token != null && token.secret().hash().equals(hash);
    }

    /** @param token null removes the operator */
    public Identities withOperator(String name, @Nullable OperatorToken token) {
        TreeMap<String, OperatorToken> changed = new TreeMap<>(operators);
        changed.compute(name, (same, before) -> token);
        return new Identities(changed, providers, trusts, seed);
    }

    public Identities withProviders(Providers replaced, String firstSeed) {
        return new Identities(operators, replaced, trusts, seed.isEmpty() ? firstSeed : seed);
    }

    public Identities withTrust(String tenant, ClientTrust trust, String firstSeed) {
        TreeMap<String, ClientTrust> changed = new TreeMap<>(trusts);
        changed.put(tenant, trust);
        changed.remove(tenant, ClientTrust.NONE);
        return new Identities(operators, providers, changed, seed.isEmpty() ? firstSeed : seed);
    }

    /**
     * Removes a tenant's login settings, and the permissions that the sign-in provider's user groups have in it. A
     * later tenant of the same name thus inherits no logins.
     */
    public Identities withoutTenant(String tenant) {
        SignInProvider signIn = providers.signIn();
        Providers left = signIn == null ? providers : new Providers(providers.origins(), signIn.without(tenant));
        return withTrust(tenant, ClientTrust.NONE, seed).withProviders(left, seed);
    }
}
