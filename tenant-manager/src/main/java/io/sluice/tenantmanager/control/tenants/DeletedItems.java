package io.sluice.tenantmanager.control.tenants;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The deleted queues and groups of all tenants.
 *
 * <p><i>Invariants:</i> the group of a deleted queue lives or is kept. <i>Confined to:</i> written by the apply thread
 * alone; read by any thread.
 */
public final class DeletedItems {
    private final Map<Long, NavigableMap<Long, DeletedItem>> byTenant = new ConcurrentSkipListMap<>();
    private final AtomicLong heapBytes = new AtomicLong();

    /** By id. */
    public NavigableMap<Long, DeletedItem> of(long tenantId) {
        return Collections.unmodifiableNavigableMap(byTenant.getOrDefault(tenantId, Collections.emptyNavigableMap()));
    }

    public List<DeletedItem> all() {
        return byTenant.values().stream()
                .flatMap(items -> items.values().stream())
                .toList();
    }

    public boolean isEmpty() {
        return byTenant.isEmpty();
    }

    /** About the heap of these records. */
    public long heapBytes() {
        return heapBytes.get();
    }

    public void put(DeletedItem item) {
        remove(item);
        byTenant.computeIfAbsent(item.tenantId(), any -> new ConcurrentSkipListMap<>())
                .put(item.id(), item);
        heapBytes.addAndGet(DefinitionSizes.inControl(item.parts()));
    }

    public void remove(DeletedItem item) {
        Map<Long, DeletedItem> items = byTenant.get(item.tenantId());
        if (items != null && items.remove(item.id()) != null) {
            heapBytes.addAndGet(-DefinitionSizes.inControl(item.parts()));
            if (items.isEmpty()) {
                byTenant.remove(item.tenantId());
            }
        }
    }

    void load(@Nullable List<DeletedItem> stored) {
        all().forEach(this::remove);
        if (stored != null) {
            stored.forEach(this::put);
        }
    }

    /** Puts off the end of every grace period. */
    public void keepLonger(long moreMs) {
        load(all().stream()
                .map(item -> new DeletedItem(
                        item.id(),
                        item.tenantId(),
                        item.queue(),
                        item.parts(),
                        item.deletedMs(),
                        item.deletedBy(),
                        item.eraseMs() + moreMs,
                        item.contents()))
                .toList());
    }
}
