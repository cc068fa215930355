package io.sluice.tenantmanager.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import java.text.ParseException;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the JWTs with which clients and people log in. It uses only the public keys in the {@link IssuerCache}; if a
 * key is not cached yet, the refusal asks the client to retry. Safe for any thread; never blocks.
 */
public final class TokenCheck {

    private static final long CLOCK_SKEW_MS = 60_000;
    /** A token of this length still fits into a request's headers after HTTP Basic has encoded it in base64 again. */
    private static final int MAX_TOKEN_CHARS = 24 * 1024;
    /** Claims with longer names are dropped, because no login rule can name them. */
    private static final int MAX_CLAIM_NAME_CHARS = 256;

    private static final int MAX_REMEMBERED = 512;
    private static final int MAX_DEPTH = 4;

    private final IssuerCache issuers;
    private final LongSupplier nowMs;
    /** The key that verified each token, by the token's hash. HTTP clients send the same token with every request. */
    private final Map<String, JWK> verified = new ConcurrentHashMap<>();

    public TokenCheck(IssuerCache issuers, LongSupplier nowMs) {
        this.issuers = issuers;
        this.nowMs = nowMs;
    }

    /** Verifies the issuer, the signature and the start of validity. The caller checks the audience and the expiry. */
    public SignedClaims verify(String token, @Nullable TokenIssuer issuer) throws LoginRefused {
        requireSize(token);
        if (SealedSignIns.isSealed(token)) {
            throw LoginRefused.untrustedToken();
        }
        try {
            SignedJWT jwt = SignedJWT.parse(token);
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            if (!KeySet.supports(jwt.getHeader().getAlgorithm())) {
                throw LoginRefused.unusableToken("its algorithm is "
                        + LoginRefused.quotable(jwt.getHeader().getAlgorithm())
                        + "; have the provider sign with RSA or ECDSA");
            }
            if (issuer == null) {
                throw LoginRefused.untrustedToken();
            }
            if (!issuer.issuer().equals(claims.getIssuer())) {
                throw LoginRefused.untrustedToken("its issuer is " + LoginRefused.quotable(claims.getIssuer())
                        + "; get one from " + issuer.issuer());
            }
            return signed(claims, signer(token, jwt, issuer));
        } catch (ParseException | JOSEException | RuntimeException malformed) {
            // The parser also throws unchecked exceptions, for example for a header that is null.
            throw LoginRefused.unusableToken("it is malformed, unsigned or encrypted; send a whole, signed JWT");
        }
    }

    static void requireSize(String token) throws LoginRefused {
        if (token.length() > MAX_TOKEN_CHARS) {
            throw new LoginRefused("the token is too large: it has " + token.length() + " characters, and may have "
                    + MAX_TOKEN_CHARS + "; have the provider send fewer groups");
        }
    }

    /**
     * Returns whether claims that were verified earlier are from this issuer, and the issuer still publishes the key
     * that signed them.
     */
    public boolean vouchesFor(SignedClaims signed, TokenIssuer issuer) {
        IssuerKeys known = issuers.keys(issuer);
        return known != null
                && known.keys().usable().contains(signed.signer())
                && signed.values("iss").contains(issuer.issuer());
    }

    private JWK signer(String token, SignedJWT jwt, TokenIssuer issuer) throws LoginRefused, JOSEException {
        IssuerKeys known = issuers.keys(issuer);
        if (known == null) {
            throw issuers.unavailable(issuer);
        }
        String hash = CodeFlow.challenge(token);
        List<JWK> candidates = known.keys().candidates(jwt.getHeader());
        for (JWK key : candidates) {
            if (key.equals(verified.get(hash))
                    || jwt.verify(
                            key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()))) {
                if (verified.size() >= MAX_REMEMBERED) {
                    verified.clear();
                }
                verified.put(hash, key);
                return key;
            }
        }
        throw candidates.isEmpty()
                ? withoutKey(jwt.getHeader(), known, issuer)
                : LoginRefused.untrustedToken("its signature is wrong; get a new token");
    }

    private LoginRefused withoutKey(JWSHeader header, IssuerKeys known, TokenIssuer issuer) {
        String id = LoginRefused.quotable(Objects.requireNonNullElse(header.getKeyID(), ""));
        for (KeySet.Skipped key : known.keys().skipped()) {
            if (key.id().equals(id)) {
                return LoginRefused.unusableToken(key.sentence() + "; have the provider sign with another key");
            }
        }
        // A fetch may have ended since the keys were read.
        return issuers.refetchForKey(issuer, id) || !known.equals(issuers.keys(issuer))
                ? issuers.unavailable(issuer)
                : LoginRefused.untrustedToken(
                        "the issuer has no key '" + id + "' for " + header.getAlgorithm() + "; get a new token");
    }

    private SignedClaims signed(JWTClaimsSet claims, JWK signer) throws LoginRefused {
        Date start = claims.getNotBeforeTime();
        if (claims.getExpirationTime() == null) {
            throw new LoginRefused("the token has no claim exp: only tokens that expire are accepted");
        }
        if (start != null && start.getTime() > nowMs.getAsLong() + CLOCK_SKEW_MS) {
            throw new LoginRefused("the token is not valid before " + start.toInstant() + ": check the clocks");
        }
        return new SignedClaims(
                flattened(claims.getClaims()), claims.getExpirationTime().getTime(), signer);
    }

    /**
     * Returns the values of each claim as strings. A nested claim gets a name with dots, such as
     * {@code realm_access.roles}.
     */
    static Map<String, List<String>> flattened(Map<String, Object> claims) {
        Map<String, List<String>> texts = new HashMap<>();
        claims.forEach((name, value) -> flatten(name, value, 1, texts));
        return Map.copyOf(texts);
    }

    private static void flatten(String name, @Nullable Object value, int depth, Map<String, List<String>> into) {
        if (name.length() > MAX_CLAIM_NAME_CHARS) {
            return;
        }
        if (value instanceof Map<?, ?> fields && depth < MAX_DEPTH) {
            fields.forEach((field, inner) -> flatten(name + "." + field, inner, depth + 1, into));
        } else if (value instanceof List<?> items) {
            into.put(name, items.stream().map(String::valueOf).toList());
        } else if (value instanceof String text) {
            into.put(name, name.equals("scope") || name.equals("scp") ? List.of(text.split(" ")) : List.of(text));
        } else if (value instanceof Boolean || value instanceof Number) {
            into.put(name, List.of(value.toString()));
        }
    }
}
