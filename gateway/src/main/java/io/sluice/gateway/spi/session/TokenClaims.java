package io.sluice.gateway.spi.session;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unverified claims of a JWT, for protocols whose login has no user name that could name the tenant. The claims
 * only select the tenant. The token is then verified against that tenant's issuer and rules (ADR 0211). Immutable.
 *
 * @param tenants the tenants that the audience names as {@code sluice-TENANT}
 */
public record TokenClaims(@Nullable String subject, List<String> tenants) {
    private static final String AUDIENCE_PREFIX = "sluice-";

    /** Returns the claims of a token, or empty claims if it is not a JWT. */
    public static TokenClaims of(String token) {
        JsonObject claims = payload(token);
        Object audience = claims.getValue("aud");
        return new TokenClaims(
                claims.getValue("sub") instanceof String subject ? subject : null,
                (audience instanceof JsonArray several ? several.stream() : Stream.ofNullable(audience))
                        .map(String::valueOf)
                        .filter(name -> name.startsWith(AUDIENCE_PREFIX))
                        .map(name -> name.substring(AUDIENCE_PREFIX.length()))
                        .distinct()
                        .toList());
    }

    private static JsonObject payload(String token) {
        String[] parts = token.split("\\.", 3);
        try {
            return parts.length == 3
                            && Json.decodeValue(
                                            Buffer.buffer(Base64.getUrlDecoder().decode(parts[1])))
                                    instanceof JsonObject claims
                    ? claims
                    : new JsonObject();
        } catch (IllegalArgumentException | DecodeException malformed) {
            return new JsonObject();
        }
    }
}
