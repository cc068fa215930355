package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Removes the acked messages before an offset from a stream with {@code evictAcked}. The machine decides which messages
 * are acked, so a seek or a new subscription that overtakes the command loses nothing.
 *
 * <p>Layout 7: {@code u64 queueId, u64 offset}.
 */
public record EvictAckedCommand(long queueId, long offset) implements Payload {
    /** One command removes at most this many runs. */
    public static final int MAX_RUNS = 2_000;

    @Override
    public CommandType type() {
        return CommandType.EVICT_ACKED;
    }

    @Override
    public int layout() {
        return FormatFeature.ACKED_EVICTION.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(offset);
    }

    public static EvictAckedCommand read(PayloadReader in) {
        return in.endWith(new EvictAckedCommand(in.i64(), in.i64()));
    }
}
