package io.sluice.gateway.spi.session;

import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.SettleReceipts;
import org.jspecify.annotations.Nullable;

/**
 * How an adapter settles a delivery: ack it, requeue it, discard it, or release it (a requeue that does not count as a
 * failure). Each constant has its equivalents in the gateway's operations for pushed and for pulled messages.
 */
public enum TagOutcome {
    ACK(null, SettleReceipts.Action.ACK),
    REQUEUE(Nack.Outcome.REQUEUE, SettleReceipts.Action.REQUEUE),
    DISCARD(Nack.Outcome.DISCARD, SettleReceipts.Action.DISCARD),
    RELEASE(Nack.Outcome.RELEASE, SettleReceipts.Action.RELEASE);

    final Nack.@Nullable Outcome pushed;
    public final SettleReceipts.Action pulled;

    TagOutcome(Nack.@Nullable Outcome pushed, SettleReceipts.Action pulled) {
        this.pushed = pushed;
        this.pulled = pulled;
    }
}
