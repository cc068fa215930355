package io.sluice.tenantmanager.identity;

import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * The public keys of one JWT issuer, and the endpoints from its OpenID Connect discovery document. {@link IssuerCache}
 * caches one for each issuer. Immutable.
 *
 * @param urls the addresses that were called to fetch them
 */
public record IssuerKeys(KeySet keys, List<String> urls, Discovered discovered) {

    /**
     * The endpoints that the console's sign-in ({@link CodeFlow}) needs. An address is empty if the document has none.
     *
     * @param secretInForm whether the token endpoint takes a client secret in the form, but not by HTTP Basic
     */
    public record Discovered(String authorizeUrl, String tokenUrl, String userInfoUrl, boolean secretInForm) {
        private static final Discovered NONE = new Discovered("", "", "", false);

        private static Discovered of(JsonObject document) {
            return new Discovered(
                    text(document, "authorization_endpoint"),
                    text(document, "token_endpoint"),
                    text(document, "userinfo_endpoint"),
                    document.getValue("token_endpoint_auth_methods_supported") instanceof JsonArray methods
                            && methods.contains("client_secret_post")
                            && !methods.contains("client_secret_basic"));
        }
    }

    /** Returns the first address that {@link #load} calls, unless the issuer's configuration contains the keys. */
    static String firstUrl(TokenIssuer issuer) {
        return Objects.requireNonNullElse(
                issuer.jwksUrl(), issuer.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
    }

    /**
     * Fetches an issuer's keys, by discovery if needed. It blocks, unless the issuer's configuration contains the keys.
     */
    static IssuerKeys load(TokenIssuer issuer, ProviderCalls calls) throws IOException {
        if (issuer.jwks() != null) {
            return new IssuerKeys(KeySet.parse(issuer.jwks(), true), List.of(), Discovered.NONE);
        }
        String url = firstUrl(issuer);
        JsonObject document = calls.get(url);
        if (issuer.jwksUrl() != null) {
            return new IssuerKeys(KeySet.parse(document.encode(), false), List.of(url), Discovered.NONE);
        }
        if (!issuer.issuer().equals(document.getValue("issuer"))) {
            throw new IOException(url + " names another issuer: set the issuer exactly as that document has it");
        }
        String keysUrl = text(document, "jwks_uri");
        if (keysUrl.isEmpty()) {
            throw new IOException(url + " has no jwks_uri, so the issuer's keys cannot be found");
        }
        return new IssuerKeys(
                KeySet.parse(calls.get(keysUrl).encode(), false), List.of(url, keysUrl), Discovered.of(document));
    }

    private static String text(JsonObject document, String field) {
        return document.getValue(field) instanceof String text ? text : "";
    }
}
