package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlCommand.SigningSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.tenants.TenantKeys;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that add, rotate, expire and permanently revoke a tenant's API keys
 * ({@link Key}). Each public method records its changes in the {@link ChangeSet} and returns null, or returns a
 * refusal. Revocations that can be undone are in {@link KeptKeyRules}.
 */
public final class KeyRules {
    private KeyRules() {}

    /** Creates the API keys whose names are new, and gives the existing ones the requested permissions. */
    static @Nullable Refused put(ChangeSet pending, List<KeySpec> specs, String secretField) {
        TenantRecord tenant = Objects.requireNonNull(pending.tenant);
        Refused refused = SuppliedSecretRules.check(tenant, specs, secretField);
        if (refused != null) {
            return refused;
        }
        TreeMap<String, Key> keys = new TreeMap<>();
        for (KeySpec spec : specs) {
            Key before = keys.containsKey(spec.name())
                    ? keys.get(spec.name())
                    : tenant.keys().get(spec.name());
            Key.Expiry expiry = before == null ? spec.expiry() : before.expiry();
            if (expiry != null && spec.permissions().contains("manage:keys")) {
                return Refused.invalid(
                        "permissions",
                        "key '" + spec.name()
                                + "' expires, so it cannot have manage:keys: it could make one that stays");
            }
            if (before == null) {
                Key key = newKey(pending, spec, /* device= */ false);
                keys.put(spec.name(), key);
                pending.changes.add(Change.create(describe(key)));
            } else if (!before.permissions().equals(spec.permissions())) {
                keys.put(spec.name(), before.withPermissions(spec.permissions()));
                pending.changes.add(Change.update(
                        "permissions of key " + spec.name(),
                        before.permissions().toString(),
                        spec.permissions().toString()));
            }
        }
        return store(pending, tenant, keys.values());
    }

    static @Nullable Refused store(ChangeSet pending, TenantRecord tenant, Collection<Key> changed) {
        TenantKeys keys = tenant.keyTable().with(changed);
        TenantKeys.Totals totals = keys.totals();
        int max = FormatFeature.DEVICE_KEYS.isIn(pending.state().cluster().version())
                ? Bounds.KEYS_PER_TENANT
                : Bounds.FEW_KEYS_PER_TENANT;
        if (totals.expiring() > Bounds.EXPIRING_KEYS_PER_TENANT) {
            return tooMany(tenant, totals.expiring() + " keys that expire", Bounds.EXPIRING_KEYS_PER_TENANT);
        }
        if (totals.permanent() > max) {
            return tooMany(tenant, totals.permanent() + " keys", max);
        }
        if (totals.devices() > Bounds.DEVICE_KEYS_PER_TENANT) {
            return tooMany(tenant, totals.devices() + " device keys", Bounds.DEVICE_KEYS_PER_TENANT);
        }
        if (!changed.isEmpty()) {
            pending.tenant = tenant.withKeys(keys, pending.timeMs());
        }
        return null;
    }

    public static @Nullable Refused addDevices(ChangeSet pending, ControlCommand.AddDeviceKeys add) {
        TenantRecord tenant = pending.state().tenant(add.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(add.tenant());
        }
        List<KeySpec> missing = new ArrayList<>();
        for (Map.Entry<String, String> each : add.hashes().entrySet()) {
            KeySpec spec = add.spec(each.getKey(), each.getValue());
            Key known = tenant.keys().get(spec.name());
            if (known == null) {
                missing.add(spec);
            } else if (!known.isOfDevice() || !spec.isSupplied()) {
                return taken("names", tenant, spec.name());
            } else if (!SuppliedSecretRules.repeats(known, spec)) {
                return Refused.conflict(
                        "names",
                        "tenant '" + tenant.name() + "' has a key '" + spec.name() + "' with another secret or other"
                                + " permissions, so no key was made: leave that device out, or rotate its key");
            }
        }
        pending.tenant = tenant;
        Refused refused = SuppliedSecretRules.check(tenant, missing, "secrets");
        if (refused != null || missing.isEmpty()) {
            return refused;
        }
        List<Key> keys = new ArrayList<>();
        missing.forEach(spec -> keys.add(newKey(pending, spec, /* device= */ true)));
        pending.created = true;
        pending.changes.add(Change.create(keys.size() + " device keys, from "
                + keys.get(0).name() + " to " + keys.get(keys.size() - 1).name()));
        return store(pending, tenant, keys);
    }

    private static Refused taken(String field, TenantRecord tenant, String name) {
        return Refused.conflict(
                field,
                "tenant '" + tenant.name() + "' has a key '" + name
                        + "' already: choose another name, or rotate that key if its secret was lost");
    }

    private static Refused tooMany(TenantRecord tenant, String keys, int max) {
        return Refused.quota(
                "keys",
                "tenant '" + tenant.name() + "' would have " + keys + "; at most " + max
                        + " are allowed: revoke one first");
    }

    /**
     * Creates an API key. Its {@link Key#seed} must be unknown to clients, and this code cannot use randomness. The
     * seed therefore defaults to the hash of the generated secret.
     */
    private static Key newKey(ChangeSet pending, KeySpec spec, boolean device) {
        Key.Secret secret =
                new Key.Secret(pending.nextId(), spec.hash(), pending.timeMs(), /* endsMs= */ 0, pending.key(), null);
        return new Key(
                spec.name(),
                List.copyOf(spec.permissions()),
                pending.timeMs(),
                Objects.requireNonNullElse(spec.seed(), spec.hash()),
                secret,
                /* old= */ null,
                /* signing= */ null,
                spec.expiry(),
                device ? true : null);
    }

    private static String describe(Key key) {
        Key.Expiry expiry = key.expiry();
        if (expiry == null) {
            return "key " + key.name();
        }
        String reason = expiry.reason().isEmpty() ? "" : ": " + expiry.reason();
        return "key " + key.name() + " until " + Instant.ofEpochMilli(key.expiresMs()) + reason;
    }

    public static @Nullable Refused rotate(ChangeSet pending, ControlCommand.RotateKey rotate) {
        TenantRecord tenant = pending.state().tenant(rotate.tenant());
        Key key = tenant == null ? null : tenant.keys().get(rotate.key());
        if (tenant == null || key == null) {
            return missing(tenant, rotate.tenant(), rotate.key());
        }
        long endsMs = pending.timeMs() + rotate.oldValidMs();
        if (isDone(key, rotate, endsMs)) {
            pending.tenant = tenant;
            return null;
        }
        if (key.old() != null) {
            return Refused.conflict(
                    "",
                    "key '" + key.name() + "' has two valid secrets already, and the old one ends at "
                            + Instant.ofEpochMilli(key.old().endsMs()) + ": wait until then, or end one of them first"
                            + " (DELETE /v1/tenants/" + tenant.name() + "/keys/" + key.name()
                            + "/secrets/old, or …/new where the new one was lost)");
        }
        if ((key.signing() == null) != (rotate.sealed() == null)) {
            return Refused.conflict("", "key '" + key.name() + "' was replaced meanwhile: send the request again");
        }
        Refused shared = rotate.supplied() == null
                ? null
                : SuppliedSecretRules.refuseTaken(tenant, Map.of(rotate.hash(), key.name()), "secret");
        if (shared != null) {
            return shared;
        }
        Key.Secret fresh = new Key.Secret(
                pending.nextId(), rotate.hash(), pending.timeMs(), /* endsMs= */ 0, pending.key(), rotate.sealed());
        Key rotated =
                key.withSecrets(fresh, rotate.oldValidMs() > 0 ? key.secret().endingAt(endsMs) : null);
        replace(pending, tenant, rotated);
        pending.changes.add(Change.create("secret of key " + key.name()));
        if (rotated.old() == null) {
            pending.changes.add(Change.delete("old secret of key " + key.name()));
            KeptKeyRules.eraseSharing(pending, tenant, Stream.of(key.secret()), Set.of());
        }
        return null;
    }

    /**
     * Returns whether the command retries a rotation that was already applied: the key has the supplied secret, and no
     * old one that outlasts {@code endsMs}.
     */
    private static boolean isDone(Key key, ControlCommand.RotateKey rotate, long endsMs) {
        Key.Secret old = key.old();
        return rotate.supplied() != null
                && key.secret().hash().equals(rotate.hash())
                && (old == null || old.endsMs() <= endsMs);
    }

    public static @Nullable Refused endSecret(ChangeSet pending, ControlCommand.EndSecret end) {
        TenantRecord tenant = pending.state().tenant(end.tenant());
        Key key = tenant == null ? null : tenant.keys().get(end.key());
        if (tenant == null || key == null) {
            return missing(tenant, end.tenant(), end.key());
        }
        Key.Secret old = key.old();
        Key.Secret ending = end.old() ? old : key.secret();
        if (old == null || ending == null || (end.id() != 0 && end.id() != ending.id())) {
            return Refused.notFound(
                    "key '" + key.name() + "' has one valid secret only: to end that one, revoke the key"
                            + " (DELETE /v1/tenants/" + tenant.name() + "/keys/" + key.name() + ")");
        }
        replace(pending, tenant, key.withSecrets(end.old() ? key.secret() : old.endingAt(0), null));
        pending.changes.add(Change.delete((end.old() ? "old" : "new") + " secret of key " + key.name()));
        KeptKeyRules.eraseSharing(pending, tenant, Stream.of(ending), Set.of());
        return null;
    }

    private static void replace(ChangeSet pending, TenantRecord tenant, Key key) {
        pending.tenant = tenant.withKeys(tenant.keyTable().with(List.of(key)), pending.timeMs());
    }

    static Refused missing(@Nullable TenantRecord tenant, String tenantName, String key) {
        return tenant == null
                ? TenantRules.noTenant(tenantName)
                : Refused.notFound("tenant '" + tenantName + "' has no key '" + key + "'");
    }

    public static @Nullable Refused add(ChangeSet pending, ControlCommand.AddKey add) {
        TenantRecord tenant = pending.state().tenant(add.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(add.tenant());
        }
        pending.tenant = tenant;
        Key known = tenant.keys().get(add.key().name());
        if (known != null) {
            return repeats(known, add) ? null : taken("name", tenant, known.name());
        }
        pending.created = true;
        Refused refused = put(pending, List.of(add.key()), "secret");
        SigningSpec signing = add.signing();
        return refused == null && signing != null ? sign(pending, add.key().name(), signing) : refused;
    }

    private static boolean repeats(Key key, ControlCommand.AddKey add) {
        Key.Signing has = key.signing();
        SigningSpec wanted = add.signing();
        return !key.isOfDevice()
                && SuppliedSecretRules.repeats(key, add.key())
                && Objects.equals(has == null ? null : has.group(), wanted == null ? null : wanted.group());
    }

    /** Turns the API key that was just added into a signing key. */
    private static @Nullable Refused sign(ChangeSet pending, String name, SigningSpec signing) {
        TenantRecord tenant = Objects.requireNonNull(pending.tenant);
        if (tenant.id() != signing.tenantId()) {
            return Refused.conflict(
                    "", "tenant '" + tenant.name() + "' was replaced meanwhile: send the request again");
        }
        Refused refused = refuseSigning(tenant, signing.group());
        if (refused != null) {
            return refused;
        }
        replace(
                pending,
                tenant,
                Objects.requireNonNull(tenant.keys().get(name))
                        .signedBy(new Key.Signing(signing.accessKeyId(), signing.group()), signing.sealed()));
        return null;
    }

    /** Returns why the tenant cannot have another signing key with this home group, or null. */
    static @Nullable Refused refuseSigning(TenantRecord tenant, String group) {
        if (tenant.keyTable().totals().signing() >= Bounds.SIGNING_KEYS_PER_TENANT) {
            return tooMany(tenant, "too many signing keys", Bounds.SIGNING_KEYS_PER_TENANT);
        }
        if (!tenant.groups().containsKey(group)) {
            return Refused.invalid(
                    "signing.group", "tenant '" + tenant.name() + "' has no group '" + group + "': make it first");
        }
        return null;
    }

    /** Stores a signing key's secret again, encrypted with another key of the cluster's secret. */
    public static @Nullable Refused seal(ChangeSet pending, ControlCommand.SealSecret seal) {
        TenantRecord tenant = pending.state().tenant(seal.tenant());
        Key key = tenant == null ? null : tenant.keys().get(seal.key());
        if (tenant != null && key != null) {
            replace(pending, tenant, key.sealedAs(seal.id(), seal.sealed()));
        }
        if (tenant != null) {
            KeptKeyRules.seal(pending, tenant.id(), seal.key(), seal.id(), seal.sealed());
        }
        return null;
    }

    /**
     * Removes the API key if it has expired. It checks the time again, because the name may belong to another key by
     * now.
     */
    public static @Nullable Refused expire(ChangeSet pending, ControlCommand.ExpireKey expire) {
        TenantRecord tenant = pending.state().tenant(expire.tenant());
        Key key = tenant == null ? null : tenant.keys().get(expire.key());
        if (tenant != null && key != null && key.expiresMs() <= pending.timeMs()) {
            remove(pending, tenant, List.of(key));
        }
        return null;
    }

    /** Revokes an API key permanently. That also erases each soft-deleted key of the same name. */
    public static @Nullable Refused revoke(ChangeSet pending, ControlCommand.RevokeKey revoke) {
        return revoke(pending, revoke, List.of());
    }

    static @Nullable Refused revoke(ChangeSet pending, ControlCommand.RevokeKey revoke, List<Long> sparedIds) {
        TenantRecord tenant = pending.state().tenant(revoke.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(revoke.tenant());
        }
        Set<Key> ended = KeptKeyRules.keys(pending).endedBy(tenant, revoke.key(), revoke.made(), sparedIds);
        if (ended.isEmpty()) {
            return missing(tenant, tenant.name(), revoke.key());
        }
        remove(
                pending,
                tenant,
                ended.stream()
                        .filter(key -> key.equals(tenant.keys().get(key.name())))
                        .toList());
        KeptKeyRules.keys(pending).of(tenant.id()).values().stream()
                .filter(kept -> ended.contains(kept.key()))
                .forEach(kept -> KeptKeyRules.erase(pending, kept, "revoked"));
        KeptKeyRules.eraseSharing(pending, tenant, ended.stream().flatMap(Key::secrets), ended);
        return null;
    }

    private static void remove(ChangeSet pending, TenantRecord tenant, List<Key> keys) {
        keys.forEach(each -> pending.changes.add(Change.delete("key " + each.name())));
        pending.tenant = tenant.withKeys(tenant.keyTable().without(keys), pending.timeMs());
    }
}
