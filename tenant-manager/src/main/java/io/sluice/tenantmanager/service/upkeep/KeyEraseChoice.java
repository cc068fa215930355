package io.sluice.tenantmanager.service.upkeep;

import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Chooses the soft-deleted API keys that {@link ItemEraser} erases for good. These are the ones whose grace period for
 * an undeletion has ended, and the oldest ones of a tenant that has too many. If heap is short, the tenant whose keys
 * use the most loses its oldest ones first. It has no side effects.
 */
final class KeyEraseChoice {
    /** The maximum number of soft-deleted API keys of a tenant. Revoking a key for good scans all of them. */
    static final int MAX_PER_TENANT = Bounds.KEYS_PER_TENANT;

    /** The API keys of one tenant, oldest deletion first, and their total heap. */
    private record TenantItems(ArrayDeque<KeptKey> keys, long bytes) {}

    private KeyEraseChoice() {}

    /**
     * Returns the ids of the API keys to erase, by tenant id and reason.
     *
     * @param keys the soft-deleted keys; those of each tenant are in the order of their ids
     * @param heapBytes the heap that all of them together may use
     */
    static Map<Long, Map<String, List<Long>>> of(List<KeptKey> keys, long nowMs, long heapBytes) {
        Map<Long, Map<String, List<Long>>> chosen = new TreeMap<>();
        Map<Long, ArrayDeque<KeptKey>> byTenant = new TreeMap<>();
        for (KeptKey kept : keys) {
            if (kept.untilMs() <= nowMs) {
                choose(kept, EraseChoice.DUE, chosen);
            } else {
                byTenant.computeIfAbsent(kept.tenantId(), any -> new ArrayDeque<>())
                        .add(kept);
            }
        }
        PriorityQueue<TenantItems> tenants =
                new PriorityQueue<>(Comparator.comparingLong(TenantItems::bytes).reversed());
        for (ArrayDeque<KeptKey> own : byTenant.values()) {
            while (own.size() > MAX_PER_TENANT) {
                choose(own.remove(), "too many are kept", chosen);
            }
            tenants.add(new TenantItems(
                    own, own.stream().mapToLong(KeptKey::heapBytes).sum()));
        }
        long sum = tenants.stream().mapToLong(TenantItems::bytes).sum();
        while (sum > heapBytes) {
            TenantItems largest = tenants.remove();
            KeptKey kept = largest.keys.remove();
            choose(kept, "memory needed", chosen);
            sum -= kept.heapBytes();
            tenants.add(new TenantItems(largest.keys, largest.bytes - kept.heapBytes()));
        }
        return chosen;
    }

    private static void choose(KeptKey kept, String reason, Map<Long, Map<String, List<Long>>> chosen) {
        chosen.computeIfAbsent(kept.tenantId(), any -> new TreeMap<>())
                .computeIfAbsent(reason, any -> new ArrayList<>())
                .add(kept.id());
    }
}
