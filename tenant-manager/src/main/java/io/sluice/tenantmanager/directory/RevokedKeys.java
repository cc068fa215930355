package io.sluice.tenantmanager.directory;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The secrets that were revoked last, while this node runs: so people learn that a client still uses one. Safe for any
 * thread.
 */
final class RevokedKeys {
    private static final int MAX = 1_000;

    /** Tenants may have the same supplied secret. */
    private record Shown(String tenant, String hash) {}

    private final Map<Shown, String> keyNames = newest();
    private final Map<String, String> tenantsByAccessKeyId = newest();
    private volatile BiConsumer<String, String> listener = (tenant, key) -> {};

    private static <K> Map<K, String> newest() {
        return new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, String> eldest) {
                return size() > MAX;
            }
        };
    }

    synchronized void addSigner(String accessKeyId, String tenant) {
        tenantsByAccessKeyId.put(accessKeyId, tenant);
    }

    /** Returns the tenant that had this signing key, or an empty string. A signed request names no tenant. */
    synchronized String tenantOf(String accessKeyId) {
        return tenantsByAccessKeyId.getOrDefault(accessKeyId, "");
    }

    /** @param told the names of tenant and key, each time that somebody uses a revoked secret */
    void onUse(BiConsumer<String, String> told) {
        listener = told;
    }

    synchronized void add(String tenant, String key, String hash) {
        keyNames.put(new Shown(tenant, hash), key);
    }

    /** Somebody was refused with a secret that has this hash. */
    void refused(String tenant, byte[] hash) {
        String key;
        synchronized (this) {
            key = keyNames.get(new Shown(tenant, HexFormat.of().formatHex(hash)));
        }
        if (key != null) {
            listener.accept(tenant, key);
        }
    }
}
