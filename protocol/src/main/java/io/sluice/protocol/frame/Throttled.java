package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: a rate limit holds this connection back; said once an episode.
 *
 * @param limit for example {@code publish.messagesPerSecond}
 * @param scope for example {@code tenant}
 * @param waitMs until the debt is paid
 * @param tokensLeft negative when in debt
 * @param perSecond what the limit allows, 0 where that is no rate or an older server did not say it
 */
public record Throttled(String limit, String scope, int waitMs, long tokensLeft, long perSecond) implements Frame {
    /** @deprecated Name {@code perSecond} too. */
    @Deprecated
    public Throttled(String limit, String scope, int waitMs, long tokensLeft) {
        this(limit, scope, waitMs, tokensLeft, /* perSecond= */ 0);
    }

    static Frame read(BodyReader in) {
        String limit = in.string("limit");
        String scope = in.string("scope");
        int waitMs = in.u32("waitMs");
        long tokensLeft = in.i64("tokensLeft");
        return new Throttled(limit, scope, waitMs, tokensLeft, in.atEnd() ? 0 : in.u64("perSecond"));
    }

    @Override
    public FrameType type() {
        return FrameType.THROTTLED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, limit);
        BodyWriter.string(out, scope);
        out.writeInt(waitMs).writeLong(tokensLeft).writeLong(perSecond);
    }
}
