package io.sluice.queuegroups.api.command;

/**
 * Raises the last sequence number of a named producer, together with a batch that another producer of the same node
 * publishes. It serves clients that choose their own sequence numbers, which may have gaps, and which a rejection does
 * not use up. The batch is stored only if the named producer is open in that epoch, and has the expected number. A batch without a
 * producer stamp must consist of scheduled messages. Immutable.
 *
 * <p>Layout: {@code string producer, u32 epoch, u64 expected, u64 next}.
 */
public record SequenceStep(String producer, int epoch, long expected, long next) {
    void write(PayloadWriter out) {
        out.string(producer).i32(epoch).i64(expected).i64(next);
    }

    static SequenceStep read(PayloadReader in) {
        SequenceStep step = new SequenceStep(in.string(), in.i32(), in.i64(), in.i64());
        if (step.expected < 0 || step.next < step.expected) {
            throw in.malformed("it moves a sequence number back: " + step);
        }
        return step;
    }
}
