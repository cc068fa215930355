package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * A consumer goes. What it has checked out returns to its queue at once, without a failure. Layout 1: no fields.
 *
 * @param delete flag 1, in layout 3: its subscription goes too, unless that is declared or others use it
 * @param returnMs a {@code u32} with flag 2, in layout 5: its node has sent the client away. What would end or begin to
 *     expire without the consumer waits so long for the client
 */
public record UnsubscribeCommand(boolean delete, int returnMs) implements Payload {
    private static final int DELETE = 1;
    private static final int AWAITED = 2;

    public UnsubscribeCommand(boolean delete) {
        this(delete, 0);
    }

    public UnsubscribeCommand() {
        this(false);
    }

    @Override
    public int layout() {
        return returnMs > 0 ? FormatFeature.AWAITED_CLIENTS.since() : delete ? 3 : 1;
    }

    @Override
    public int flags() {
        return (delete ? DELETE : 0) | (returnMs > 0 ? AWAITED : 0);
    }

    @Override
    public CommandType type() {
        return CommandType.UNSUBSCRIBE;
    }

    @Override
    public void write(PayloadWriter out) {
        if (returnMs > 0) {
            out.i32(returnMs);
        }
    }

    public static UnsubscribeCommand read(PayloadReader in) {
        return in.whole(new UnsubscribeCommand((in.flags() & DELETE) != 0, (in.flags() & AWAITED) == 0 ? 0 : in.i32()));
    }
}
