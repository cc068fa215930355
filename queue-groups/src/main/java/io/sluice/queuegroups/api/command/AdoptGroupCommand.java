package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * From here on the group serves in this shard.
 *
 * <p>Layout 1: {@code u64 moveId, u32 version, u64 bytes of the state, u32 its CRC32C}.
 */
public record AdoptGroupCommand(long moveId, GroupState state) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.ADOPT_GROUP;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(moveId);
        state.write(out);
    }

    public static AdoptGroupCommand read(PayloadReader in) {
        return in.whole(new AdoptGroupCommand(in.i64(), GroupState.read(in)));
    }
}
