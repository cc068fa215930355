package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.UnackedAccount;
import io.sluice.gateway.spi.ConsumerListener;
import io.sluice.queuegroups.api.ShardEvent.AckOverdue;
import io.sluice.queuegroups.api.ShardEvent.Delivered;

/**
 * Receives the events of a {@link ConsumerSession} in place of its client. A merged consumer has one for each part.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public interface ConsumerEvents extends ConsumerListener {
    /**
     * Returns how many messages the part may send now, which may be more than the run has. Call it only before a send,
     * since the listener also updates its rotation of parts. After it has returned 0, the listener must call
     * {@link ConsumerSession#onWritable} when deliveries may continue, or recall them.
     */
    int requestCapacity(Delivered run);

    /** Returns the account of unacked messages that all parts share. */
    UnackedAccount unackedAccount();

    /** Receives the shard's notice that the oldest unacked message of this part has outlasted the ack timeout. */
    void onAckOverdue(AckOverdue overdue);
}
