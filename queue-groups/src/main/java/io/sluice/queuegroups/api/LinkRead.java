package io.sluice.queuegroups.api;

import java.util.List;
import java.util.Set;

/**
 * A read of another tenant's stream for a link. The tenant of the {@link StreamRead} is the reader, which pays. The
 * shard's leader looks up by itself which stream the link may read. Immutable.
 */
public record LinkRead(long linkId, Terms terms, StreamRead read) {
    /**
     * The offer as the link knows it. A read is refused after any change of the offer, since the link would apply a
     * former filter, or read what was published while it had no offer.
     */
    public record Terms(long offerId, String filter) {}

    /**
     * What a link may read now.
     *
     * @param queueIds the partitions of the stream
     */
    public record Grant(long ownerId, Terms terms, List<Long> queueIds) {
        public boolean covers(LinkRead request) {
            Set<Long> allowed = Set.copyOf(queueIds);
            return terms.equals(request.terms)
                    && request.read.cursors().stream().allMatch(cursor -> allowed.contains(cursor.queueId()));
        }
    }
}
