package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Evicts the state of a group's idle producers to free heap, the longest idle first.
 *
 * <p>Layout 7: {@code u8 kind, u64 usedUntilMs, u32 maxCount}.
 *
 * @param usedUntilMs state that was used after this machine time stays
 */
public record EvictProducersCommand(Kind kind, long usedUntilMs, int maxCount) implements Payload {
    /** The kinds of state. Their order is part of the layout. */
    public enum Kind {
        NAMED_PRODUCERS,
        BATCH_HISTORIES,
        TRANSACTIONAL_IDS,
        /** The records that evicted named producers have left. They are counted in blocks. */
        PRODUCER_RECORDS,
        /** The same for evicted batch histories. */
        HISTORY_RECORDS
    }

    @Override
    public CommandType type() {
        return CommandType.EVICT_PRODUCERS;
    }

    @Override
    public int layout() {
        return FormatFeature.EVICTED_PRODUCERS.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.u8(kind.ordinal()).i64(usedUntilMs).i32(maxCount);
    }

    public static EvictProducersCommand read(PayloadReader in) {
        return in.endWith(new EvictProducersCommand(in.constant(Kind.values()), in.i64(), in.i32()));
    }
}
