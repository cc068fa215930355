package io.sluice.tenantmanager.control.tenants;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by audit records and purge receipts, so that a full list of them first evicts the entries about
 * <em>short-lived</em> tenants. Otherwise the many tenants that tests create would displace the history of real ones. A
 * tenant is short-lived if it was deleted within a week of its creation. If its delete request named a grace period,
 * that counts as part of its life.
 */
public interface ShortLived {
    long MAX_LIFE_MS = TimeUnit.DAYS.toMillis(7);

    /** This many of the newest entries about short-lived tenants are not evicted first, so they can still be read. */
    int SPARED_COUNT = 1_000;

    /** The messages that the tenant had at its deletion, or null if it is not short-lived. */
    @Nullable
    Long shortLivedMessages();

    /**
     * Returns the oldest entry of the short-lived tenant with the fewest messages, unless all are spared.
     *
     * @param entries the oldest first
     */
    static <T extends ShortLived> Optional<T> firstToEvict(Collection<T> entries) {
        List<T> marked = entries.stream()
                .filter(each -> each.shortLivedMessages() != null)
                .toList();
        Comparator<T> byMessages = Comparator.comparingLong(each -> Objects.requireNonNull(each.shortLivedMessages()));
        return marked.subList(0, Math.max(0, marked.size() - SPARED_COUNT)).stream()
                .reduce((older, newer) -> byMessages.compare(older, newer) <= 0 ? older : newer);
    }
}
