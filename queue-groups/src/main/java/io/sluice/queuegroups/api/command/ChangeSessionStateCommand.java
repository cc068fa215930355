package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes a session state, or detaches the connection from it. See {@link io.sluice.protocol.frame.ChangePresence}.
 *
 * <p>Layout 3: {@code u64 sessionState, u64 serial, u8 dropWill, u8 leave, i64 expiryMs, u32 count}, then
 * {@code string name, string value} for each entry. In layout 5, with flag 1, {@code u32 returnMs} follows.
 *
 * @param sessionState the sender number of the CLAIM that obtained the session state
 * @param serial increases with each change from one connection, so that the machine can ignore a repeated change
 * @param leave whether the connection detaches from the session state after the change
 * @param expiryMs the session state's new time to live without a connection; negative to leave it unchanged
 * @param state the entries to set; an empty value removes the entry
 * @param returnMs positive if the connection leaves because its node has disconnected the client, which is expected to
 *     reconnect. The session state's expiry and the delay of its will then begin that much later
 */
public record ChangeSessionStateCommand(
        long sessionState,
        long serial,
        boolean dropWill,
        boolean leave,
        long expiryMs,
        Map<String, String> state,
        int returnMs)
        implements Payload {
    private static final int HAS_RETURN_MS = 1;

    public ChangeSessionStateCommand(
            long sessionState, long serial, boolean dropWill, boolean leave, long expiryMs, Map<String, String> state) {
        this(sessionState, serial, dropWill, leave, expiryMs, state, /* returnMs= */ 0);
    }

    @Override
    public CommandType type() {
        return CommandType.CHANGE_PRESENCE;
    }

    @Override
    public int layout() {
        return returnMs > 0 ? FormatFeature.AWAITED_CLIENTS.since() : 3;
    }

    @Override
    public int flags() {
        return returnMs > 0 ? HAS_RETURN_MS : 0;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(sessionState)
                .i64(serial)
                .u8(dropWill ? 1 : 0)
                .u8(leave ? 1 : 0)
                .i64(expiryMs)
                .i32(state.size());
        state.forEach((name, value) -> out.string(name).string(value));
        if (returnMs > 0) {
            out.i32(returnMs);
        }
    }

    public static ChangeSessionStateCommand read(PayloadReader in) {
        return in.endWith(new ChangeSessionStateCommand(
                in.i64(),
                in.i64(),
                in.u8() != 0,
                in.u8() != 0,
                in.i64(),
                readState(in),
                (in.flags() & HAS_RETURN_MS) == 0 ? 0 : in.i32()));
    }

    static Map<String, String> readState(PayloadReader in) {
        Map<String, String> state = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            state.put(in.string(), in.string());
        }
        return state;
    }
}
