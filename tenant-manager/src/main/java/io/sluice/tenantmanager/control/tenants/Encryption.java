package io.sluice.tenantmanager.control.tenants;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The control shard's state for encryption at rest. Each tenant has a <em>storage key</em>, which encrypts its message
 * bodies. Immutable.
 *
 * @param enabled whether new bodies are encrypted; the keys stay when it is switched off
 * @param keys storage keys by tenant id
 */
public record Encryption(boolean enabled, SortedMap<Long, WrappedKey> keys) {
    public static final Encryption NONE = new Encryption(false, new TreeMap<>());

    /**
     * A storage key, encrypted with a key of the cluster's secret.
     *
     * @param clusterKey id of that key
     * @param sealed in Base64
     */
    public record WrappedKey(String clusterKey, String sealed) {}

    public Encryption {
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }

    public boolean isUnused() {
        return !enabled && keys.isEmpty();
    }

    public Encryption without(long tenantId) {
        SortedMap<Long, WrappedKey> left = new TreeMap<>(keys);
        return left.remove(tenantId) == null ? this : new Encryption(enabled, left);
    }
}
