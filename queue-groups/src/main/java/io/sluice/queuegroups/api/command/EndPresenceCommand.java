package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/** The admin API ends a presence with all that it owns, and its will is published. Layout 3: {@code u64 presenceId}. */
public record EndPresenceCommand(long presenceId) implements Payload {

    @Override
    public CommandType type() {
        return CommandType.END_PRESENCE;
    }

    @Override
    public int layout() {
        return 3;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(presenceId);
    }

    public static EndPresenceCommand read(PayloadReader in) {
        return in.whole(new EndPresenceCommand(in.i64()));
    }
}
