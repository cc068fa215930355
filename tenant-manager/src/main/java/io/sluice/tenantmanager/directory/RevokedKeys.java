package io.sluice.tenantmanager.directory;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Remembers the hashes of the last 1,000 revoked secrets of API keys, in memory. When a login fails, the node can then
 * tell the operator that a client still uses a revoked secret, and of which key. Safe for any thread.
 */
final class RevokedKeys {
    private static final int MAX = 1_000;

    /** Includes the tenant, because two tenants may have supplied the same secret. */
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

    /** Remembers the tenant of a revoked signing key. */
    synchronized void addSigner(String accessKeyId, String tenant) {
        tenantsByAccessKeyId.put(accessKeyId, tenant);
    }

    /** Returns the tenant that had this signing key, or an empty string. A signed request names no tenant. */
    synchronized String tenantOf(String accessKeyId) {
        return tenantsByAccessKeyId.getOrDefault(accessKeyId, "");
    }

    /**
     * @param listener receives the names of the tenant and the API key each time that a client uses a revoked secret
     */
    void onUse(BiConsumer<String, String> listener) {
        this.listener = listener;
    }

    synchronized void add(String tenant, String key, String hash) {
        keyNames.put(new Shown(tenant, hash), key);
    }

    /** Notifies the listener if a refused login has used a revoked secret with this hash. */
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
