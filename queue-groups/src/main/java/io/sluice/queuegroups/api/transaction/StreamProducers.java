package io.sluice.queuegroups.api.transaction;

import java.util.List;

/**
 * The idempotent and transactional producers of streams in one group. Those with records in an open transaction are
 * complete; the number of the others is bounded. Immutable.
 *
 * @param streams for the first streams of the query, at least for one
 */
public record StreamProducers(List<List<Row>> streams) {
    /** Streams of a home group or of a sibling group. */
    public record Query(long groupId, List<Long> queueIds) {}

    /**
     * One producer in one stream. Sequence and time are −1 if the stream has forgotten them.
     *
     * @param firstOffset of its open transaction; else 0
     */
    public record Row(TransactionStep.Writer writer, int lastSequence, long lastMs, long firstOffset) {}
}
