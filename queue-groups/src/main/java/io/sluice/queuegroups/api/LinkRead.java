package io.sluice.queuegroups.api;

import java.util.List;

/**
 * A read of another tenant's stream for a link. The tenant of the {@link StreamRead} is the reader, which pays. The
 * shard's leader looks up by itself which stream the link may read. Immutable.
 */
public record LinkRead(long linkId, StreamRead read) {
    /**
     * What a link may read now.
     *
     * @param queueIds the partitions of the stream
     */
    public record Grant(long ownerId, List<Long> queueIds) {}
}
