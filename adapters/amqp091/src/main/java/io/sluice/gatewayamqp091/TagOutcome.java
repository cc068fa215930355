package io.sluice.gatewayamqp091;

import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.SettleReceipts;
import org.jspecify.annotations.Nullable;

/** What becomes of a delivery, as the gateway names it for pushed and for pulled messages. */
enum TagOutcome {
    ACK(null, SettleReceipts.Action.ACK),
    REQUEUE(Nack.Outcome.REQUEUE, SettleReceipts.Action.REQUEUE),
    DISCARD(Nack.Outcome.DISCARD, SettleReceipts.Action.DISCARD),
    RELEASE(Nack.Outcome.RELEASE, SettleReceipts.Action.RELEASE);

    final Nack.@Nullable Outcome pushed;
    final SettleReceipts.Action pulled;

    TagOutcome(Nack.@Nullable Outcome pushed, SettleReceipts.Action pulled) {
        this.pushed = pushed;
        this.pulled = pulled;
    }

    Frame frame(int handle, long firstTag, long lastTag) {
        Ranges tags = Ranges.of(firstTag, lastTag);
        return pushed == null ? new Ack(handle, tags) : new Nack(handle, pushed, 0, tags);
    }
}
