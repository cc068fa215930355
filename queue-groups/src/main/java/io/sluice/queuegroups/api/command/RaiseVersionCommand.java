package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * From here on the shard behaves as that {@link io.sluice.protocol.FormatVersion}; a lower one is ignored. Concerns the
 * whole shard.
 *
 * <p>Layout 1: {@code u32 version}.
 */
public record RaiseVersionCommand(int version) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.RAISE_VERSION;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(version);
    }

    public static RaiseVersionCommand read(PayloadReader in) {
        return in.whole(new RaiseVersionCommand(in.i32()));
    }
}
