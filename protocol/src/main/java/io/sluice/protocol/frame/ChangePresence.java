package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.Map;

/**
 * Client: changes or leaves its presence in a group; answered by {@link PresenceChanged} or {@link Failure}.
 *
 * <p>Changes take effect in order, each once, and many may be under way. They do so also if the connection ends right
 * after them, but not once the presence is lost. Refusals: {@code NOT_FOUND} without a presence, except for leaving;
 * {@code TOO_LARGE} if the state would exceed 64 kB; {@code THROTTLED} beyond 4,096 open changes.
 *
 * @param flags {@link #DROP_WILL}, {@link #LEAVE}
 * @param expiryMs replaces that of the claim; {@link #SAME_EXPIRY}
 * @param state entries to set; an empty value removes one
 */
public record ChangePresence(int requestId, String group, int flags, long expiryMs, Map<String, String> state)
        implements Frame {
    public static final int DROP_WILL = 1;

    /** As if the connection had ended. By the answer, a presence with an expiry of 0 and its queues are gone. */
    public static final int LEAVE = 2;

    public static final long SAME_EXPIRY = -1;

    public static ChangePresence set(int requestId, String group, Map<String, String> state) {
        return new ChangePresence(requestId, group, /* flags= */ 0, SAME_EXPIRY, state);
    }

    public static ChangePresence leave(int requestId, String group, boolean dropWill, long expiryMs) {
        return new ChangePresence(requestId, group, LEAVE | (dropWill ? DROP_WILL : 0), expiryMs, Map.of());
    }

    static Frame read(BodyReader in) {
        return new ChangePresence(
                in.u32("requestId"), in.string("group"), in.u8("flags"), in.i64("expiryMs"), PresenceFields.state(in));
    }

    @Override
    public FrameType type() {
        return FrameType.CHANGE_PRESENCE;
    }

    @Override
    public long neededFeatures() {
        return Features.PRESENCES;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
        BodyWriter.string(out, group);
        out.writeByte(flags).writeLong(expiryMs);
        PresenceFields.write(out, state);
    }
}
