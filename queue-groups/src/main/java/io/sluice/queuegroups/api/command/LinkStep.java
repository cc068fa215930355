package io.sluice.queuegroups.api.command;

/**
 * Moves the cursor of a link in one partition of its source. A <em>link</em> copies another tenant's stream into a
 * queue. The queue's group stores the cursor, and takes the step only if the cursor has the expected value. Immutable.
 *
 * <p>Layout: {@code u64 linkId, u16 slot, u64 queueId, u16 partition, u64 expected, u64 next, u64 missed}.
 *
 * @param slot the link's number among those of its tenant. A later link with that number replaces its cursors
 * @param queueId the partition of the target that gets the messages
 * @param partition of the source
 * @param expected the stored cursor, or 0 if none is stored
 * @param next the source's offset at which the link continues
 * @param missed the number of offsets before {@code next} that the link could not copy
 */
public record LinkStep(long linkId, int slot, long queueId, int partition, long expected, long next, long missed) {
    public void write(PayloadWriter out) {
        out.i64(linkId)
                .u16(slot)
                .i64(queueId)
                .u16(partition)
                .i64(expected)
                .i64(next)
                .i64(missed);
    }

    public static LinkStep read(PayloadReader in) {
        LinkStep step = new LinkStep(in.i64(), in.u16(), in.i64(), in.u16(), in.i64(), in.i64(), in.i64());
        if (step.linkId <= 0 || step.expected < 0 || step.next <= step.expected || step.missed < 0) {
            throw in.malformed("it does not move a cursor forward: " + step);
        }
        return step;
    }
}
