package io.sluice.tenantmanager.control.shares;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One tenant's part in the sharing of streams: the {@link Offer}s by which it lets others copy its streams, and the
 * {@link Link}s by which it copies theirs. Both are sorted by id. Immutable.
 */
public record TenantShares(List<Offer> offers, List<Link> links) {
    public static final TenantShares NONE = new TenantShares(List.of(), List.of());

    private static final int RECORD_BYTES = 600;
    private static final int OFFSET_BYTES = 28;

    public TenantShares {
        offers = offers.stream().sorted(Comparator.comparingLong(Offer::id)).toList();
        links = links.stream().sorted(Comparator.comparingLong(Link::id)).toList();
    }

    public Optional<Offer> offer(long id) {
        return offers.stream().filter(offer -> offer.id() == id).findAny();
    }

    public Optional<Link> link(long id) {
        return links.stream().filter(link -> link.id() == id).findAny();
    }

    /** @param name see {@link Link#name} */
    public Optional<Link> link(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findAny();
    }

    /** Adds the offer, or replaces the one with its id. */
    public TenantShares with(Offer offer) {
        return new TenantShares(
                Stream.concat(without(offer).offers.stream(), Stream.of(offer)).toList(), links);
    }

    /** Adds the link, or replaces the one with its id. */
    public TenantShares with(Link link) {
        return new TenantShares(
                offers,
                Stream.concat(without(link).links.stream(), Stream.of(link)).toList());
    }

    public TenantShares without(Offer offer) {
        return new TenantShares(
                offers.stream().filter(each -> each.id() != offer.id()).toList(), links);
    }

    public TenantShares without(Link link) {
        return new TenantShares(
                offers, links.stream().filter(each -> each.id() != link.id()).toList());
    }

    /** Returns an estimate of the heap of these records. */
    public long heapBytes() {
        long offsetCount = links.stream()
                .flatMap(link -> Stream.ofNullable(link.source()))
                .mapToLong(source -> source.starts().size() + source.floors().size())
                .sum();
        return (long) RECORD_BYTES * (offers.size() + links.size()) + OFFSET_BYTES * offsetCount;
    }
}
