package io.sluice.tenantmanager.control.shares;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of the control state that concerns streams shared between tenants. It has each tenant's {@link Offer}s,
 * which permit another tenant to copy a stream, and its {@link Link}s, which do the copying. Soft-deleted tenants are
 * included.
 *
 * <p><em>Confined to:</em> written by the apply thread alone; read by any thread.
 */
public final class Shares {
    private final NavigableMap<Long, TenantShares> byTenant = new ConcurrentSkipListMap<>();

    public TenantShares of(long tenantId) {
        return byTenant.getOrDefault(tenantId, TenantShares.NONE);
    }

    /** Returns the tenants that have any offer or link, by id. */
    public NavigableMap<Long, TenantShares> all() {
        return Collections.unmodifiableNavigableMap(byTenant);
    }

    /** Returns the offer by which the link may copy now. */
    public Optional<Offer> offerOf(Link link) {
        Link.Source source = link.source();
        return source == null ? Optional.empty() : of(source.ownerId()).offer(source.offerId());
    }

    /** Returns the link that has accepted the offer. */
    public Optional<Link> linkOf(Offer offer) {
        return of(offer.readerId()).links().stream()
                .filter(link -> link.hasOffer(offer))
                .findAny();
    }

    /** Returns whether links carry the messages of one queue into another, in any number of steps. */
    public boolean connects(long tenantId, long queueId, long toQueueId) {
        Set<Long> seen = new HashSet<>(List.of(queueId));
        ArrayDeque<Map.Entry<Long, Long>> open = new ArrayDeque<>(List.of(Map.entry(tenantId, queueId)));
        while (!open.isEmpty()) {
            Map.Entry<Long, Long> from = open.remove();
            for (Offer offer : of(from.getKey()).offers()) {
                if (offer.stream().id() == from.getValue()) {
                    linkOf(offer)
                            .filter(link -> seen.add(link.target().id()))
                            .ifPresent(link -> open.add(
                                    Map.entry(offer.readerId(), link.target().id())));
                }
            }
        }
        return seen.contains(toQueueId);
    }

    public void put(long tenantId, TenantShares shares) {
        if (shares.equals(TenantShares.NONE)) {
            byTenant.remove(tenantId);
        } else {
            byTenant.put(tenantId, shares);
        }
    }

    /** Returns the content for a snapshot: null if there is none, as in earlier format versions. */
    public @Nullable Map<Long, TenantShares> image() {
        return byTenant.isEmpty() ? null : new TreeMap<>(byTenant);
    }

    public void load(@Nullable Map<Long, TenantShares> stored) {
        Map<Long, TenantShares> image = Objects.requireNonNullElse(stored, Map.of());
        byTenant.putAll(image);
        byTenant.keySet().retainAll(image.keySet());
    }
}
