package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.EncryptionCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.Encryption;
import io.sluice.tenantmanager.control.tenants.Encryption.WrappedKey;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands for encryption at rest. Each tenant's messages are encrypted with its
 * <em>storage key</em>, which is stored <em>wrapped</em> (encrypted) with the cluster's secret. The class also refuses
 * a starting node whose copy of that secret cannot unwrap all storage keys.
 */
public final class EncryptionRules {
    private EncryptionRules() {}

    /** Returns the ids of the tenants that need a storage key: the live, soft-deleted and importing ones. */
    public static Set<Long> keyHolders(ControlState state) {
        Set<Long> ids = new LinkedHashSet<>(state.offboarding().kept().keySet());
        state.tenants().values().forEach(tenant -> ids.add(tenant.id()));
        state.imports().forEach(staged -> ids.add(staged.tenant().id()));
        return ids;
    }

    public static @Nullable Refused decide(ChangeSet pending, EncryptionCommand command) {
        Encryption before = pending.encryption;
        if (command instanceof EncryptionCommand.WrapKeys wrap) {
            wrap(pending, wrap);
        } else if (command instanceof EncryptionCommand.SetEncryption set && set.enabled() != before.enabled()) {
            pending.encryption = new Encryption(set.enabled(), before.keys());
            pending.changes.add(
                    Change.update("encryption", set.enabled() ? "off" : "on", set.enabled() ? "on" : "off"));
        }
        return null;
    }

    private static void wrap(ChangeSet pending, EncryptionCommand.WrapKeys wrap) {
        Set<Long> holders = keyHolders(pending.state());
        SortedMap<Long, WrappedKey> keys = new TreeMap<>(pending.encryption.keys());
        for (EncryptionCommand.Wrapping each : wrap.keys()) {
            WrappedKey now = keys.get(each.tenantId());
            if (Objects.equals(now, each.before()) && (now != null || holders.contains(each.tenantId()))) {
                keys.put(each.tenantId(), each.after());
            }
        }
        pending.encryption = new Encryption(pending.encryption.enabled(), keys);
    }

    /** Removes the tenant's key, if it has one. */
    static void destroy(ChangeSet pending, long tenantId) {
        if (pending.encryption.keys().containsKey(tenantId)) {
            pending.encryption = pending.encryption.without(tenantId);
            pending.changes.add(Change.delete("storage key"));
        }
    }

    /** Refuses a node that could not read the messages of some tenant. */
    static @Nullable Refused check(Encryption encryption, NodeCommand.EnterNode enter) {
        return encryption.keys().values().stream()
                .map(WrappedKey::clusterKey)
                .filter(id -> !enter.secretIds().contains(id))
                .findFirst()
                .map(id -> Refused.conflict(
                        "cluster.secretKey",
                        "messages are encrypted at rest under the key " + id + ", which the cluster's secret of node "
                                + enter.node()
                                + " lacks: set cluster.secretKey to the file that has it, or add its line again."
                                + " Nothing else can decrypt them, so --new-secret does not help"))
                .orElse(null);
    }
}
