package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.session.TokenClaims;
import io.sluice.protocol.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the client's message of SASL OAUTHBEARER (RFC 7628).
 *
 * <p>The claims are read unverified, and only select the tenant. The token is then verified by that tenant's issuer and
 * rules.
 */
final class BearerMessage {
    private static final String SCHEME = "Bearer ";

    /** The authorization id, and the pairs. KafkaJS puts a quote before the former. */
    private static final Pattern MESSAGE =
            Pattern.compile("[ny],(?:\"?a=([^,\\x01]*))?,\\x01(.*)\\x01\\x01", Pattern.DOTALL);

    private BearerMessage() {}

    static SaslMessage read(String message) {
        Matcher parts = MESSAGE.matcher(message);
        if (!parts.matches()) {
            return new SaslMessage.Unusable("the message is malformed, or asks for channel binding");
        }
        Map<String, String> pairs = new HashMap<>();
        for (String pair : parts.group(2).split("\\x01", -1)) {
            String[] sides = pair.split("=", 2);
            // Some clients write a separator too many if their extensions are empty.
            if (!pair.isEmpty() && (sides.length != 2 || pairs.put(sides[0], sides[1]) != null)) {
                return new SaslMessage.Unusable("an extension is repeated, or is not NAME=VALUE");
            }
        }
        String auth = pairs.getOrDefault("auth", "");
        if (!auth.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return new SaslMessage.Unusable("the message has no bearer token");
        }
        String actor = parts.group(1) == null ? "" : parts.group(1);
        return choose(
                auth.substring(SCHEME.length()).strip(),
                actor.replace("=2C", ",").replace("=3D", "="),
                pairs);
    }

    private static SaslMessage choose(String token, String authorizationId, Map<String, String> extensions) {
        TokenClaims claims = TokenClaims.of(token);
        if (!authorizationId.isEmpty() && !authorizationId.equals(claims.subject())) {
            return new SaslMessage.Unusable("the authorization id differs from the token's claim sub: leave it out");
        }
        String named = extensions.get("tenant");
        List<String> tenants = named == null ? claims.tenants() : List.of(named);
        if (tenants.size() != 1) {
            return new SaslMessage.Unusable(
                    "the token's audience names " + (tenants.isEmpty() ? "no tenant" : "several tenants"));
        }
        if (!Names.isValid(tenants.get(0))) {
            return new SaslMessage.Unusable("the tenant must have 1 to 64 of a-z 0-9 . _ -");
        }
        String group = extensions.getOrDefault("group", KafkaLogin.DEFAULT_GROUP);
        return Names.isValid(group)
                ? new SaslMessage.Shown(tenants.get(0), group, token)
                : new SaslMessage.Unusable("the extension group must have 1 to 64 of a-z 0-9 . _ -");
    }
}
