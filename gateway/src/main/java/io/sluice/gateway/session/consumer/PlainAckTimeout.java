package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.UnackedShare;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent.AckOverdue;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import io.sluice.queuegroups.api.command.TimeoutState;

/**
 * Connects a consumer that reads one shard, and is no part of a merged consumer, to its {@link AckTimeout}: selects the
 * client's oldest unacked message, and requeues it when it expires.
 *
 * <p>The gateway's own list of unacked tags can be wrong. It lacks the tags of an earlier connection, and it still has
 * tags that were requeued behind another message of their key. The shard's notice corrects the list, and the timer then
 * starts at the tag in the notice.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class PlainAckTimeout implements AckTimeout.Owner {
    final AckTimeout timeout;

    private final ConsumerSession consumer;
    private final int handle;
    private final boolean ordersByKey;
    private final UnackedShare unacked;
    /** The last tag whose timeout counted as a failure. It still counts if its command must be repeated. */
    private long failedTag;

    PlainAckTimeout(SessionScope scope, QueueRef queue, ConsumerSession consumer, int handle, boolean ordersByKey) {
        this.consumer = consumer;
        this.handle = handle;
        this.ordersByKey = ordersByKey;
        this.unacked = consumer.deliveries().unacked();
        this.timeout = new AckTimeout(scope, queue, this);
    }

    /** Starts the timer after a delivery, unless it already watches a message. */
    void onSent() {
        if (timeout.timer.tag() == 0) {
            timeout.timer.watch(unacked.oldestTag());
        }
    }

    /** Updates the timer after a settlement. Call it after the tags have been removed from the unacked list. */
    void onSettled(long firstTag, long lastTag) {
        long timedTag = timeout.timer.tag();
        timeout.timer.settled(firstTag, lastTag);
        if (firstTag <= timedTag && timedTag <= lastTag) {
            timeout.timer.watch(unacked.oldestTag());
        }
    }

    /**
     * Applies the shard's notice of an overdue message: removes all earlier tags from the unacked list, and enforces
     * the timeout for that message. If the timer watched another message so far, the timeout begins only now. Ignores a
     * message that still waits in the gateway, and a message whose settlement is on its way to the shard.
     */
    void onOverdue(AckOverdue overdue) {
        long tag = overdue.tag();
        if (tag <= consumer.deliveries().sentTag() && !consumer.batcher().isSettling(tag)) {
            consumer.deliveries().removeUnacked(1, tag - 1);
            timeout.timer.watch(tag);
            timeout.timer.enforce(overdue.timeoutMs());
        }
    }

    @Override
    public int handle() {
        return handle;
    }

    @Override
    public SubscriptionSpec spec() {
        return consumer.spec();
    }

    @Override
    public boolean ordersByKey() {
        return ordersByKey;
    }

    /** Sends the timeout to the shard. If that command is lost, the shard's next notice names the same message. */
    @Override
    public void requeueExpired(long tag, ReturnReason reason, boolean mayClose) {
        boolean again = reason == ReturnReason.TIMED_OUT_AGAIN && tag != failedTag;
        failedTag = again ? failedTag : tag;
        boolean all = again && timeout.recovery.isTimedOut();
        consumer.deliveries().removeUnacked(tag, all ? consumer.deliveries().sentTag() : tag);
        timeout.timer.watch(unacked.oldestTag());
        consumer.commands().timeOut(new TimeOutCommand(consumer.batcher().epoch(), tag, mayClose, again));
    }

    /** A timeout reaches the shard with the TIME_OUT or the client's frame that follows. */
    @Override
    public void report(TimeoutState state) {
        consumer.batcher().setTimeoutState(state);
        consumer.batcher().reportRecovery();
    }

    void close() {
        timeout.close();
    }
}
