package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * Nothing of this move is taken any more; refused where the group was adopted already. Layout 1: {@code u64 moveId}.
 */
public record ForgetImportCommand(long moveId) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.FORGET_IMPORT;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(moveId);
    }

    public static ForgetImportCommand read(PayloadReader in) {
        return in.whole(new ForgetImportCommand(in.i64()));
    }
}
