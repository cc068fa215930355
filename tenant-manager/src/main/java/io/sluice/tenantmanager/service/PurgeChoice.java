package io.sluice.tenantmanager.service;

import io.sluice.tenantmanager.control.DeletedTenant;
import io.sluice.tenantmanager.control.TenantContents;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The deleted tenant to purge next. Kept data gives way before it takes the room of living tenants. Pure. */
record PurgeChoice(DeletedTenant tenant, String reason) {
    private static final String DUE = "grace period ended";

    /** Less would give no segment back. */
    private static final long KEPT_ON_SHORT_DISK_BYTES = 16 << 20;

    /** A reference takes about 6 bytes, so kept messages get a seventh of the memory for backlogs. */
    private static final int HEAP_BYTES_A_MESSAGE = 256;

    /**
     * @param freeQueues for which the heap has room beside those of living tenants
     * @param freeDiskBytes on the fullest node
     */
    record Room(long freeQueues, long heapBytes, long freeDiskBytes, boolean diskShort) {}

    static Optional<PurgeChoice> next(List<DeletedTenant> kept, long nowMs, Room room) {
        ToLongFunction<DeletedTenant> definitions = each -> 1L
                + each.record().groups().size()
                + each.record().queueCount()
                + each.record().keys().size();
        ToLongFunction<DeletedTenant> messages = each -> contents(each).messages();
        ToLongFunction<DeletedTenant> bytes = each -> contents(each).bytes();
        // The largest one is exempt: it fitted while it lived.
        long mostMessages = largest(kept, messages) + room.heapBytes() / HEAP_BYTES_A_MESSAGE;
        long mostBytes = room.diskShort() ? KEPT_ON_SHORT_DISK_BYTES : largest(kept, bytes) + room.freeDiskBytes();
        return kept.stream()
                .filter(each -> each.purgeMs() <= nowMs)
                .findFirst()
                .map(due -> new PurgeChoice(due, DUE))
                .or(() -> over(kept, definitions, room.freeQueues() / 2, "memory needed for queues"))
                .or(() -> over(kept, messages, mostMessages, "memory needed for messages"))
                .or(() -> over(kept, bytes, mostBytes, "disk space needed"));
    }

    boolean isEarly() {
        return !reason.equals(DUE);
    }

    private static TenantContents contents(DeletedTenant tenant) {
        return Objects.requireNonNullElse(tenant.contents(), TenantContents.NONE);
    }

    private static long largest(List<DeletedTenant> kept, ToLongFunction<DeletedTenant> size) {
        return kept.stream().mapToLong(size).max().orElse(0);
    }

    /** The oldest of at least average size, since purging small ones would not help. */
    private static Optional<PurgeChoice> over(
            List<DeletedTenant> kept, ToLongFunction<DeletedTenant> size, long most, String reason) {
        long sum = kept.stream().mapToLong(size).sum();
        return kept.stream()
                .filter(each -> sum > most && size.applyAsLong(each) >= sum / kept.size())
                .min(Comparator.comparingLong(DeletedTenant::deletedMs))
                .map(oldest -> new PurgeChoice(oldest, reason));
    }
}
