package io.sluice.gateway.shards;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.Standing;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import org.jspecify.annotations.Nullable;

/**
 * Builds the commands of one consumer, and sends them to its shard. It keeps the commands that open and end the
 * consumer, so that they can be retransmitted.
 *
 * <p>A consumer ends in one of two ways. To <em>unsubscribe</em> removes it at once. To <em>detach</em> reports that
 * its connection is gone; the client may then resume the consumer within a grace period. <em>Confined to:</em> one
 * event loop.
 */
public final class ConsumerCommands implements SettleBatcher.Target {
    /**
     * The minimum prefetch in bytes at which acks may wait to share a Raft log write with other commands. With less, a
     * few large messages fill the prefetch, and each further delivery waits until an ack is applied.
     */
    private static final int MIN_DEFERRING_BYTES = 1 << 20;

    private final ShardLink shards;
    private final long tenantId;
    private final long origin;
    private final QueueRef queue;
    private final Route route;
    private final long sender;
    private Standing standing = Standing.WHOLE;
    private @Nullable ShardCommand open;
    private @Nullable ShardCommand leave;
    private boolean openResent;
    private int deferringPrefetch;
    private int returnMs;
    private long firstUnsentTag;

    public ConsumerCommands(ShardLink shards, long tenantId, QueueRef queue, long sender) {
        this.shards = shards;
        this.tenantId = tenantId;
        this.origin = shards.origin().pack();
        this.queue = queue;
        this.route = shards.routes().of(tenantId, queue.group(), queue.groupId(), queue.shard());
        this.sender = sender;
    }

    public void subscribe(
            Prefetch prefetch, SubscriptionSpec subscription, String keyName, boolean resumable, boolean part) {
        prefetches(prefetch.count(), prefetch.bytes());
        open(new SubscribeCommand(
                        queue.queueId(), prefetch.count(), prefetch.bytes(), subscription, keyName, resumable, part)
                .from(tenantId, queue.groupId(), origin, sender));
    }

    public void attach(AttachConsumerCommand attach) {
        open(attach.from(tenantId, queue.groupId(), origin, sender));
    }

    /**
     * Sets the {@link Standing} for the detach command. It is needed if the client consumes several partitions: the
     * shard sees only its own partition, and uses the standing to decide which unacked messages count as failed.
     */
    public void setStanding(Standing where) {
        standing = where;
    }

    private void open(ShardCommand command) {
        open = command;
        send(command);
    }

    /**
     * Retransmits the command that subscribes or attaches the consumer. If the consumer already exists, the shard sends
     * its response again.
     */
    public void resendOpen() {
        if (open != null) {
            openResent = true;
            send(open);
        }
    }

    /**
     * Returns whether the subscribe or attach command was retransmitted. If so, a refusal may answer only one copy of
     * the command, and another copy may still create the consumer.
     */
    public boolean isOpenResent() {
        return openResent;
    }

    public Route route() {
        return route;
    }

    /**
     * Queries the shard for the consumer's unacked messages whose delivery tags are above {@code afterTag}, to recover
     * deliveries that were lost on their way. Nothing is appended to the Raft log.
     */
    public void ask(int epoch, long afterTag, long upToTag) {
        shards.ask(route.shard(), new ConsumerAsk(queue.groupId(), sender, epoch, afterTag, upToTag));
    }

    /** Returns a query that gets a response only if the consumer no longer exists. */
    public ConsumerAsk livenessQuery(int epoch) {
        return new ConsumerAsk(queue.groupId(), sender, epoch, ConsumerAsk.NO_TAG, ConsumerAsk.NO_TAG);
    }

    public void setPrefetch(SetPrefetchCommand change) {
        // If consumers share a prefetch, another consumer may be waiting for any ack, so no ack is delayed.
        prefetches(change.shares() ? 0 : change.prefetchCount(), change.prefetchBytes());
        send(change.from(tenantId, queue.groupId(), origin, sender));
    }

    public void timeOut(TimeOutCommand late) {
        send(late.from(tenantId, queue.groupId(), origin, sender));
    }

    private void prefetches(int count, long bytes) {
        deferringPrefetch = bytes < MIN_DEFERRING_BYTES ? 0 : count;
    }

    /** Sets the {@link UnsubscribeCommand#returnMs} of the command that ends this consumer. */
    public void setReturnMs(int ms) {
        returnMs = ms;
    }

    /** Sets the {@link UnsubscribeCommand#firstUnsentTag} of the command that ends this consumer. */
    public void unsentFrom(long tag) {
        firstUnsentTag = tag;
    }

    public void unsubscribe() {
        unsubscribe(false);
    }

    /**
     * Removes the consumer from its shard.
     *
     * @param delete whether its subscription is deleted too
     */
    public void unsubscribe(boolean delete) {
        leave(new UnsubscribeCommand(delete, returnMs, firstUnsentTag).from(tenantId, queue.groupId(), origin, sender));
    }

    /**
     * Reports that the consumer has lost its connection.
     *
     * @param suspectTag the highest tag whose message may have crashed the client; see {@link DetachConsumerCommand}
     */
    public void detach(long graceMs, long suspectTag) {
        leave(new DetachConsumerCommand(
                        graceMs,
                        suspectTag,
                        /* failsAll= */ false,
                        /* orderly= */ false,
                        returnMs,
                        standing,
                        firstUnsentTag)
                .from(tenantId, queue.groupId(), origin, sender));
    }

    /**
     * Detaches the consumer without a grace period. Each unsettled message up to {@code lastTag} counts as a failed
     * delivery, if its queue counts requeues as failures.
     */
    public void failAll(long lastTag, boolean crashed) {
        leave(new DetachConsumerCommand(
                        /* graceMs= */ 0, lastTag, /* failsAll= */ true, !crashed, returnMs, standing, firstUnsentTag)
                .from(tenantId, queue.groupId(), origin, sender));
    }

    private void leave(ShardCommand command) {
        leave = command;
        send(command);
    }

    /** Retransmits the command that removes or detaches the consumer. */
    public void resendLeave() {
        if (leave != null) {
            send(leave);
        }
    }

    @Override
    public ShardCommand command(SettleCommand settle) {
        return settle.from(tenantId, queue.groupId(), origin, sender);
    }

    /**
     * Lets acks wait for other commands while they amount to less than half of the prefetch. The consumer then has
     * enough other messages to work on, and does not notice the delay.
     */
    @Override
    public boolean mayWait(long unappliedAcks) {
        return 2 * unappliedAcks < deferringPrefetch;
    }

    @Override
    public void send(ShardCommand command) {
        shards.send(route.shard(), command);
    }
}
