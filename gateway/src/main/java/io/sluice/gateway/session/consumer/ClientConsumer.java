package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.spi.ConsumerControl;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Promise;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consumer behind one handle of a client: a {@link ConsumerSession}, or a merged consumer of several partitions.
 * Settlements, changes of the prefetch and an UNSUBSCRIBE are ignored unless the consumer is {@link State#ACTIVE}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface ClientConsumer extends ConsumerControl {
    /** The phases of a consumer's life. */
    enum State {
        OPENING,
        ACTIVE,
        /** The consumer has sent the command with which it leaves its shard, and waits for the response. */
        LEAVING,
        CLOSED
    }

    /** Consecutive deliveries of one consumer in one shard, with that shard's tags. */
    record Span(ConsumerSession session, long firstTag, long lastTag) {}

    /** Returns the prefetch's limit on bytes, without the effect of {@link #widenPrefetch}. */
    int prefetchBytes();

    /** Returns what operators see of the consumer. */
    NodeClients.Consumer view();

    /**
     * Passes an ACK or NACK of the client on to the shards. A tag that the client was never sent is a protocol
     * violation.
     */
    void settle(Outcome outcome, ReturnReason reason, long delayMs, Ranges tags, @Nullable FailureReason failure);

    default void settle(Outcome outcome, ReturnReason reason, long delayMs, Ranges tags) {
        settle(outcome, reason, delayMs, tags, null);
    }

    /**
     * Translates a range of the client's tags to those of the shards, for a transaction that settles them. Returns an
     * empty list if the consumer is not active, or if a tag was never sent. A merged consumer also returns an empty
     * list if a tag is settled already; a {@link ConsumerSession} leaves that check to its shard. A consumer that has
     * timed out recovers in any case.
     */
    List<Span> locate(long firstTag, long lastTag);

    /**
     * Removes deliveries that a producer's transaction has settled from the unacked ones. Sends no settlement to the
     * shard.
     */
    void onCommitted(Outcome outcome, long firstTag, long lastTag);

    /**
     * Changes the prefetch, for SET_PREFETCH. An increase beyond the tenant's quota of unacked messages may be reduced
     * or refused.
     *
     * @param bounded the requested prefetch, reduced to the node's limits
     * @param response completed with the last tag that the client was sent, once the change has taken effect, or failed
     *     by a refusal; null if the client expects no response. It never completes if the consumer ends first, or if
     *     another request with a response replaces it
     */
    void setPrefetch(PrefetchRequest request, Prefetch bounded, @Nullable Promise<Long> response);

    /** Sends the waiting deliveries, since the link accepts data again. */
    void onWritable();

    /**
     * Checks whether the queue has more partitions now, and starts reading them. If the consumer cannot do so, closes
     * it, so that the client subscribes again.
     */
    void followNewPartitions();

    /**
     * Ends the consumer without a grace period, for UNSUBSCRIBE; the shard requeues its unacked messages. With
     * {@code delete}, the shard also deletes the subscription, unless that is declared or has other consumers.
     */
    void unsubscribe(boolean delete);

    /**
     * Ends the consumer because its session has ended, or because the gateway closes it.
     *
     * @param graceMs how long the consumer may be resumed; with 0, its checked-out messages are requeued at once. For
     *     exceptions, see {@link ConsumerSession#end}
     * @param crashed whether a message that the client was sent may have crashed it
     */
    void end(long graceMs, boolean crashed);
}
