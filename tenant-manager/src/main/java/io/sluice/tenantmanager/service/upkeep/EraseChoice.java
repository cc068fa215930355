package io.sluice.tenantmanager.service.upkeep;

import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.tenants.DefinitionSizes;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Chooses the soft-deleted queues, groups and subscriptions that {@link ItemEraser} erases for good. A soft-deleted
 * item can be undeleted during its <em>grace period</em>. It is erased when that period ends, or earlier if heap, disk
 * or a quota is short. Early erasures mostly begin with the tenant whose soft-deleted items use the most. It has no
 * side effects, and an instance serves one choice.
 */
final class EraseChoice {
    static final String DUE = "grace period ended";

    /** Soft-deleted items may use this much disk even if a disk is short. Erasing less would free no log segment. */
    private static final long KEPT_ON_SHORT_DISK_BYTES = 16 << 20;

    private final Map<DeletedItem, String> chosen = new TreeMap<>(Comparator.comparingLong(DeletedItem::id));
    private final List<DeletedItem> items;

    /**
     * The resources that are available for soft-deleted items.
     *
     * @param heapBytes the heap that all of them together may use
     * @param freeDiskBytes the free disk space of the fullest node
     * @param storageQuota returns the quota of the tenant with that id; negative for none
     * @param shortLived tests whether the tenant with that id was deleted within a week of its creation, as test
     *     tenants are
     */
    record Capacity(
            long heapBytes,
            long freeDiskBytes,
            boolean diskShort,
            LongUnaryOperator storageQuota,
            LongPredicate shortLived) {}

    /** The items of one tenant in the order of their eviction, and their total size. */
    private record TenantItems(ArrayDeque<DeletedItem> items, long size) {}

    private EraseChoice(List<DeletedItem> items) {
        this.items = items;
    }

    /** Returns the items to erase with their reasons, oldest first. */
    static Map<DeletedItem, String> of(List<DeletedItem> items, long nowMs, Capacity capacity) {
        EraseChoice choice = new EraseChoice(items);
        items.stream().filter(item -> item.eraseMs() <= nowMs).forEach(item -> choice.chosen.put(item, DUE));
        for (List<DeletedItem> own : choice.byTenant(items)) {
            long quota = capacity.storageQuota.applyAsLong(own.get(0).tenantId());
            if (quota >= 0) {
                choice.trim(own, EraseChoice::bytes, quota + largest(own), "more is kept than the storage quota");
            }
            choice.trim(own, item -> item.parts().size(), Bounds.QUEUES_PER_TENANT, "too many are kept");
        }
        choice.fit(capacity);
        return choice.chosen;
    }

    private void fit(Capacity capacity) {
        Map<Boolean, List<DeletedItem>> byShortLived = items.stream()
                .filter(item -> !chosen.containsKey(item))
                .collect(Collectors.partitioningBy(item -> capacity.shortLived.test(item.tenantId())));
        long othersBytes = byShortLived.getOrDefault(false, List.of()).stream()
                .mapToLong(EraseChoice::heapBytes)
                .sum();
        // The items of short-lived tenants go first. Each of many test tenants has little, so erasing from the largest
        // tenant would otherwise hit a customer.
        trim(
                byShortLived.getOrDefault(true, List.of()),
                EraseChoice::heapBytes,
                Math.max(0, capacity.heapBytes - othersBytes),
                "memory needed");
        trim(items, EraseChoice::heapBytes, capacity.heapBytes, "memory needed");
        if (capacity.diskShort) {
            trim(
                    items,
                    item -> item.contents() == null ? KEPT_ON_SHORT_DISK_BYTES + 1 : bytes(item),
                    KEPT_ON_SHORT_DISK_BYTES,
                    "disk space needed");
        } else {
            trim(items, EraseChoice::bytes, capacity.freeDiskBytes + largest(items), "disk space needed");
        }
    }

    /** Chooses further items among {@code some}, until the total size of the rest is at most {@code max}. */
    private void trim(List<DeletedItem> some, ToLongFunction<DeletedItem> size, long max, String reason) {
        if (some.stream().mapToLong(size).sum() <= max) {
            return;
        }
        // An item that can never fit is erased first, so that no other item is erased in vain.
        some.stream().filter(item -> size.applyAsLong(item) > max).forEach(item -> chosen.putIfAbsent(item, reason));
        PriorityQueue<TenantItems> tenants =
                new PriorityQueue<>(Comparator.comparingLong(TenantItems::size).reversed());
        for (List<DeletedItem> own : byTenant(
                some.stream().filter(item -> size.applyAsLong(item) > 0).toList())) {
            // Subscriptions are erased before queues, since each counts the whole backlog that it shares with others.
            own.sort(Comparator.comparing(DeletedItem::mayHaveMessages)
                    .thenComparing(item -> !item.isSubscription())
                    .thenComparingLong(DeletedItem::id));
            tenants.add(new TenantItems(
                    new ArrayDeque<>(own), own.stream().mapToLong(size).sum()));
        }
        long sum = tenants.stream().mapToLong(TenantItems::size).sum();
        while (sum > max) {
            TenantItems largest = tenants.remove();
            DeletedItem item = largest.items.remove();
            chosen.put(item, reason);
            sum -= size.applyAsLong(item);
            tenants.add(new TenantItems(largest.items, largest.size - size.applyAsLong(item)));
        }
    }

    /** Groups the items by tenant, without those that are already chosen. */
    private Collection<List<DeletedItem>> byTenant(List<DeletedItem> some) {
        return some.stream()
                .filter(item -> !chosen.containsKey(item))
                .collect(Collectors.groupingBy(DeletedItem::tenantId))
                .values();
    }

    /**
     * Returns the size of the largest item. That item is exempt from the limits on bytes, because it fitted before its
     * deletion.
     */
    private static long largest(List<DeletedItem> some) {
        return some.stream().mapToLong(EraseChoice::bytes).max().orElse(0);
    }

    private static long bytes(DeletedItem item) {
        return item.contents() == null ? 0 : item.contents().bytes();
    }

    static long heapBytes(DeletedItem item) {
        return DefinitionSizes.inControl(item.parts())
                + (item.contents() == null
                        ? DefinitionSizes.inShards(item.parts())
                        : item.contents().heapBytes());
    }
}
