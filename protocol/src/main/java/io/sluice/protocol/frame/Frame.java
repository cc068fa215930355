package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * One frame of the binary protocol, as a value; docs/reference/protocol.md gives each layout.
 *
 * <p><em>Invariants:</em> immutable; message bytes are views of what was read, so they are valid as long as the buffer
 * that the decoder was fed.
 */
public sealed interface Frame
        permits Ack,
                Browse,
                Browsed,
                CancelReceive,
                Carrier,
                ChangeRouting,
                ChangePresence,
                Claim,
                Claimed,
                CheckPrepared,
                Decide,
                Decided,
                DeferredListed,
                ListDeferred,
                ListSchedules,
                Scheduled,
                SchedulesListed,
                Declare,
                Declared,
                PresenceChanged,
                PresenceLost,
                Close,
                CloseProducer,
                Closed,
                Confirm,
                Connect,
                Connected,
                ConsumerClosed,
                Failure,
                FlushAcks,
                GoAway,
                GroupDurability,
                GroupPartitions,
                Heartbeat,
                Held,
                LeaderHint,
                AckOverdue,
                ActiveChanged,
                Nack,
                OpenProducer,
                OpenReplies,
                PrefetchSet,
                ProducerClosed,
                ProducerOpened,
                PublishCredit,
                ReceiptsSettled,
                Receive,
                Received,
                Reject,
                RepliesOpened,
                ResumeConsumer,
                RoutingChanged,
                SetPrefetch,
                SettleReceipts,
                Settled,
                Subscribe,
                Subscribed,
                Throttled,
                Unrouted,
                Unsubscribe,
                Warning {
    FrameType type();

    /** The {@link Features} that a server must have confirmed: an older one would ignore a part of this frame. */
    default long neededFeatures() {
        return 0;
    }

    /** Appends the body, messages excepted; {@link FrameEncoder} adds length, type and messages. */
    void writeBody(ByteBuf out);
}
