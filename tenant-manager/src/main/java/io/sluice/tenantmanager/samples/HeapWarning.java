package io.sluice.tenantmanager.samples;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An early warning that a node is running out of heap. The heap limit of a single tenant falls as the node fills, so
 * the largest tenant is refused first. The warning appears if that tenant would be over its limit once all tenants use
 * a quarter more heap.
 *
 * @param use the kind of state that takes the most heap: within this tenant if it has more than half of the used heap,
 *     and otherwise over all tenants
 */
public record HeapWarning(String tenant, HeapUse use, String detail) {
    private static final double GROWTH = 1.25;

    /**
     * Returns the warning for this account, if any.
     *
     * @param names returns a tenant's name; null for deleted tenants, and for heap that belongs to no tenant
     */
    public static Optional<HeapWarning> of(HeapAccount account, LongFunction<@Nullable String> names) {
        long soonBytes = (long) (GROWTH * account.usedBytes());
        long soonLimitBytes = account.shareBytes(soonBytes);
        return account.tenants().stream()
                .map(id -> Map.entry(id, account.heldBytes(id)))
                .filter(held -> GROWTH * held.getValue() > soonLimitBytes)
                .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                .flatMap(
                        held -> Optional.ofNullable(names.apply(held.getKey()))
                                .map(name -> describe(account, held.getKey(), name))
                                .stream())
                .findFirst();
    }

    private static HeapWarning describe(HeapAccount account, long tenantId, String name) {
        HeapUse own = largest(use -> account.heldBytes(tenantId, use));
        HeapUse common = largest(use -> account.tenants().stream()
                .mapToLong(id -> account.heldBytes(id, use))
                .sum());
        HeapUse cause = 2 * account.heldBytes(tenantId) > account.usedBytes() ? own : common;
        String detail = String.format(
                Locale.ROOT,
                "%s uses %.1f MB, mostly for %s, and may use %.1f MB. That limit falls as the node fills: all tenants"
                        + " use %.0f of %.0f MB, mostly for %s. Raise SLUICE_HEAP, or %s.",
                name,
                account.heldBytes(tenantId) / 1e6,
                own.label(),
                account.shareBytes() / 1e6,
                account.usedBytes() / 1e6,
                account.capacityBytes() / 1e6,
                common.label(),
                cause.remedy());
        return new HeapWarning(name, cause, detail);
    }

    private static HeapUse largest(ToLongFunction<HeapUse> bytes) {
        return Arrays.stream(HeapUse.values())
                .max(Comparator.comparingLong(bytes))
                .orElseThrow();
    }
}
