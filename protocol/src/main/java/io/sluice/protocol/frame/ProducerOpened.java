package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Server: the producer may publish, from {@code lastSequence + 1} on.
 *
 * @param lastSequence highest sequence that has an outcome, 0 for a new producer
 * @param creditLimit see {@link PublishCredit}
 * @param rejectOverRate whether publishes over a rate are rejected at once, as the client asked or the tenant's limits
 *     say
 */
public record ProducerOpened(int requestId, int handle, long lastSequence, long creditLimit, boolean rejectOverRate)
        implements Frame {
    /** @deprecated Name {@code rejectOverRate} too. */
    @Deprecated
    public ProducerOpened(int requestId, int handle, long lastSequence, long creditLimit) {
        this(requestId, handle, lastSequence, creditLimit, /* rejectOverRate= */ false);
    }

    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        int handle = in.u32("handle");
        long lastSequence = in.u64("lastSequence");
        long creditLimit = in.u64("creditLimit");
        return new ProducerOpened(requestId, handle, lastSequence, creditLimit, !in.atEnd() && in.u8("overRate") == 1);
    }

    @Override
    public FrameType type() {
        return FrameType.PRODUCER_OPENED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeInt(handle).writeLong(lastSequence).writeLong(creditLimit);
        out.writeByte(rejectOverRate ? 1 : 0);
    }
}
