package io.sluice.tenantmanager.control.identity;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's configuration for logins by JWT or client certificate. Immutable.
 *
 * @param jwt the trusted issuer, or null
 * @param ca the trusted certificate authorities in PEM, or null
 * @param rules the login rules; the first one that matches gives the permissions
 * @param revoked the revoked claims, each as {@code CLAIM=VALUE}
 */
public record ClientTrust(
        @Nullable TokenIssuer jwt, @Nullable String ca, List<Rule> rules, SortedSet<String> revoked) {
    public static final ClientTrust NONE = new ClientTrust(null, null, List.of(), new TreeSet<>());
    public static final String JWT = "jwt";
    public static final String CERTIFICATE = "certificate";

    public ClientTrust {
        rules = rules == null ? List.of() : List.copyOf(rules);
        revoked = Collections.unmodifiableSortedSet(revoked == null ? new TreeSet<>() : new TreeSet<>(revoked));
    }

    /**
     * Gives permissions to clients whose claim matches.
     *
     * @param by {@link #JWT} or {@link #CERTIFICATE}
     * @param value the claim's value, with {@code *} for any characters
     */
    public record Rule(String name, String by, String claim, String value, List<String> permissions) {}

    public ClientTrust withRevoked(SortedSet<String> replaced) {
        return new ClientTrust(jwt, ca, rules, replaced);
    }
}
