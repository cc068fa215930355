package io.sluice.tenantmanager.control.shares;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A link, by which a tenant copies another tenant's offered stream into a queue of its own. Immutable.
 *
 * @param slot the lowest number that no other link of the tenant had when this one was created
 * @param owner with {@code group} and {@code queue}, the source as the reader named it
 * @param source null while the link waits for its first offer
 */
public record Link(
        long id,
        int slot,
        String owner,
        String group,
        String queue,
        SharedQueue target,
        long createdMs,
        @Nullable Source source) {
    /**
     * The stream to which a link is tied for good, and the last offer that the link had for it. The lists have an
     * offset for each partition; a partition that was added later starts at offset 1.
     *
     * @param starts where the link began
     * @param floors the link skips to these offsets, since a renewed offer does not cover earlier messages
     * @param aligned whether each partition goes into the target's partition of the same number. Otherwise all go into
     *     partition 0
     */
    public record Source(
            long ownerId, long streamId, long offerId, List<Long> starts, List<Long> floors, boolean aligned) {
        public Source {
            starts = List.copyOf(starts);
            floors = List.copyOf(floors);
        }

        public Source asAligned() {
            return new Source(ownerId, streamId, offerId, starts, floors, true);
        }
    }

    /** Returns {@code OWNER:GROUP/QUEUE}. */
    public String name() {
        return owner + ":" + group + "/" + queue;
    }

    public boolean hasOffer(Offer offer) {
        return source != null && source.offerId() == offer.id();
    }

    public Link withSource(Source other) {
        return new Link(id, slot, owner, group, queue, target, createdMs, other);
    }

    public Link withTarget(SharedQueue renamed) {
        return new Link(id, slot, owner, group, queue, renamed, createdMs, source);
    }

    public String describe() {
        return "link from " + name() + " into " + target.address();
    }
}
