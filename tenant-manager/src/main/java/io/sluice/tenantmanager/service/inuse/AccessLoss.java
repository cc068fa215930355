package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.TopicRules;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.CompiledPermissions;
import io.sluice.tenantmanager.directory.Glob;
import io.sluice.tenantmanager.directory.TenantDirectory;
import io.sluice.tenantmanager.service.permission.ApiKeyAccess;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An API key or a login rule whose clients a change locks out, or leaves with fewer permissions. A login rule gives
 * permissions to clients that authenticate with a token or a certificate. {@link Removals} checks whether such clients
 * were recently active, and {@code --safe} then refuses the change.
 *
 * @param item the name by which {@code --allow} permits this loss; see {@link ItemNames}
 * @param subject describes the API key or rule, and what it loses, for people
 * @param keyName the name under which its clients are logged in
 * @param createdMs a time before which no client can have used it
 */
record AccessLoss(String item, String subject, String keyName, long createdMs) {
    static AccessLoss of(Key key, String item, String subject) {
        return new AccessLoss(item, subject, key.name(), key.createdMs());
    }

    /** Returns the API keys that the new definition of the tenant removes, or leaves with fewer permissions. */
    static List<AccessLoss> ofKeys(TenantRecord before, TenantRecord after) {
        List<AccessLoss> losses = new ArrayList<>();
        before.keyTable().forEachDifference(after.keyTable(), (old, fresh) -> {
            if (old != null) {
                Optional<String> loss = fresh == null ? Optional.of("") : lost(old.permissions(), fresh.permissions());
                loss.ifPresent(what -> losses.add(
                        of(old, ItemNames.of("key", before.name(), old.name()), "key " + old.name() + what)));
            }
        });
        return losses;
    }

    /**
     * Returns the login rules whose clients lose access. The revocation of a single login is left out, because locking
     * out that client is its stated purpose.
     */
    static List<AccessLoss> ofLogins(TenantRecord tenant, ClientTrust before, ClientTrust after) {
        List<AccessLoss> losses = new ArrayList<>();
        for (ClientTrust.Rule rule : before.rules()) {
            loss(rule, before, after)
                    .ifPresent(what -> losses.add(new AccessLoss(
                            ItemNames.of("login", tenant.name(), rule.name()),
                            "login " + rule.name() + what,
                            TenantDirectory.keyNameOf(rule),
                            tenant.createdMs())));
        }
        return losses;
    }

    /**
     * Describes what the rule's clients lose, if anything; an empty text means all access. The first matching rule
     * gives the permissions, so a rule that newly precedes this one can take some away.
     */
    static Optional<String> loss(ClientTrust.Rule rule, ClientTrust before, ClientTrust after) {
        if (rule.by().equals(ClientTrust.JWT) && !acceptsAllOf(after.jwt(), before.jwt())) {
            return Optional.of(", whose issuer changes,");
        } else if (rule.by().equals(ClientTrust.CERTIFICATE)
                && !authorities(after.ca()).containsAll(authorities(before.ca()))) {
            return Optional.of(", which loses an authority,");
        }
        List<ClientTrust.Rule> earlier =
                before.rules().subList(0, before.rules().indexOf(rule));
        for (ClientTrust.Rule next : after.rules()) {
            boolean takesAll = matchesAllOf(next, rule);
            boolean takesSome = next.by().equals(rule.by())
                    && (!next.claim().equals(rule.claim()) || mayOverlap(next.value(), rule.value()))
                    && earlier.stream().noneMatch(each -> matchesAllOf(each, next));
            Optional<String> lost = lost(rule.permissions(), next.permissions());
            if (takesAll || takesSome && lost.isPresent()) {
                return lost;
            }
        }
        return Optional.of("");
    }

    private static boolean acceptsAllOf(@Nullable TokenIssuer after, @Nullable TokenIssuer before) {
        if (before == null || after == null || before.jwks() == null || after.jwks() == null) {
            return Objects.equals(before, after);
        }
        try {
            return before.equals(new TokenIssuer(after.issuer(), after.audience(), after.jwksUrl(), before.jwks()))
                    && publicKeys(after.jwks()).containsAll(publicKeys(before.jwks()));
        } catch (DecodeException | ClassCastException unreadable) {
            return before.equals(after);
        }
    }

    private static List<?> publicKeys(String jwks) {
        return new JsonObject(jwks).getJsonArray("keys", new JsonArray()).getList();
    }

    private static boolean matchesAllOf(ClientTrust.Rule wider, ClientTrust.Rule rule) {
        return wider.by().equals(rule.by())
                && wider.claim().equals(rule.claim())
                && new Glob(wider.value()).matches(rule.value());
    }

    private static boolean mayOverlap(String one, String other) {
        if (!one.contains("*") || !other.contains("*")) {
            return new Glob(one).matches(other) || new Glob(other).matches(one);
        }
        String head = one.substring(0, one.indexOf('*'));
        String otherHead = other.substring(0, other.indexOf('*'));
        String tail = one.substring(one.lastIndexOf('*') + 1);
        String otherTail = other.substring(other.lastIndexOf('*') + 1);
        return (head.startsWith(otherHead) || otherHead.startsWith(head))
                && (tail.endsWith(otherTail) || otherTail.endsWith(tail));
    }

    private static List<String> authorities(@Nullable String pem) {
        return pem == null
                ? List.of()
                : Arrays.stream(pem.split("-----BEGIN"))
                        .skip(1)
                        .map(block -> block.split("-----END", 2)[0].replaceAll("\\s", ""))
                        .toList();
    }

    private static Optional<String> lost(List<String> before, List<String> after) {
        Permissions left = CompiledPermissions.of(after);
        return before.stream()
                .filter(each -> !after.contains(each) && !ApiKeyAccess.covers(left, TopicRules.withoutFilter(each)))
                .filter(each -> !isCoveredRule(each, after))
                .findFirst()
                .map(permission -> ", which loses " + permission + ",");
    }

    private static boolean isCoveredRule(String permission, List<String> after) {
        String[] parts = permission.split(":", 3);
        return TopicRules.isRule(permission)
                && TopicRules.of(parts[0] + ":", after).covers(parts[2]);
    }
}
