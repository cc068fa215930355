package io.sluice.tenantmanager.identity;

import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.control.state.ControlState;
import java.security.cert.CertificateException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entry class for logins with external identities on one node. It gives access to the checks for JWTs
 * ({@link TokenCheck}) and client certificates ({@link CertificateCheck}), and to the console's sign-in
 * ({@link CodeFlow}). It caches the public keys of the configured JWT issuers, and each tenant's parsed certificate
 * authorities.
 *
 * <p>The <em>sign-in provider</em> is the cluster's one OpenID Connect provider for people. A tenant's applications use
 * the issuer or the authorities that their tenant has configured. Safe for any thread.
 */
public final class IdentityProviders implements AutoCloseable {
    private static final long MAINTAIN_MS = 5_000;

    private final ControlState state;
    private final LongSupplier nowMs;
    private final ProviderCalls calls;
    private final IssuerCache issuers;
    private final TokenCheck tokens;
    private final SealedSignIns signIns;
    private final Map<String, CertificateCheck> byPem = new ConcurrentHashMap<>();
    private volatile long maintainedMs;
    private volatile long maintainedIndex;

    public IdentityProviders(ControlState state, ClusterKeys keys, LongSupplier nowMs) {
        this.state = state;
        this.nowMs = nowMs;
        this.calls = new ProviderCalls(() -> state.identities().providers().origins());
        this.issuers = new IssuerCache(calls, nowMs);
        this.tokens = new TokenCheck(issuers, nowMs);
        this.signIns = new SealedSignIns(keys, tokens);
    }

    /**
     * Sets the PEM file with further certificate authorities for HTTPS calls to providers; see {@link ProviderTrust}.
     */
    public void trust(String authoritiesFile) {
        calls.trust(authoritiesFile);
    }

    public TokenCheck tokens() {
        return tokens;
    }

    public IssuerCache issuers() {
        return issuers;
    }

    public CodeFlow codeFlow(String clientSecret) {
        return new CodeFlow(calls, issuers, signIns, clientSecret);
    }

    public @Nullable SignInProvider signIn() {
        return state.identities().providers().signIn();
    }

    /** Verifies a token of the sign-in provider, and returns the person that it identifies. */
    public SignedInPerson person(String token) throws LoginRefused {
        SignInProvider provider = signIn();
        if (provider == null) {
            throw LoginRefused.untrustedToken(
                    "no provider for sign-in is set; a tenant's client sends its token as the password");
        }
        return SignedInPerson.of(signIns.verify(token, provider.tokens()), provider, nowMs.getAsLong());
    }

    /**
     * Returns the check for a tenant's certificate authorities. The check accepts no certificate if the tenant has no
     * authorities, or if this JVM cannot parse them.
     */
    public CertificateCheck certificates(ClientTrust trust) {
        return byPem.computeIfAbsent(Objects.requireNonNullElse(trust.ca(), ""), pem -> {
            try {
                return CertificateCheck.of(pem);
            } catch (CertificateException none) {
                return new CertificateCheck(List.of());
            }
        });
    }

    /** Whether {@link #maintain} has something to do. */
    public boolean isDue() {
        return !state.identities().seed().isEmpty()
                && (state.lastIndex() != maintainedIndex || nowMs.getAsLong() - maintainedMs >= MAINTAIN_MS);
    }

    /**
     * Prefetches the issuers' keys, and evicts unused ones. It scans all tenants with logins, so do not call it on an
     * event loop.
     */
    public void maintain() {
        maintainedIndex = state.lastIndex();
        maintainedMs = nowMs.getAsLong();
        Collection<ClientTrust> trusts = state.identities().trusts().values();
        byPem.keySet().retainAll(trusts.stream().map(ClientTrust::ca).collect(Collectors.toSet()));
        issuers.maintain(Stream.concat(
                trusts.stream().flatMap(trust -> Stream.ofNullable(trust.jwt())),
                Stream.ofNullable(signIn()).map(SignInProvider::tokens)));
    }

    @Override
    public void close() {
        calls.close();
    }
}
