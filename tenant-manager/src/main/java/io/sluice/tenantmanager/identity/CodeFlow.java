package io.sluice.tenantmanager.identity;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Signs a person in to the web console by OpenID Connect's authorization code flow with PKCE. {@code SignInRoutes}
 * calls {@link #start} to send the browser to the identity provider, and {@link #redeem} when the browser returns with
 * a code.
 *
 * <p>The browser stores the flow's {@code state} value and the PKCE verifier, so any node can finish a sign-in that
 * another node began. Safe for any thread.
 */
public final class CodeFlow {
    private final ProviderCalls calls;
    private final IssuerCache issuers;
    private final SealedSignIns signIns;
    private final String clientSecret;
    private final SecureRandom random = new SecureRandom();

    /** @param clientSecret empty for a public client */
    CodeFlow(ProviderCalls calls, IssuerCache issuers, SealedSignIns signIns, String clientSecret) {
        this.signIns = signIns;
        this.calls = calls;
        this.issuers = issuers;
        this.clientSecret = clientSecret;
    }

    /** The provider's URL to which the browser goes, and the two values that the browser stores until it returns. */
    public record Start(String url, String state, String verifier) {}

    /** @param redirect the console's address; the provider checks that it is registered */
    public Start start(SignInProvider provider, String redirect) throws LoginRefused {
        String url = discovered(provider).authorizeUrl();
        String state = randomText();
        String verifier = randomText();
        String query = form(Map.of(
                "response_type",
                "code",
                "client_id",
                provider.clientId(),
                "redirect_uri",
                redirect,
                "scope",
                provider.scope(),
                "state",
                state,
                "nonce",
                challenge(verifier),
                "code_challenge",
                challenge(verifier),
                "code_challenge_method",
                "S256"));
        return new Start(url + (url.contains("?") ? "&" : "?") + query, state, verifier);
    }

    /**
     * Exchanges an authorization code for the person's token. Fails with {@link LoginRefused}, or with an
     * {@link IOException} if the provider is unavailable.
     */
    public CompletableFuture<String> redeem(SignInProvider provider, String redirect, String code, String verifier) {
        Map<String, String> grant = Map.of(
                "grant_type", "authorization_code", "redirect_uri", redirect, "code", code, "code_verifier", verifier);
        return calls.runInPool("sign-in", () -> {
            JsonObject issued = requestTokens(provider, grant);
            if (!(issued.getValue("id_token") instanceof String token)) {
                throw new LoginRefused("the provider's response has no ID token (id_token):"
                        + " have it allow this client the scope openid");
            }
            SignedClaims signed = verify(token, provider);
            if (!signed.values("nonce").contains(challenge(verifier))) {
                throw new LoginRefused(
                        signed.values("nonce").isEmpty()
                                ? "the ID token has no claim nonce: have the provider return the one that it is sent"
                                : "the token belongs to another sign-in: sign in again");
            }
            return issued.getValue("access_token") instanceof String access && needsUserInfo(provider, signed)
                    ? signIns.seal(token, userInfo(provider, signed, access))
                    : token;
        });
    }

    /**
     * Calls the token endpoint. It identifies the client in one way only, because Okta refuses a {@code client_id}
     * beside HTTP Basic.
     */
    private JsonObject requestTokens(SignInProvider provider, Map<String, String> grant)
            throws IOException, LoginRefused {
        IssuerKeys.Discovered endpoints = discovered(provider);
        Map<String, String> fields = new HashMap<>(grant);
        String authorization = "";
        if (clientSecret.isEmpty()) {
            fields.put("client_id", provider.clientId());
        } else if (endpoints.secretInForm()) {
            fields.putAll(Map.of("client_id", provider.clientId(), "client_secret", clientSecret));
        } else {
            String pair = encoded(provider.clientId()) + ":" + encoded(clientSecret);
            authorization = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return calls.call(endpoints.tokenUrl(), form(fields), authorization);
        } catch (ProviderCalls.Rejected rejected) {
            String said = String.valueOf(rejected.getMessage());
            throw new LoginRefused(
                    "the provider gave no token (" + (clientSecret.isEmpty() ? said : said.replace(clientSecret, "***"))
                            + "): " + remedy(rejected.error));
        }
    }

    private String remedy(String error) {
        return switch (error) {
            case "invalid_grant" -> "sign in again";
            case "invalid_client" ->
                "have an admin check signIn.clientId and admin.clientSecret"
                        + (clientSecret.isEmpty() ? ", which this node lacks" : "");
            default -> "have an admin check how the client is registered at the provider";
        };
    }

    /**
     * Verifies the ID token. If its signing key is not cached, this fetches the issuer's keys and blocks. It cannot ask
     * the browser to retry, because an authorization code can be redeemed only once.
     */
    private SignedClaims verify(String token, SignInProvider provider) throws IOException, LoginRefused {
        try {
            return signIns.verify(token, provider.tokens());
        } catch (LoginRefused refused) {
            if (refused.result().code() != ErrorCode.UNAVAILABLE) {
                throw refused;
            }
            issuers.fetchNow(provider.tokens());
            return signIns.verify(token, provider.tokens());
        }
    }

    /**
     * Returns whether claims must be fetched from the UserInfo endpoint. Okta's ID token may lack the groups and
     * {@code email_verified}.
     */
    private boolean needsUserInfo(SignInProvider provider, SignedClaims signed) throws LoginRefused {
        String claim = provider.groupsClaim();
        boolean thin = !signed.claims().containsKey(claim)
                || claim.equals("email") && signed.values("email_verified").isEmpty();
        return thin
                && !SignedInPerson.hasTooManyGroups(signed, claim)
                && calls.allows(discovered(provider).userInfoUrl());
    }

    private Map<String, List<String>> userInfo(SignInProvider provider, SignedClaims signed, String accessToken)
            throws IOException, LoginRefused {
        JsonObject answer = calls.call(discovered(provider).userInfoUrl(), "", "Bearer " + accessToken);
        Map<String, List<String>> claims = new HashMap<>(TokenCheck.flattened(answer.getMap()));
        if (!signed.values("sub").equals(claims.get("sub"))) {
            throw new LoginRefused("the provider's UserInfo is about another person than its ID token: sign in again");
        }
        claims.keySet()
                .retainAll(List.of(
                        provider.groupsClaim(),
                        provider.groupsClaim() + "_verified",
                        provider.nameClaim(),
                        "email",
                        "email_verified"));
        return claims;
    }

    /** Returns the PKCE challenge of a verifier. It also serves as the nonce, which ties an ID token to the browser. */
    public static String challenge(String verifier) {
        try {
            return text(MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private IssuerKeys.Discovered discovered(SignInProvider provider) throws LoginRefused {
        IssuerKeys known = issuers.keys(provider.tokens());
        if (known == null) {
            throw issuers.unavailable(provider.tokens());
        }
        if (ProviderCalls.originOf(known.discovered().authorizeUrl()).isEmpty()) {
            throw new LoginRefused(
                    ErrorCode.UNAVAILABLE,
                    provider.issuer() + " names no authorization_endpoint with HTTPS: use a token");
        }
        return known.discovered();
    }

    private String randomText() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return text(bytes);
    }

    private static String text(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String form(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + encoded(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
