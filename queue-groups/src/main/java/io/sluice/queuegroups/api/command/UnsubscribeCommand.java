package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * A consumer goes. What it has checked out returns to its queue at once, without a failure. Layout 1: no fields.
 *
 * @param delete flag 1, in layout 3: its subscription goes too, unless that is declared or others use it
 */
public record UnsubscribeCommand(boolean delete) implements Payload {
    private static final int DELETE = 1;

    public UnsubscribeCommand() {
        this(false);
    }

    @Override
    public int layout() {
        return delete ? 3 : 1;
    }

    @Override
    public int flags() {
        return delete ? DELETE : 0;
    }

    @Override
    public CommandType type() {
        return CommandType.UNSUBSCRIBE;
    }

    @Override
    public void write(PayloadWriter out) {}

    public static UnsubscribeCommand read(PayloadReader in) {
        in.end();
        return new UnsubscribeCommand((in.flags() & DELETE) != 0);
    }
}
