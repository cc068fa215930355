package io.sluice.tenantmanager.api;

import io.sluice.protocol.QueueAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current status and settings of a <em>link</em>, which continuously copies one tenant's stream into a queue of
 * another tenant. The stream's tenant is the <em>owner</em>, and permits the copying with an <em>offer</em>. The link
 * belongs to the receiving tenant, the <em>reader</em>. Immutable.
 *
 * @param slot a small number, unique among the reader's links, under which the link's read offsets are stored
 * @param name the source, as {@code OWNER:GROUP/QUEUE}
 * @param ownerId 0 unless the link has an offer
 * @param offeredTo the reader's name in that offer, or empty
 * @param shard the data shard whose leader runs the link; -1 while the target queue is deleted, or the reader is
 *     deleted or suspended
 * @param reason why the link is not {@link State#ACTIVE}, with the remedy; empty if it is
 * @param course the source and the target; null unless the link is {@link State#ACTIVE}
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
     * @param start the offset at which the link begins if it has no stored read offset
     * @param floor the lowest offset that the offer allows the link to copy
     */
    public record SourcePartition(long queueId, long start, long floor) {}
}
