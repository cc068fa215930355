package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Validates the secrets that users supply for API keys instead of letting the server generate them.
 *
 * <p><em>Invariant:</em> no two keys of a tenant have the same secret, because a login finds its key by tenant and
 * secret. The keys of other tenants are not compared, because a refusal would reveal that one of them has this secret.
 */
final class SuppliedSecretRules {
    private SuppliedSecretRules() {}

    /** Returns whether the specification is a retry of the request that created this key. */
    static boolean repeats(Key key, KeySpec spec) {
        return spec.isSupplied()
                && key.hasSecret(spec.hash())
                && key.permissions().equals(spec.permissions())
                && Objects.equals(key.expiry(), spec.expiry());
    }

    /** Returns why these API keys cannot have their supplied secrets, or null. */
    static @Nullable Refused check(TenantRecord tenant, List<KeySpec> specs, String field) {
        Map<String, String> namesByHash = new HashMap<>();
        for (KeySpec spec : specs.stream().filter(KeySpec::isSupplied).toList()) {
            Key known = tenant.keys().get(spec.name());
            if (known != null && !known.hasSecret(spec.hash())) {
                return Refused.conflict(
                        field,
                        "key '" + spec.name() + "' has another secret: supply that one, or rotate the key to the new"
                                + " one first (POST /v1/tenants/" + tenant.name() + "/keys/" + spec.name()
                                + "/rotate)");
            }
            String other = known == null ? namesByHash.put(spec.hash(), spec.name()) : null;
            if (other != null) {
                return shared(field, spec.name(), other);
            }
        }
        return namesByHash.isEmpty() ? null : refuseTaken(tenant, namesByHash, field);
    }

    /**
     * Refuses a secret that an existing key has.
     *
     * @param namesByHash the names of the keys that are to get the secrets, by hash
     */
    static @Nullable Refused refuseTaken(TenantRecord tenant, Map<String, String> namesByHash, String field) {
        for (Key key : tenant.keyTable().candidatesFor(namesByHash.keySet())) {
            Key.Secret old = key.old();
            String name = namesByHash.get(key.secret().hash());
            name = name == null && old != null ? namesByHash.get(old.hash()) : name;
            if (name != null) {
                return shared(field, name, key.name());
            }
        }
        return null;
    }

    private static Refused shared(String field, String name, String other) {
        return Refused.conflict(
                field,
                "key '" + name + "' would have the same secret as key '" + other + "': give each key its own secret");
    }
}
