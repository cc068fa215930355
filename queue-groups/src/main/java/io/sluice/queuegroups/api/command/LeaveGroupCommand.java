package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * The group was adopted elsewhere: what is left here is released in bounded steps. Layout 1: {@code u64 moveId}.
 */
public record LeaveGroupCommand(long moveId) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.LEAVE_GROUP;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(moveId);
    }

    public static LeaveGroupCommand read(PayloadReader in) {
        return in.whole(new LeaveGroupCommand(in.i64()));
    }
}
