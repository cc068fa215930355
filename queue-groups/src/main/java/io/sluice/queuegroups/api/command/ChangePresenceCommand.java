package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes or leaves a presence. See {@link io.sluice.protocol.frame.ChangePresence}.
 *
 * <p>Layout 3: {@code u64 presence, u64 serial, u8 dropWill, u8 leave, i64 expiryMs, u32 count}, then
 * {@code string name, string value} for each entry.
 *
 * @param presence sender of its CLAIM
 * @param serial rises with each change of a connection, so that a repeated one does nothing
 * @param expiryMs negative to keep it
 */
public record ChangePresenceCommand(
        long presence, long serial, boolean dropWill, boolean leave, long expiryMs, Map<String, String> state)
        implements Payload {

    @Override
    public CommandType type() {
        return CommandType.CHANGE_PRESENCE;
    }

    @Override
    public int layout() {
        return 3;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(presence)
                .i64(serial)
                .u8(dropWill ? 1 : 0)
                .u8(leave ? 1 : 0)
                .i64(expiryMs)
                .i32(state.size());
        state.forEach((name, value) -> out.string(name).string(value));
    }

    public static ChangePresenceCommand read(PayloadReader in) {
        return in.whole(
                new ChangePresenceCommand(in.i64(), in.i64(), in.u8() != 0, in.u8() != 0, in.i64(), readState(in)));
    }

    static Map<String, String> readState(PayloadReader in) {
        Map<String, String> state = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            state.put(in.string(), in.string());
        }
        return state;
    }
}
