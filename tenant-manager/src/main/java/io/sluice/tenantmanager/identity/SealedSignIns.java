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
 * Combines an ID token and claims from the provider's UserInfo endpoint into one token, encrypted with the cluster's
 * secret. Nodes therefore need no server-side sessions for providers that omit the groups from the ID token. Safe for
 * any thread.
 */
final class SealedSignIns {
    /** Has the shape that {@code Credential.Key.isToken} looks for. */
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

    /** As {@link TokenCheck#verify}, for sealed and plain tokens. The ID token's own claims prevail. */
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
