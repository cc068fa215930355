package io.sluice.tenantmanager.control.tenants;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An audit record or a purge receipt, which may be about a <em>short-lived</em> tenant, such as that of a test. Such a
 * tenant was deleted within a week of its creation. A chosen grace period counts as part of its life. Its entries are
 * evicted before those of other tenants.
 */
public interface ShortLived {
    long MAX_LIFE_MS = TimeUnit.DAYS.toMillis(7);

    /** The newest entries about short-lived tenants stay, so that they can be read even in a full list. */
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
