package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.Backoff;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/**
 * The request that opens one {@link ConsumerSession} in its shard: a new subscription, or the takeover of a consumer
 * that another connection had. It decides how long the request is retried, and completes the client's future.
 *
 * <p>A parameter {@code part} says whether the consumer is a part of a merged consumer.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class ConsumerOpening {
    /** With the timer's backoff, so many attempts take about 15 s. */
    private static final int MAX_ATTEMPTS = 4;

    private final SessionScope scope;
    private final QueueRef queue;
    private final ConsumerCommands commands;
    private final Promise<SubscribeResult> result = Promise.promise();
    private int attemptCount = 1;
    private boolean resumed;
    private long oldSender;
    /** How many frames of settlements a resuming client sends again. */
    private int repeatedFrameCount;

    private SubscriptionSpec spec = SubscriptionSpec.NONE;
    /** False after a takeover until the shard reports the subscription, which RESUME_CONSUMER does not name. */
    private boolean specKnown;
    /** The unacked deliveries of a resumed part, until its merged consumer has taken them. */
    private List<ShardEvent.Resumed.Held> unacked = List.of();

    ConsumerOpening(SessionScope scope, QueueRef queue, ConsumerCommands commands) {
        this.scope = scope;
        this.queue = queue;
        this.commands = commands;
    }

    /**
     * Sends SUBSCRIBE.
     *
     * @param survivesGateway whether the shard retains the consumer for the grace period if this gateway is lost.
     *     Before {@link FormatFeature#UNRESUMABLE_CONSUMERS}, the shard always does so
     */
    Future<SubscribeResult> subscribe(
            SubscriptionSpec subscription, Prefetch prefetch, boolean survivesGateway, boolean part) {
        spec = subscription;
        specKnown = true;
        boolean declaresPart = part && scope.clusterAllows(FormatFeature.MERGED_CONSUMERS);
        boolean resumable = survivesGateway || !scope.clusterAllows(FormatFeature.UNRESUMABLE_CONSUMERS);
        commands.subscribe(prefetch, subscription, scope.principal.keyName(), resumable, declaresPart);
        return result.future();
    }

    Future<SubscribeResult> takeOver(AttachConsumerCommand attach, int repeatedFrames) {
        resumed = true;
        oldSender = attach.oldSender();
        repeatedFrameCount = repeatedFrames;
        commands.attach(attach);
        return result.future();
    }

    /** Returns whether the consumer is opened by a takeover, whether or not that has succeeded yet. */
    boolean isResumed() {
        return resumed;
    }

    /** Returns whether the consumer is opened by a takeover, and had this sender number before. */
    boolean hadNumber(long sender) {
        return resumed && oldSender == sender;
    }

    /** Returns the subscription. After a takeover, it is {@link SubscriptionSpec#NONE} until the shard reports it. */
    SubscriptionSpec spec() {
        return spec;
    }

    /** Stores what the shard reports about a consumer that was taken over. */
    void onResumed(ShardEvent.Resumed response, boolean part) {
        spec = response.subscription();
        specKnown = true;
        if (part) {
            unacked = response.held();
        }
    }

    /** Returns the deliveries of a resumed part that the client has not settled. Later calls return none. */
    List<ShardEvent.Resumed.Held> takeUnacked() {
        List<ShardEvent.Resumed.Held> taken = unacked;
        unacked = List.of();
        return taken;
    }

    /** Returns whether the subscription is known, and the shard has applied all frames that the client sent again. */
    boolean isCaughtUp(long appliedFrames) {
        return specKnown && appliedFrames >= repeatedFrameCount;
    }

    /**
     * Returns whether to retry soon after the shard has responded that it is unavailable. A new consumer retries for
     * the length of an election, and not at all if its command needs a format version that the cluster lacks. For a
     * resumed consumer, whose unacked messages are at stake, and for a part, the result is always true. But
     * {@link #retransmit} still ends the attempts of a resumed consumer that is no part.
     */
    boolean retriesAfter(ShardEvent.Failed failed, Backoff backoff, boolean part) {
        // A shard learns of a new format version a moment after the cluster has switched to it.
        boolean needsUpgrade =
                failed.cause() == RefusalCause.TOO_NEW && scope.loop.directory().version() < FormatVersion.NEWEST;
        return resumed || part || (!backoff.outlastedElection() && !needsUpgrade);
    }

    /**
     * Sends the request again, since its response is overdue. After the last attempt, fails the request and returns
     * false. A part has no last attempt; it tries until its merged consumer ends it.
     */
    boolean retransmit(boolean part) {
        if (part || attemptCount++ < MAX_ATTEMPTS) {
            commands.resendOpen();
            return true;
        }
        fail(Refusal.of(
                ErrorCode.UNAVAILABLE, "the shard of queue group " + queue.group() + " does not respond; try again"));
        return false;
    }

    void complete(ShardEvent.Subscribed response, int handle, long consumerId, ConsumerPrefetch prefetch) {
        result.complete(new SubscribeResult(
                handle,
                consumerId,
                prefetch.grantedCount(),
                prefetch.current().bytes(),
                response.ordersByKey(),
                response.bounds(),
                !resumed && PartitionedQueue.outlastsConsumers(scope, queue, spec),
                response.offset()));
    }

    void fail(Refusal refusal) {
        result.fail(refusal);
    }
}
