package io.sluice.gateway.trace;

import io.sluice.tenantmanager.spi.TraceStep;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The newest events of each tenant. When all together are too many, the tenants that have most lose their oldest.
 *
 * <p>Safe for any thread.
 */
final class TraceHistory {
    private final int maxOfTenant;
    private final int maxOfAll;
    private final Map<Long, ArrayDeque<Entry>> tenants = new HashMap<>();
    private final Set<Long> shortened = new HashSet<>();
    private int count;

    record Entry(long timeUs, MessageMark mark, TraceStep step) {}

    TraceHistory(int maxOfTenant, int maxOfAll) {
        this.maxOfTenant = maxOfTenant;
        this.maxOfAll = maxOfAll;
    }

    synchronized void add(long tenantId, Entry entry) {
        ArrayDeque<Entry> own = tenants.computeIfAbsent(tenantId, any -> new ArrayDeque<>());
        own.addLast(entry);
        count++;
        trim(tenantId, own, maxOfTenant);
        if (count > maxOfAll) {
            makeRoom();
        }
    }

    /**
     * Evicts a quarter of the events at once, because it visits all tenants. It copies the deques, because they never
     * shrink their arrays.
     */
    private void makeRoom() {
        while (count > maxOfAll / 4 * 3) {
            int max = tenants.values().stream().mapToInt(ArrayDeque::size).max().orElse(0) * 3 / 4;
            tenants.replaceAll((tenantId, own) -> trim(tenantId, own, max) ? new ArrayDeque<>(own) : own);
        }
    }

    private boolean trim(long tenantId, ArrayDeque<Entry> own, int max) {
        if (own.size() <= max) {
            return false;
        }
        shortened.add(tenantId);
        while (own.size() > max) {
            own.removeFirst();
            count--;
        }
        return true;
    }

    /** Returns a copy of the tenant's events, the oldest first. */
    synchronized List<Entry> of(long tenantId) {
        ArrayDeque<Entry> own = tenants.get(tenantId);
        return own == null ? List.of() : List.copyOf(own);
    }

    synchronized boolean isShortened(long tenantId) {
        return shortened.contains(tenantId);
    }

    synchronized void forget(long tenantId) {
        ArrayDeque<Entry> own = tenants.remove(tenantId);
        count -= own == null ? 0 : own.size();
        shortened.remove(tenantId);
    }
}
