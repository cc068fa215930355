package io.sluice.tenantmanager.api;

import io.sluice.protocol.QueueAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A link as the control shard has it now. A link copies another tenant's stream into a queue of its reader. Immutable.
 *
 * @param slot see {@code LinkStep}
 * @param name the source, as {@code OWNER:GROUP/QUEUE}
 * @param ownerId 0 unless the link has an offer
 * @param offeredTo the reader's name in that offer, or empty
 * @param shard whose leader runs the link; -1 while its target or its reader is deleted or suspended
 * @param reason why it is not {@link State#ACTIVE}, with the remedy; empty if it is
 * @param course null unless it is {@link State#ACTIVE}
 */
public record LinkView(
        long id,
        int slot,
        long readerId,
        String name,
        long ownerId,
        String offeredTo,
        int shard,
        State state,
        String reason,
        @Nullable Course course) {
    /** Whether the link may copy. */
    public enum State {
        ACTIVE,
        /** It has never had an offer. */
        WAITING,
        /** Its offer was revoked, or has ended with its stream. */
        REVOKED,
        /** One of its tenants or queues is suspended or deleted. */
        PAUSED
    }

    /**
     * What an active link copies, and where to.
     *
     * @param partitions of the source
     * @param targetId the queue id of the target's partition 0
     * @param aligned whether each partition goes into the target's partition of the same number, instead of into
     *     partition 0
     */
    public record Course(
            QueueAddress source,
            List<SourcePartition> partitions,
            long offerId,
            String filter,
            QueueAddress target,
            long targetId,
            boolean aligned) {}

    /**
     * One partition of a link's source.
     *
     * @param start the offset at which the link begins if it has no cursor
     * @param floor the offer covers no earlier offset
     */
    public record SourcePartition(long queueId, long start, long floor) {}
}
