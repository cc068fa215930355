package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.tenants.DeletedKeys;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that soft-delete, undelete and erase API keys. A soft-deleted key, which
 * names call <em>kept</em>, is revoked at once, but can be undeleted with its secrets until its grace period ends. To
 * <em>erase</em> it is to remove it permanently. {@link #decide} records the changes in the {@link ChangeSet} and
 * returns null, or returns a refusal.
 */
public final class KeptKeyRules {
    private KeptKeyRules() {}

    public static @Nullable Refused decide(ChangeSet pending, KeptKeyCommand command) {
        if (command instanceof KeptKeyCommand.EraseKeys erase) {
            return erase(pending, erase);
        } else if (command instanceof KeptKeyCommand.RevokeSparing revoke) {
            return KeyRules.revoke(pending, revoke.revocation(), revoke.sparedIds());
        }
        TenantRecord tenant = pending.state().tenant(command.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(command.tenant());
        }
        if (command instanceof KeptKeyCommand.UndeleteKey undelete) {
            return undelete(pending, tenant, undelete);
        }
        KeptKeyCommand.RetireKey retire = (KeptKeyCommand.RetireKey) command;
        Key key = tenant.keys().get(retire.key());
        if (key == null) {
            return KeyRules.missing(tenant, tenant.name(), retire.key());
        }
        keep(pending, tenant, key, retire.keepMs());
        return null;
    }

    static DeletedKeys keys(ChangeSet pending) {
        return pending.state().offboarding().keys();
    }

    private static void keep(ChangeSet pending, TenantRecord tenant, Key key, long keepMs) {
        List<LimitRule> rules = tenant.limits().allRules().stream()
                .filter(rule -> !rule.isOfOperator() && rule.scope().equals(LimitScopes.KEY + key.name()))
                .toList();
        long nowMs = pending.timeMs();
        KeptKey kept = new KeptKey(pending.index(), tenant.id(), key, rules, nowMs, pending.who(), nowMs + keepMs);
        pending.offboarding.add(state -> state.keys().put(kept));
        pending.changes.add(
                Change.delete("key " + key.name() + " (kept until " + Instant.ofEpochMilli(kept.untilMs()) + ")"));
        pending.tenant = tenant.withKeys(tenant.keyTable().without(List.of(key)), nowMs);
    }

    private static @Nullable Refused undelete(
            ChangeSet pending, TenantRecord tenant, KeptKeyCommand.UndeleteKey undelete) {
        KeptKey kept = keys(pending).of(tenant.id()).get(undelete.id());
        if (kept == null || !kept.key().name().equals(undelete.key()) || kept.untilMs() <= pending.timeMs()) {
            return SoftDeleteRules.notKept();
        }
        Key key = kept.key();
        pending.tenant = tenant;
        Key successor = tenant.keys().get(key.name());
        if (successor != null && !undelete.replace()) {
            return Refused.conflict(
                    "",
                    "another key has the name '" + key.name() + "' now: --replace or ?replace=true revokes that one,"
                            + " and keeps it for undeletion");
        } else if (successor != null) {
            keep(pending, tenant, successor, Offboarding.DEFAULT_KEEP_MS);
        }
        TenantRecord without = Objects.requireNonNull(pending.tenant);
        Key.Signing signing = key.signing();
        Refused refused = signing == null ? null : KeyRules.refuseSigning(without, signing.group());
        Key.Secret old = key.old();
        // A login does not check when an old secret ends, so an ended one must not be restored even for a moment.
        Key back = old != null && old.endsMs() <= pending.timeMs() ? key.withSecrets(key.secret(), null) : key;
        if (refused == null && pending.state().has(FormatFeature.SUPPLIED_SECRETS)) {
            Map<String, String> namesByHash = new HashMap<>();
            back.secrets().forEach(secret -> namesByHash.put(secret.hash(), key.name()));
            refused = SuppliedSecretRules.refuseTaken(without, namesByHash, "");
        }
        refused = refused != null ? refused : KeyRules.store(pending, without, List.of(back));
        pending.offboarding.add(state -> state.keys().remove(kept));
        pending.changes.add(Change.create("key " + key.name() + " from deletion " + kept.id()));
        return refused != null ? refused : LimitRuleChanges.restore(pending, kept.rules());
    }

    private static @Nullable Refused erase(ChangeSet pending, KeptKeyCommand.EraseKeys erase) {
        List<KeptKey> found = erase.ids().stream()
                .map(keys(pending).of(erase.tenantId())::get)
                .filter(Objects::nonNull)
                .toList();
        found.forEach(kept -> erase(pending, kept, erase.reason()));
        return found.isEmpty() ? SoftDeleteRules.notKept() : null;
    }

    static void erase(ChangeSet pending, KeptKey kept, String reason) {
        pending.offboarding.add(state -> state.keys().remove(kept));
        pending.changes.add(Change.delete("deleted key " + kept.key().name() + " (" + reason + ")"));
    }

    /**
     * Erases the soft-deleted keys that have one of these secrets, which were just invalidated permanently on another
     * key. Otherwise an undelete would make the secrets valid again. Two keys can have the same secret only if a user
     * supplied it for both, so no permission for the erased keys is required.
     *
     * @param erased the keys that the command erases anyway
     */
    static void eraseSharing(ChangeSet pending, TenantRecord tenant, Stream<Key.Secret> ended, Set<Key> erased) {
        if (!pending.state().has(FormatFeature.SUPPLIED_SECRETS)) {
            return;
        }
        Set<String> hashes = ended.map(Key.Secret::hash).collect(Collectors.toSet());
        for (KeptKey kept : keys(pending).of(tenant.id()).values()) {
            boolean shares = kept.key()
                    .secrets()
                    .filter(secret -> secret.endsMs() == 0 || secret.endsMs() > pending.timeMs())
                    .anyMatch(secret -> hashes.contains(secret.hash()));
            if (shares && !erased.contains(kept.key())) {
                erase(pending, kept, "its secret has ended");
            }
        }
    }

    /** Replaces the encrypted form of the secret with that id, if a soft-deleted API key has it. */
    static void seal(ChangeSet pending, long tenantId, String name, long secretId, String sealed) {
        for (KeptKey kept : keys(pending).named(tenantId, name)) {
            pending.offboarding.add(
                    state -> state.keys().put(kept.with(kept.key().sealedAs(secretId, sealed))));
        }
    }
}
