package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * The control shard has the counts of a past hour, so this shard drops them. Concerns the whole shard.
 *
 * <p>Layout 3: {@code u64 hour, u64 eventCount}.
 *
 * @param eventCount sum over the rows that were recorded; if the shard has counted more since, it keeps the hour
 */
public record ForgetUsageCommand(long hour, long eventCount) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.FORGET_USAGE;
    }

    @Override
    public int layout() {
        return 3;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(hour);
        out.i64(eventCount);
    }

    public static ForgetUsageCommand read(PayloadReader in) {
        return in.whole(new ForgetUsageCommand(in.i64(), in.i64()));
    }
}
