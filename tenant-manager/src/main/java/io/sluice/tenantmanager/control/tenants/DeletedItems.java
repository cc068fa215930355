package io.sluice.tenantmanager.control.tenants;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The deleted queues and groups of all tenants.
 *
 * <p><i>Invariants:</i> the group of a deleted queue lives or is kept. <i>Confined to:</i> written by the apply thread
 * alone; read by any thread.
 */
public final class DeletedItems {
    private final Map<Long, NavigableMap<Long, DeletedItem>> byTenant = new ConcurrentSkipListMap<>();
    private final Set<Long> keptIds = ConcurrentHashMap.newKeySet();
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

    /** Whether the group or the queue with this id is a deleted item, or a partition of one. */
    public boolean keeps(long id) {
        return keptIds.contains(id);
    }

    private static Stream<Long> idsOf(DeletedItem item) {
        return item.parts().stream()
                .map(part -> item.isGroup() ? part.id() : item.queueIn(part).id());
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
        idsOf(item).forEach(keptIds::add);
        heapBytes.addAndGet(DefinitionSizes.inControl(item.parts()));
    }

    public void remove(DeletedItem item) {
        Map<Long, DeletedItem> items = byTenant.get(item.tenantId());
        DeletedItem removed = items == null ? null : items.remove(item.id());
        if (items != null && removed != null) {
            idsOf(removed).forEach(keptIds::remove);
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
