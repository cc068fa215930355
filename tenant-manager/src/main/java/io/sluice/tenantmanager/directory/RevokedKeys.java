package io.sluice.tenantmanager.directory;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Remembers the most recently revoked secrets in memory, so that the node can report a client that still uses one. Safe
 * for any thread.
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
