package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the login that belongs to a tenant's name and the secret of an API key. It has the valid secrets of all tenants
 * in one map, keyed by the name and the secret's SHA-256. The duration of a lookup therefore reveals neither a secret
 * nor whether the tenant exists. Any thread may read it; one thread changes it.
 */
final class SecretIndex {
    private final Map<Shown, AuthResult.Granted> grants = new ConcurrentHashMap<>();

    private record Shown(String tenant, String hash) {}

    static Principal principal(TenantRecord tenant, Key key) {
        return new Principal(tenant.id(), tenant.name(), key.name(), CompiledPermissions.of(key.permissions()));
    }

    AuthResult.@Nullable Granted find(String tenant, byte[] hash) {
        return grants.get(new Shown(tenant, HexFormat.of().formatHex(hash)));
    }

    void put(TenantRecord tenant, Key key) {
        Principal principal = principal(tenant, key);
        key.secrets()
                .forEach(secret -> grants.put(
                        new Shown(tenant.name(), secret.hash()),
                        new AuthResult.Granted(principal, secret.id(), key.seed())));
    }

    void remove(String tenant, Key.Secret secret) {
        grants.computeIfPresent(
                new Shown(tenant, secret.hash()),
                (same, granted) -> granted.secretId() == secret.id() ? null : granted);
    }
}
