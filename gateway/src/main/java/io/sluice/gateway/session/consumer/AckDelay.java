package io.sluice.gateway.session.consumer;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.DelayedAcks;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a consumer's acks wait in the gateway, so that several share one command and one SETTLED (ADR 0272).
 * They wait only if nothing else waits for them: not the client, the consumer's prefetch, a message key, or a publisher
 * at the queue's length limit. The first ack after a pause does not wait, since no other may follow.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class AckDelay {
    /** The maximum number of delayed acks of one consumer. With more, the acks are logged at once. */
    static final int MAX_DELAYED_COUNT = 32;

    /** With the count, this keeps delayed acks within a quarter of the smallest prefetch that permits a delay. */
    static final int MAX_MESSAGE_BYTES = 8 << 10;

    /** In a queue with a lower length limit, acked messages could take the room that a publisher needs. */
    static final long MIN_LENGTH_LIMIT_COUNT = 100_000;

    static final long MIN_LENGTH_LIMIT_BYTES = 100_000_000;

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(DelayedAcks.MAX_DELAY_MS);

    private final SessionScope scope;
    private final QueueRef queue;
    private final ConsumerCommands commands;
    private final Runnable flush;
    private final Runnable expire = this::expire;
    private long lastAckNs;
    /** The acks of messages up to this tag are not delayed. */
    private long lastPromptTag;

    private long delayedCount;
    private boolean timed;

    /** @param flush sends the acks when their delay ends */
    AckDelay(SessionScope scope, QueueRef queue, ConsumerCommands commands, Runnable flush) {
        this.scope = scope;
        this.queue = queue;
        this.commands = commands;
        this.flush = flush;
        this.lastAckNs = scope.loop.timers().nowNs() - PAUSE_NS;
    }

    /** A redelivered message may be a suspect, after which the consumer gets nothing until the ack is applied. */
    void onDelivered(Delivered run) {
        long maxBytes = (long) MAX_MESSAGE_BYTES * Math.min(run.count(), MAX_DELAYED_COUNT);
        if (run.messages().remaining() > maxBytes || run.deliveryCount() > 1) {
            lastPromptTag = Math.max(lastPromptTag, run.firstTag() + run.count() - 1);
        }
    }

    /**
     * Returns whether an ACK frame waits. If not, the caller must send all acks, and call {@link #end}.
     *
     * @param count the number of its tags
     * @param unappliedCount the consumer's settled messages that the shard has not applied, including these
     */
    boolean delays(long firstTag, long count, long unappliedCount) {
        if (!scope.clientHas(Features.DELAYED_ACKS)) {
            return false;
        }
        long nowNs = scope.loop.timers().nowNs();
        boolean follows = nowNs - lastAckNs < PAUSE_NS;
        lastAckNs = nowNs;
        boolean delays = follows
                && firstTag > lastPromptTag
                && delayedCount + count <= MAX_DELAYED_COUNT
                && commands.mayWait(2 * unappliedCount)
                && (isActive() || queueAllows());
        if (delays) {
            delayedCount += count;
            startTimer();
        }
        return delays;
    }

    /** Returns whether acks wait now. */
    boolean isActive() {
        return delayedCount > 0;
    }

    /** The waiting acks are sent. A timer that still runs only shortens the next delay. */
    void end() {
        delayedCount = 0;
    }

    private boolean queueAllows() {
        QueueOptions options = PartitionedQueue.options(scope, queue);
        if (options == null
                || options.get(QueueOption.ORDER_BY_KEY)
                || options.get(QueueOption.FORM) == GroupForm.STATE) {
            return false;
        }
        long maxCount = options.get(QueueOption.MAX_MESSAGES);
        long maxBytes = options.get(QueueOption.MAX_BYTES);
        return (maxCount == 0 || maxCount >= MIN_LENGTH_LIMIT_COUNT)
                && (maxBytes == 0 || maxBytes >= MIN_LENGTH_LIMIT_BYTES);
    }

    private void startTimer() {
        if (!timed) {
            timed = true;
            scope.shards.delayedAcks().add(expire);
        }
    }

    private void expire() {
        timed = false;
        if (isActive()) {
            flush.run();
        }
    }
}
