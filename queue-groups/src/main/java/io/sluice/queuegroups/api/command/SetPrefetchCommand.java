package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Changes how much a consumer may have checked out. The response is {@code ConsumerState}.
 *
 * <p>Layout 1: {@code u32 prefetchCount, u64 prefetchBytes}. Layout 3, with flag 1, adds {@code u32 number, u8 stop}.
 * Layout 4, with flag 2, adds {@code u64 id, u32 count}.
 *
 * @param number unless it is 0, a {@code PrefetchApplied} with this number follows the response
 * @param stop whether the consumer stops receiving for good, and only settles its unacked messages
 */
public record SetPrefetchCommand(int prefetchCount, long prefetchBytes, int number, boolean stop, Shared shared)
        implements Payload {
    private static final int NUMBERED = 1;
    private static final int SHARED = 2;

    /**
     * A prefetch limit that several consumers share. The consumers of one origin and group that name the same
     * {@code id} may together have {@code count} unacked messages.
     */
    public record Shared(long id, int count) {
        /** Leaves the consumer's shared limit unchanged. */
        public static final Shared NONE = new Shared(0, 0);
    }

    public SetPrefetchCommand(int prefetchCount, long prefetchBytes) {
        this(prefetchCount, prefetchBytes, /* number= */ 0, /* stop= */ false);
    }

    public SetPrefetchCommand(int prefetchCount, long prefetchBytes, int number, boolean stop) {
        this(prefetchCount, prefetchBytes, number, stop, Shared.NONE);
    }

    public boolean shares() {
        return shared.id != 0;
    }

    @Override
    public int layout() {
        return shares() ? FormatFeature.SHARED_PREFETCH.since() : flags() == 0 ? 1 : 3;
    }

    @Override
    public int flags() {
        return (number != 0 || stop ? NUMBERED : 0) | (shares() ? SHARED : 0);
    }

    @Override
    public CommandType type() {
        return CommandType.SET_PREFETCH;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(prefetchCount).i64(prefetchBytes);
        if ((flags() & NUMBERED) != 0) {
            out.i32(number).u8(stop ? 1 : 0);
        }
        if (shares()) {
            out.i64(shared.id).i32(shared.count);
        }
    }

    public static SetPrefetchCommand read(PayloadReader in) {
        boolean numbered = (in.flags() & NUMBERED) != 0;
        return in.endWith(new SetPrefetchCommand(
                in.count(),
                in.i64(),
                numbered ? in.i32() : 0,
                numbered && in.u8() != 0,
                (in.flags() & SHARED) == 0 ? Shared.NONE : new Shared(in.i64(), in.count())));
    }
}
