package io.sluice.tenantmanager.control.shares;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored definition of a link, which continuously copies a stream of one tenant (the <em>owner</em>) into a queue
 * of another (the <em>reader</em>). The link belongs to the reader, and copies only while the owner has an
 * {@link Offer} for it. Immutable.
 *
 * @param slot the number under which the link's read offsets are stored: the lowest that no other link of the reader
 *     had when this one was created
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
     * The stream to which a link is permanently tied, and the last offer that the link had for it. The lists have an
     * offset for each partition; a partition that was added later starts at offset 1.
     *
     * @param starts the offsets at which the link began
     * @param floors the lowest offsets that the link may copy. If an offer is revoked and later renewed without
     *     history, the link skips the messages from before the renewal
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
