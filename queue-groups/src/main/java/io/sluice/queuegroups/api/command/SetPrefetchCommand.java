package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * Changes what a consumer may have checked out. Layout 1: {@code u32 prefetchCount, u64 prefetchBytes}.
 * Layout 3, with flag 1, adds {@code u32 number, u8 stop}.
 *
 * @param number is repeated in the answer, unless it is 0
 * @param stop whether the consumer stops for good, and only settles what it has
 */
public record SetPrefetchCommand(int prefetchCount, long prefetchBytes, int number, boolean stop) implements Payload {
    private static final int NUMBERED = 1;

    public SetPrefetchCommand(int prefetchCount, long prefetchBytes) {
        this(prefetchCount, prefetchBytes, 0, false);
    }

    @Override
    public int layout() {
        return flags() == 0 ? 1 : 3;
    }

    @Override
    public int flags() {
        return number != 0 || stop ? NUMBERED : 0;
    }

    @Override
    public CommandType type() {
        return CommandType.SET_PREFETCH;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(prefetchCount).i64(prefetchBytes);
        if (flags() != 0) {
            out.i32(number).u8(stop ? 1 : 0);
        }
    }

    public static SetPrefetchCommand read(PayloadReader in) {
        SetPrefetchCommand command = (in.flags() & NUMBERED) == 0
                ? new SetPrefetchCommand(in.count(), in.i64())
                : new SetPrefetchCommand(in.count(), in.i64(), in.i32(), in.u8() != 0);
        in.end();
        return command;
    }
}
