package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.identity.CertificateCheck;
import io.sluice.tenantmanager.identity.IdentityProviders;
import io.sluice.tenantmanager.identity.IssuerKeys;
import io.sluice.tenantmanager.identity.LoginRefused;
import io.sluice.tenantmanager.identity.SignedClaims;
import io.sluice.tenantmanager.identity.SignedInPerson;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients that present a JWT or a certificate instead of an API key, for the {@link TenantDirectory}.
 * Safe for any thread.
 *
 * <p>A tenant's <em>login rules</em> map the claims of a JWT or certificate to permissions, and the first matching rule
 * applies. A person may instead present a JWT of the cluster's <em>sign-in provider</em> (OpenID Connect), and then
 * gets the permissions that the operator has granted to their user groups.
 */
final class ExternalLogins {
    /**
     * A client that logs in by a rule gets this prefix plus the rule's name as its key name. That cannot collide with
     * an API key's name, which has no colon.
     */
    static final String RULE_PREFIX = "login:";

    private static final String PEOPLE = "oidc:person";

    private final ControlState state;
    private final IdentityProviders providers;
    private final LongSupplier nowMs;

    ExternalLogins(ControlState state, IdentityProviders providers, LongSupplier nowMs) {
        this.state = state;
        this.providers = providers;
        this.nowMs = nowMs;
    }

    /** A client's identity and permissions. */
    private record Match(String keyName, String subject, List<String> permissions) {}

    /** Matches verified claims against the current rules. It checks no signature, so it is cheap to repeat. */
    private interface Decision {
        Match decide() throws LoginRefused;
    }

    boolean hasRule(String tenant, String keyName) {
        return keyName.equals(PEOPLE)
                ? providers.signIn() != null
                : trustOf(tenant).rules().stream().anyMatch(rule -> keyName.equals(RULE_PREFIX + rule.name()));
    }

    /** Verifies a JWT with the tenant's own issuer, and then with the sign-in provider. Both may be the same issuer. */
    AuthResult.Granted byToken(String tenant, String token) throws LoginRefused {
        try {
            SignedClaims signed =
                    providers.tokens().verify(token, trustOf(tenant).jwt());
            return grant(tenant, signed, () -> matchToken(tenant, signed));
        } catch (LoginRefused own) {
            try {
                SignedClaims signed = providers.person(token).signed();
                return grant(tenant, signed, () -> matchPerson(tenant, signed));
            } catch (LoginRefused asPerson) {
                throw own.or(asPerson);
            }
        }
    }

    AuthResult.Granted byCertificate(Credential.Certificate shown) throws LoginRefused {
        String tenant = shown.tenant().isEmpty()
                ? CertificateCheck.organisation(shown.chain().get(0))
                : shown.tenant();
        SignedClaims signed = providers.certificates(trustOf(tenant)).verify(shown.chain(), nowMs.getAsLong());
        return grant(tenant, signed, () -> {
            ClientTrust trust = trustOf(tenant);
            providers.certificates(trust).requireAuthority(signed, nowMs.getAsLong());
            return matchRule(trust, ClientTrust.CERTIFICATE, signed, signed.name("cn", "uri", "dns", "serial"));
        });
    }

    /** Grants the login of a connection that the gateway opens internally, without any check. */
    AuthResult.Granted byVouching(Credential.Vouched vouched) {
        Principal principal = new Principal(
                vouched.tenantId(), vouched.tenant(), vouched.keyName(), CompiledPermissions.of(vouched.permissions()));
        return new AuthResult.Granted(principal, 0, seed(principal));
    }

    private ClientTrust trustOf(String tenant) {
        return state.identities().trustOf(tenant);
    }

    private Match matchToken(String tenant, SignedClaims signed) throws LoginRefused {
        ClientTrust trust = trustOf(tenant);
        TokenIssuer issuer = trust.jwt();
        if (issuer == null || !providers.tokens().vouchesFor(signed, issuer)) {
            throw LoginRefused.untrustedToken();
        }
        signed.requireAudience(List.of(issuer.audience()));
        return matchRule(trust, ClientTrust.JWT, signed, signed.name("sub", "client_id"));
    }

    private Match matchRule(ClientTrust trust, String by, SignedClaims signed, String subject) throws LoginRefused {
        signed.requireCurrent(nowMs.getAsLong(), trust.revoked());
        for (ClientTrust.Rule rule : trust.rules()) {
            if (rule.by().equals(by)
                    && signed.verified(rule.claim()).stream().anyMatch(new Glob(rule.value())::matches)) {
                return new Match(RULE_PREFIX + rule.name(), subject, rule.permissions());
            }
        }
        for (ClientTrust.Rule rule : trust.rules()) {
            signed.requireVerified(rule.claim());
        }
        throw new LoginRefused("no rule of the tenant matches the claims of " + subject + ": add one to its logins");
    }

    private Match matchPerson(String tenant, SignedClaims signed) throws LoginRefused {
        SignInProvider provider = providers.signIn();
        if (provider == null || !providers.tokens().vouchesFor(signed, provider.tokens())) {
            throw LoginRefused.untrustedToken();
        }
        SignedInPerson person = SignedInPerson.of(signed, provider, nowMs.getAsLong());
        if (!person.tenants().contains(tenant)) {
            throw new LoginRefused(
                    "no group of " + person.name() + " has a grant in this tenant: ask an admin for one");
        }
        return new Match(PEOPLE, person.name(), person.permissionsIn(tenant));
    }

    private AuthResult.Granted grant(String name, SignedClaims signed, Decision decision) throws LoginRefused {
        // Read the tenant before its rules. If another tenant takes over the name in between, the login gets the id of
        // the deleted tenant and fails, instead of entering the new tenant under the old one's rules.
        TenantRecord tenant = state.tenant(name);
        Match match = decision.decide();
        if (tenant == null) {
            throw LoginRefused.untrustedToken();
        }
        Principal principal = new Principal(
                tenant.id(), name, match.keyName(), CompiledPermissions.of(match.permissions()), match.subject());
        return new AuthResult.Granted(principal, 0, seed(principal), new LoginValidity(name, signed, match, decision));
    }

    private String seed(Principal principal) {
        return state.identities().seed() + "/" + principal.tenantId() + "/" + principal.keyName() + "/"
                + principal.subject();
    }

    /**
     * Tracks whether a login is still valid. After the first check, it matches the claims again only after an expiry,
     * or after a change of the rules or of the issuer's keys.
     */
    private final class LoginValidity implements AuthResult.External {
        private final String tenant;
        private final SignedClaims signed;
        private final Match match;
        private final Decision decision;
        private List<Object> decidedInputs = List.of();
        private long expiresMs;

        LoginValidity(String tenant, SignedClaims signed, Match match, Decision decision) {
            this.tenant = tenant;
            this.signed = signed;
            this.match = match;
            this.decision = decision;
        }

        @Override
        public List<String> permissions() {
            return match.permissions();
        }

        @Override
        public @Nullable String ended() {
            List<Object> now = currentInputs();
            if (nowMs.getAsLong() < expiresMs && now.equals(decidedInputs)) {
                return null;
            }
            try {
                if (!decision.decide().equals(match)) {
                    return "the permissions of this login were changed: connect again";
                }
            } catch (LoginRefused refused) {
                return refused.getMessage();
            }
            long authorityEndsMs = providers.certificates(trustOf(tenant)).trustEndsMs(signed.signer());
            expiresMs = authorityEndsMs == 0 ? signed.expiresMs() : Math.min(authorityEndsMs, signed.expiresMs());
            decidedInputs = now;
            return null;
        }

        @Override
        public long leftMs() {
            return signed.expiresMs() - nowMs.getAsLong();
        }

        @Override
        public long heapBytes() {
            return signed.heapBytes();
        }

        private List<Object> currentInputs() {
            SignInProvider signIn = match.keyName().equals(PEOPLE) ? providers.signIn() : null;
            ClientTrust trust = trustOf(tenant);
            TokenIssuer issuer = signIn == null ? trust.jwt() : signIn.tokens();
            IssuerKeys keys = issuer == null ? null : providers.issuers().keys(issuer);
            Object rules = signIn == null ? trust : signIn;
            return keys == null ? List.of(rules) : List.of(rules, keys);
        }
    }
}
