package io.sluice.tenantmanager.identity;

import io.sluice.protocol.TextHeap;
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
 * The claims of a JWT or a client certificate whose signature has been verified. A <em>claim</em> is a name with a list
 * of values, such as {@code sub} of a JWT or {@code cn} of a certificate; login rules match claims to grant
 * permissions. Expiry, revocation and audience are not checked yet: callers use the {@code require…} methods for that.
 * Immutable.
 *
 * @param signer the issuer's key or the certificate authority that signed them
 */
public record SignedClaims(Map<String, List<String>> claims, long expiresMs, Object signer) {
    private static final int MAX_NAME_CHARS = 128;
    private static final String SERIAL = "serial=";
    private static final String CLIENTS = "client_id=";
    /** The heap of a string and the reference to it, without its characters. */
    private static final int TEXT_BYTES = 56;

    public List<String> values(String claim) {
        return claims.getOrDefault(claim, List.of());
    }

    /**
     * Returns the values of a claim that may grant permissions. Anybody can put an email address or a phone number into
     * their profile. So a value that the provider marks as unverified is dropped from every claim except {@code sub}.
     */
    public List<String> verified(String claim) {
        if (denies(claim + "_verified")) {
            return List.of();
        }
        if (claim.equals("sub") || !(denies("email_verified") || denies("xms_edov"))) {
            return values(claim);
        }
        String address = values("email").stream().findFirst().orElse("");
        boolean ofAddresses = Stream.of("email", "emails", "emailaddress").anyMatch(claim::endsWith);
        return values(claim).stream()
                .filter(value -> !ofAddresses && !value.equalsIgnoreCase(address))
                .toList();
    }

    private boolean denies(String flag) {
        return values(flag).stream().anyMatch(value -> !value.equalsIgnoreCase("true") && !value.equals("1"));
    }

    /** Throws if the claim has unverified values. Callers use it to explain why a login matched no rule. */
    public void requireVerified(String claim) throws LoginRefused {
        if (!verified(claim).equals(values(claim))) {
            throw new LoginRefused(
                    "the claim " + claim + " is not verified, as the token says (for an address by email_verified):"
                            + " verify it at the provider, and get a new token");
        }
    }

    /** Returns the heap that these claims take in a connection. */
    public long heapBytes() {
        long bytes = 0;
        for (Map.Entry<String, List<String>> claim : claims.entrySet()) {
            bytes += TEXT_BYTES + textBytes(claim.getKey());
            for (String value : claim.getValue()) {
                bytes += textBytes(value);
            }
        }
        return bytes;
    }

    private static long textBytes(String text) {
        return TEXT_BYTES + (long) TextHeap.bytes(text);
    }

    /**
     * Returns the client's name: the first verified value of these claims. A value that is too long or has control
     * characters is shortened and gets a hash appended, because permissions use the name, so different values must give
     * different names.
     */
    public String name(String... preferred) {
        // A name that begins with $ matches no permission for one device's MQTT topics.
        String name = Stream.of(preferred)
                .flatMap(claim -> verified(claim).stream())
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("$unnamed");
        String fit = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)).replaceAll("\\p{C}", "?");
        return fit.equals(name) ? name : "$" + fit + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Normalizes a revoked claim of the form {@code CLAIM=VALUE}. Only a certificate's serial number is changed: tools
     * print it in upper or lower case, with colons or with leading zeros, and all of these must match.
     */
    public static String revocation(String claim) {
        String digits =
                claim.startsWith(SERIAL) ? claim.substring(SERIAL.length()).replace(":", "") : "";
        return digits.matches("\\p{XDigit}+") ? SERIAL + new BigInteger(digits, 16).toString(16) : claim;
    }

    /**
     * Throws if the claims have expired or are revoked.
     *
     * @param revoked each {@code CLAIM=VALUE}
     */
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

    /**
     * Throws unless the token is for an accepted audience.
     *
     * @param accepted values of {@code aud}; {@code client_id=A,B} accepts those clients' tokens that have no
     *     {@code aud}
     */
    public void requireAudience(List<String> accepted) throws LoginRefused {
        if (values("aud").isEmpty()) {
            if (accepted.stream()
                    .filter(audience -> audience.startsWith(CLIENTS))
                    .flatMap(audience ->
                            Stream.of(audience.substring(CLIENTS.length()).split(",")))
                    .map(String::strip)
                    .noneMatch(values("client_id")::contains)) {
                throw new LoginRefused("the token has no claim aud: get one for the audience " + accepted
                        + ", or set the audience to " + CLIENTS
                        + LoginRefused.quotable(
                                values("client_id").stream().findFirst().orElse("CLIENT")));
            }
        } else if (Collections.disjoint(values("aud"), accepted)) {
            throw new LoginRefused("the token is for the audience " + LoginRefused.quotable(values("aud"))
                    + ": get one for " + accepted);
        }
    }
}
