package io.sluice.tenantmanager.service.upkeep;

import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the soft-deleted tenants that {@link TenantPurger} <em>purges</em>, which erases them for good. A tenant can
 * be undeleted during its grace period. It is purged when that period ends, or earlier if active tenants need its heap
 * or disk. This class has no side effects, and an instance serves one choice.
 *
 * <p><em>Invariants:</em> a tenant is <em>guaranteed</em> if the operator has chosen its grace period explicitly. It is
 * never purged early, and its heap and disk reduce the capacity for the others.
 */
final class PurgeChoice {
    private static final String DUE = "grace period ended";
    private static final String HEAP = "memory needed for queues";
    private static final String DISK = "disk space needed";

    /** Soft-deleted tenants may use this much disk even if a disk is short. Purging less would free no log segment. */
    private static final long KEPT_ON_SHORT_DISK_BYTES = 16 << 20;

    /**
     * Soft-deleted tenants may always use 1/64 of the heap, so that a nearly full heap does not end the grace period of
     * small tenants.
     */
    private static final int HEAP_PARTS_ALWAYS_KEPT = 64;

    private final List<Kept> guaranteed = new ArrayList<>();
    /** The tenants that may be purged early, by id. */
    private final Map<Long, Kept> others = new LinkedHashMap<>();

    private final List<Purge> purges = new ArrayList<>();

    /**
     * A soft-deleted tenant.
     *
     * @param messages the number of its messages, from {@code Offboarding.messagesOf}
     * @param heapBytes what a purge would free
     */
    record Kept(DeletedTenant tenant, long messages, long heapBytes) {
        long id() {
            return tenant.record().id();
        }

        long deletedMs() {
            return tenant.deletedMs();
        }

        long diskBytes() {
            TenantContents contents = tenant.contents();
            return contents == null ? 0 : contents.bytes();
        }
    }

    /**
     * The resources that are available for soft-deleted tenants.
     *
     * @param freeHeapBytes the part of the heap account that active tenants do not use
     * @param heapBytes the size of this node's heap
     * @param freeDiskBytes the free disk space of the fullest node
     */
    record Capacity(long freeHeapBytes, long heapBytes, long freeDiskBytes, boolean diskShort) {}

    record Purge(Kept kept, String reason) {
        boolean isEarly() {
            return !reason.equals(DUE);
        }
    }

    private PurgeChoice() {}

    /**
     * Returns the purges in the order in which they should happen.
     *
     * @param added a tenant that is about to be deleted, or null. It is among the result if it does not fit, even with
     *     a chosen grace period.
     */
    static List<Purge> of(List<Kept> kept, @Nullable Kept added, long nowMs, Capacity capacity) {
        PurgeChoice choice = new PurgeChoice();
        for (Kept each : kept) {
            if (each.tenant.purgeMs() <= nowMs) {
                choice.purges.add(new Purge(each, DUE));
            } else if (each.tenant.hasChosenGrace()) {
                choice.guaranteed.add(each);
            } else {
                choice.others.put(each.id(), each);
            }
        }
        if (added != null) {
            choice.others.put(added.id(), added);
        }
        choice.fitDisk(capacity);
        choice.fitHeap(Math.max(capacity.heapBytes / HEAP_PARTS_ALWAYS_KEPT, capacity.freeHeapBytes / 2));
        return choice.purges;
    }

    /**
     * Returns whether a tenant that is about to be deleted would fit if there were no tenants with a chosen grace
     * period.
     */
    static boolean fitsWithoutGuaranteed(List<Kept> kept, Kept added, long nowMs, Capacity capacity) {
        List<Kept> others =
                kept.stream().filter(each -> !each.tenant.hasChosenGrace()).toList();
        return of(others, added, nowMs, capacity).stream().noneMatch(each -> each.kept.id() == added.id());
    }

    /** Purges the oldest tenants of at least average size, since purging small ones would not help. */
    private void fitDisk(Capacity capacity) {
        long guaranteedBytes = sum(guaranteed, Kept::diskBytes);
        while (true) {
            long bytes = sum(others.values(), Kept::diskBytes);
            // The largest tenant is exempt, because it fitted before its deletion.
            long largestBytes = Math.max(largestOnDisk(guaranteed), largestOnDisk(others.values()));
            long maxBytes = capacity.diskShort ? 0 : largestBytes + capacity.freeDiskBytes - guaranteedBytes;
            if (bytes <= Math.max(maxBytes, KEPT_ON_SHORT_DISK_BYTES)) {
                return;
            }
            Kept oldest = others.values().stream()
                    .filter(each -> each.diskBytes() >= bytes / others.size())
                    .min(Comparator.comparingLong(Kept::deletedMs))
                    .orElseThrow();
            purge(oldest, DISK);
        }
    }

    private void fitHeap(long maxBytes) {
        long roomBytes = maxBytes - sum(guaranteed, Kept::heapBytes);
        List<Kept> inOrder = inOrderForHeap();
        // No other tenant is purged in vain for one that can never fit.
        inOrder.stream().filter(each -> each.heapBytes > roomBytes).forEach(each -> purge(each, HEAP));
        long bytes = sum(others.values(), Kept::heapBytes);
        for (Kept each : inOrder) {
            if (bytes > roomBytes && others.containsKey(each.id())) {
                purge(each, HEAP);
                bytes -= each.heapBytes;
            }
        }
    }

    /**
     * Returns the tenants in the order in which they are purged for heap. All tenants without messages come first.
     * Within each of the two classes, a tenant that is about to be deleted with a chosen grace period comes last.
     * Before it comes the most recently deleted tenant with messages, since a mistaken deletion is mostly noticed soon.
     * The others are ordered by their number of messages, and then oldest first.
     */
    private List<Kept> inOrderForHeap() {
        long latestMs = others.values().stream()
                .filter(each -> each.messages > 0)
                .mapToLong(Kept::deletedMs)
                .max()
                .orElse(0);
        return others.values().stream()
                .sorted(Comparator.<Kept, Boolean>comparing(each -> each.messages > 0)
                        .thenComparing(each -> each.tenant.hasChosenGrace())
                        .thenComparing(each -> each.messages > 0 && each.deletedMs() == latestMs)
                        .thenComparingLong(Kept::messages)
                        .thenComparingLong(Kept::deletedMs))
                .toList();
    }

    private void purge(Kept kept, String reason) {
        others.remove(kept.id());
        purges.add(new Purge(kept, reason));
    }

    private static long largestOnDisk(Collection<Kept> some) {
        return some.stream().mapToLong(Kept::diskBytes).max().orElse(0);
    }

    private static long sum(Collection<Kept> some, ToLongFunction<Kept> size) {
        return some.stream().mapToLong(size).sum();
    }
}
