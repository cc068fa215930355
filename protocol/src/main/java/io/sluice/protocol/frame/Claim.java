package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.ClaimMode;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Client: wants a presence in a queue group; answered by {@link Claimed} or {@link Failure}.
 *
 * <p>A <em>presence</em> stands for the connection in the group's replicated state. It owns exclusive queues,
 * subscriptions ({@link io.sluice.protocol.SubscriptionSpec#owned}), a will and some state. A connection has at most
 * one in a group, and leaves it when it ends. Any permission in the group allows a claim.
 *
 * <p>Refusals: {@code ALREADY_EXISTS} for a client id in use, or a second claim; {@code NOT_FOUND} and
 * {@code FORBIDDEN} for the group or the will's queue; {@code TOO_LARGE}; {@code BAD_FRAME}; {@code QUOTA_EXCEEDED};
 * {@code UNAVAILABLE} if the shard is silent for half a minute.
 *
 * @param clientId any text of up to {@link #MAX_CLIENT_ID_BYTES}, unique in the group; empty for none
 * @param expiryMs how long the presence outlives its connection; {@link #FOREVER}; without a client id it counts as 0
 */
public record Claim(
        int requestId,
        String group,
        String clientId,
        ClaimMode mode,
        long expiryMs,
        @Nullable Will will) implements Frame {
    public static final int MAX_CLIENT_ID_BYTES = 1024;
    public static final int MAX_WILL_BYTES = 65_535;
    public static final long FOREVER = Long.MAX_VALUE;

    /**
     * A message that is published once after the connection has ended or lost the presence, unless it was dropped.
     *
     * @param queue its name in the group
     * @param delayMs it waits so long, but not beyond the end of the presence; resuming in that time cancels it
     * @param message in wire form, at most {@link #MAX_WILL_BYTES}; its TTL begins when it is published
     */
    public record Will(String queue, long delayMs, ByteBuffer message) {}

    static Frame read(BodyReader in) {
        return new Claim(
                in.u32("requestId"),
                in.string("group"),
                in.string("clientId"),
                PresenceFields.constant(in, "mode", ClaimMode.values()),
                in.u64("expiryMs"),
                in.u8("hasWill") == 0 ? null : new Will(in.string("will.queue"), in.u64("will.delayMs"), in.message()));
    }

    @Override
    public FrameType type() {
        return FrameType.CLAIM;
    }

    @Override
    public long neededFeatures() {
        return Features.PRESENCES;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId);
        BodyWriter.string(out, group);
        BodyWriter.string(out, clientId);
        out.writeByte(mode.ordinal()).writeLong(expiryMs).writeBoolean(will != null);
        if (will != null) {
            BodyWriter.string(out, will.queue);
            out.writeLong(will.delayMs).writeBytes(will.message.duplicate());
        }
    }
}
