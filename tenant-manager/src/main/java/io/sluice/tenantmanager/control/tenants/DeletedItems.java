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
 * The part of the control state that lists the soft-deleted queues, groups and subscriptions of all tenants. These can
 * still be undeleted; names call them <em>kept</em>.
 *
 * <p><i>Invariants:</i> the group of a soft-deleted queue is live or soft-deleted. <i>Confined to:</i> written by the
 * apply thread alone; read by any thread.
 */
public final class DeletedItems {
    private final Map<Long, NavigableMap<Long, DeletedItem>> byTenant = new ConcurrentSkipListMap<>();
    private final Map<Long, NavigableMap<Long, DeletedItem>> subscriptionsByQueue = new ConcurrentHashMap<>();
    private final Set<Long> keptIds = ConcurrentHashMap.newKeySet();
    private final AtomicLong heapBytes = new AtomicLong();

    /** Returns a tenant's soft-deleted items, by id. */
    public NavigableMap<Long, DeletedItem> of(long tenantId) {
        return Collections.unmodifiableNavigableMap(byTenant.getOrDefault(tenantId, Collections.emptyNavigableMap()));
    }

    public List<DeletedItem> all() {
        return byTenant.values().stream()
                .flatMap(items -> items.values().stream())
                .toList();
    }

    /** The deleted subscriptions of the queue whose partition 0 has this id, the oldest first. */
    public List<DeletedItem> subscriptionsOf(long queueId) {
        return List.copyOf(subscriptionsByQueue
                .getOrDefault(queueId, Collections.emptyNavigableMap())
                .values());
    }

    /** Whether the group or the queue with this id is a deleted item, or a partition of one. */
    public boolean keeps(long id) {
        return keptIds.contains(id);
    }

    private static Stream<Long> idsOf(DeletedItem item) {
        return item.parts().stream()
                .filter(part -> !item.isSubscription())
                .map(part -> item.isGroup() ? part.id() : item.queueIn(part).id());
    }

    public boolean isEmpty() {
        return byTenant.isEmpty();
    }

    /** Returns the estimated heap of these records. */
    public long heapBytes() {
        return heapBytes.get();
    }

    public void put(DeletedItem item) {
        remove(item);
        byTenant.computeIfAbsent(item.tenantId(), any -> new ConcurrentSkipListMap<>())
                .put(item.id(), item);
        idsOf(item).forEach(keptIds::add);
        if (item.isSubscription()) {
            subscriptionsByQueue
                    .computeIfAbsent(item.queueIn(item.home()).id(), any -> new ConcurrentSkipListMap<>())
                    .put(item.id(), item);
        }
        heapBytes.addAndGet(DefinitionSizes.inControl(item.parts()));
    }

    public void remove(DeletedItem item) {
        Map<Long, DeletedItem> items = byTenant.get(item.tenantId());
        DeletedItem removed = items == null ? null : items.remove(item.id());
        if (items != null && removed != null) {
            idsOf(removed).forEach(keptIds::remove);
            if (removed.isSubscription()) {
                subscriptionsByQueue.computeIfPresent(
                        removed.queueIn(removed.home()).id(), (queueId, others) -> {
                            others.remove(removed.id());
                            return others.isEmpty() ? null : others;
                        });
            }
            heapBytes.addAndGet(-DefinitionSizes.inControl(removed.parts()));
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

    /** Extends every grace period. */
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
                        item.contents(),
                        item.subscription()))
                .toList());
    }
}
