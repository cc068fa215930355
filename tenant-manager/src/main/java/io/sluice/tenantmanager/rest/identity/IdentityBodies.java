package io.sluice.tenantmanager.rest.identity;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.sluice.tenantmanager.directory.CompiledPermissions;
import io.sluice.tenantmanager.identity.CertificateCheck;
import io.sluice.tenantmanager.identity.ProviderCalls;
import io.sluice.tenantmanager.identity.SignedClaims;
import io.sluice.tenantmanager.rest.request.Declined;
import io.vertx.core.json.JsonObject;
import java.security.cert.CertificateException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Converts two documents of the admin API from and to JSON: the cluster's identity providers, and a tenant's
 * configuration for logins by JWT or client certificate ({@link ClientTrust}). It also makes the checks that the
 * OpenAPI schemas cannot express, and throws {@link Declined} if one fails.
 */
public final class IdentityBodies {
    private final ObjectMapper mapper = new ObjectMapper().setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);

    /** Returns the document as JSON, in the format that a PUT accepts. */
    public JsonObject view(Record document) {
        return new JsonObject(mapper.valueToTree(document).toString());
    }

    Identities.Providers providers(JsonObject body) {
        Identities.Providers providers = mapper.convertValue(body.getMap(), Identities.Providers.class);
        for (String origin : providers.origins()) {
            require(
                    !ProviderCalls.originOf(origin).isEmpty() && origin.matches("\\w+://[^/?#]+/?"),
                    "origins",
                    "'" + origin + "' is not an origin: write https://HOST or https://HOST:PORT; http is for loopback");
        }
        SignInProvider signIn = providers.signIn();
        if (signIn != null) {
            require(List.of(signIn.scope().split(" ")).contains("openid"), "signIn.scope", "must contain openid");
            for (SignInProvider.Grant grant : signIn.grants()) {
                boolean role = grant.role() != null;
                require(
                        role == (grant.tenant() == null) && role == (grant.permissions() == null),
                        "signIn.grants",
                        "the grant to '" + grant.group() + "' needs either a role, or a tenant and permissions");
                requirePermissions("signIn.grants", Objects.requireNonNullElse(grant.permissions(), List.of()));
            }
        }
        return providers;
    }

    ClientTrust trust(JsonObject body) {
        ClientTrust trust = mapper.convertValue(body.getMap(), ClientTrust.class);
        TokenIssuer jwt = trust.jwt();
        require(jwt == null || jwt.jwks() == null || jwt.jwksUrl() == null, "jwt", "give jwks or jwksUrl, not both");
        if (trust.ca() != null) {
            requireCertificates(trust.ca());
        }
        Set<String> names = new HashSet<>();
        for (ClientTrust.Rule rule : trust.rules()) {
            require(names.add(rule.name()), "rules", "two rules are named '" + rule.name() + "': rename one");
            String needed = rule.by().equals(ClientTrust.JWT) ? "jwt" : "ca";
            require(body.containsKey(needed), "rules", "rule '" + rule.name() + "' needs the field " + needed);
            requirePermissions("rules", rule.permissions());
        }
        TreeSet<String> revoked = new TreeSet<>();
        trust.revoked().forEach(claim -> revoked.add(SignedClaims.revocation(claim)));
        return new ClientTrust(jwt, trust.ca(), trust.rules(), revoked);
    }

    private static void requireCertificates(String pem) {
        try {
            var unused = CertificateCheck.of(pem);
        } catch (CertificateException e) {
            throw Declined.invalid("ca", "must be the text of a PEM file with certificates: " + e.getMessage());
        }
    }

    private static void requirePermissions(String field, List<String> permissions) {
        for (String permission : permissions) {
            String problem = CompiledPermissions.problem(permission);
            require(problem == null, field, String.valueOf(problem));
        }
    }

    private static void require(boolean holds, String field, String problem) {
        if (!holds) {
            throw Declined.invalid(field, problem);
        }
    }
}
