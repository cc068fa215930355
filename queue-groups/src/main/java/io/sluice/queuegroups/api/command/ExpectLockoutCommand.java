package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * The group's clients are about to be disconnected. An auto-delete queue that loses its consumers within this time
 * keeps its messages, as if their node had failed. Nothing needs to be undone if they stay.
 *
 * <p>Layout 4: {@code u32 withinMs}.
 */
public record ExpectLockoutCommand(int withinMs) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.EXPECT_LOCKOUT;
    }

    @Override
    public int layout() {
        return 4;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(withinMs);
    }

    public static ExpectLockoutCommand read(PayloadReader in) {
        return in.whole(new ExpectLockoutCommand(in.i32()));
    }
}
