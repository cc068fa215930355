package io.sluice.tenantmanager.identity;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a JWT or a certificate says of its holder, once its signature is verified. Immutable.
 *
 * @param signer the key or the authority that vouches for it
 */
public record SignedClaims(Map<String, List<String>> claims, long expiresMs, Object signer) {
    private static final int MOST_NAME_CHARS = 128;
    private static final String SERIAL = "serial=";

    public List<String> values(String claim) {
        return claims.getOrDefault(claim, List.of());
    }

    /** The first value that one of these claims has, made fit for logs. Permissions use it, so it stays distinct. */
    public String name(String... preferred) {
        // A name with $ gets nothing from permissions for one device's topics.
        String name = Stream.of(preferred)
                .flatMap(claim -> values(claim).stream())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("$unnamed");
        String fit = name.substring(0, Math.min(name.length(), MOST_NAME_CHARS)).replaceAll("\\p{C}", "?");
        return fit.equals(name) ? name : "$" + fit + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Tools print a serial number in either case, with colons or leading zeros; all of these must revoke it. */
    public static String revocation(String claim) {
        String digits =
                claim.startsWith(SERIAL) ? claim.substring(SERIAL.length()).replace(":", "") : "";
        return digits.matches("\\p{XDigit}+") ? SERIAL + new BigInteger(digits, 16).toString(16) : claim;
    }

    /** @param revoked each {@code CLAIM=VALUE} */
    public void requireCurrent(long nowMs, Set<String> revoked) throws LoginRefused {
        if (expiresMs <= nowMs) {
            throw new LoginRefused("the credential expired at " + Instant.ofEpochMilli(expiresMs) + ": get a new one");
        }
        for (Map.Entry<String, List<String>> claim : claims.entrySet()) {
            if (claim.getValue().stream()
                    .map(value -> claim.getKey() + "=" + value)
                    .anyMatch(pair -> revoked.contains(pair) || revoked.contains(revocation(pair)))) {
                throw new LoginRefused("the credential was revoked by its claim " + claim.getKey());
            }
        }
    }

    public void requireAudience(List<String> accepted) throws LoginRefused {
        if (Collections.disjoint(values("aud"), accepted)) {
            throw new LoginRefused("the token is for the audience " + values("aud") + ": get one for " + accepted);
        }
    }
}
