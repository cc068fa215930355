package io.sluice.tenantmanager.identity;

import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates and verifies <em>sealed</em> tokens, which the console gets when an identity provider omits the person's
 * groups or {@code email_verified} from the ID token. {@link CodeFlow} then fetches those claims from the provider's
 * UserInfo endpoint. A sealed token contains the ID token and those claims, encrypted with the cluster's secret. So
 * every node can verify it without a server-side session. Safe for any thread.
 */
final class SealedSignIns {
    /**
     * Makes a sealed token look like a JWT to {@code Credential.Key.isToken}, so that it is not taken for an API key.
     */
    private static final String PREFIX = "extended.1.";

    private static final String PURPOSE = "sign-in";

    private final ClusterKeys keys;
    private final TokenCheck tokens;

    SealedSignIns(ClusterKeys keys, TokenCheck tokens) {
        this.keys = keys;
        this.tokens = tokens;
    }

    static boolean isSealed(String token) {
        return token.startsWith(PREFIX);
    }

    String seal(String idToken, Map<String, List<String>> claims) {
        byte[] plain =
                JsonObject.of("token", idToken, "claims", claims).toBuffer().getBytes();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(keys.seal(PURPOSE, 0, plain));
    }

    /**
     * Verifies a sealed token or a plain JWT, as {@link TokenCheck#verify} does. A claim of the ID token overrides the
     * same claim from UserInfo.
     */
    SignedClaims verify(String token, TokenIssuer issuer) throws LoginRefused {
        if (!isSealed(token)) {
            return tokens.verify(token, issuer);
        }
        TokenCheck.requireSize(token);
        JsonObject opened = open(token);
        SignedClaims signed = tokens.verify(opened.getString("token"), issuer);
        Map<String, List<String>> claims = new HashMap<>(
                TokenCheck.flattened(opened.getJsonObject("claims").getMap()));
        claims.putAll(signed.claims());
        return new SignedClaims(Map.copyOf(claims), signed.expiresMs(), signed.signer());
    }

    private JsonObject open(String token) throws LoginRefused {
        byte[] plain;
        try {
            plain = keys.open(PURPOSE, 0, Base64.getUrlDecoder().decode(token.substring(PREFIX.length())));
        } catch (IllegalArgumentException notBase64) {
            plain = null;
        }
        if (plain == null) {
            throw new LoginRefused("the token is damaged, or not from a sign-in at this cluster: sign in again");
        }
        return new JsonObject(Buffer.buffer(plain));
    }
}
