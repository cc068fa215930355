package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.ShortQueues;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.Backoff;
import io.sluice.gateway.shards.ConsumerCloser;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.ConsumerProbe;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.RetransmissionTimer;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.SettleBatcher;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.trace.ConsumerTrace;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One consumer in one shard, from SUBSCRIBE or RESUME_CONSUMER to its end. It passes the shard's events to its
 * components, and retransmits commands until the shard responds. It serves either a client's handle, or one partition
 * of a merged consumer; then it is a <em>part</em>. For frames, see {@link ConsumerSettlements}.
 *
 * <p>After {@link #end}, a {@link ConsumerCloser} takes over the remaining commands to the shard.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ConsumerSession implements RetransmissionTimer.Requester, ConsumerProbe.Target, ClientConsumer {
    /** After so many sweeps of the retransmission timer, one second, a response is overdue. */
    private static final int OVERDUE_SWEEPS = 4;

    private static final String DROPPED_BY_SHARD = "the shard has closed this consumer; subscribe again";

    private final SessionScope scope;
    private final HeapCharge heap;
    private final QueueRef queue;
    /** The number by which commands and events name this consumer. */
    private final long sender;

    private final Deliveries deliveries;
    private final ConsumerTrace trace;
    private final MissingDeliveries missing;
    private final ConsumerCommands commands;
    private final ConsumerOpening opening;
    private final ConsumerSettlements settlements;
    private final Backoff backoff = new Backoff();
    private final RetransmissionTimer timer;
    private final ConsumerPrefetch prefetch;
    private State state = State.OPENING;
    /** 0 until the shard has opened the consumer. A consumer that opens as a part gets 1, which no client sees. */
    private int handle;

    private boolean ordersByKey;
    /** Supplies the last tag that counts as failed when the consumer ends; null unless its protocol requires that. */
    private @Nullable LongSupplier lastFailingTag;
    /** Null if this consumer is a part of a merged consumer. */
    private @Nullable ConsumerOwner owner;

    /**
     * Creates the consumer, charges its heap, and registers it for events and retransmissions. Call {@link #subscribe}
     * or {@link #takeOver} next.
     *
     * @param owner null for a part
     * @param requestedSender the sender number to use; a random one is used if this is 0 or taken
     */
    public ConsumerSession(
            SessionScope scope,
            @Nullable ConsumerOwner owner,
            QueueRef queue,
            Prefetch prefetch,
            long heapBytes,
            long requestedSender) {
        this.heap = scope.heap.clients.part(heapBytes);
        this.scope = scope;
        this.owner = owner;
        this.queue = queue;
        this.sender = scope.shards.senders().addSecretly(this::onEvent, requestedSender);
        this.commands = new ConsumerCommands(scope.shards, scope.principal.tenantId(), queue, sender);
        this.opening = new ConsumerOpening(scope, queue, commands);
        this.trace = new ConsumerTrace(scope.trace, queue);
        this.missing = new MissingDeliveries(scope, trace, queue, commands);
        this.deliveries = missing.deliveries();
        this.timer = new RetransmissionTimer(scope.shards.retransmissions(), this, OVERDUE_SWEEPS);
        this.settlements = new ConsumerSettlements(scope, queue, commands, deliveries, trace, timer);
        this.prefetch = new ConsumerPrefetch(scope, commands, timer, prefetch, deliveries.unacked());
        timer.requested();
        scope.shards.consumerProbe().add(this);
    }

    /**
     * Opens the consumer in its shard.
     *
     * @param survivesGateway whether the shard retains the consumer for the grace period if this gateway is lost
     */
    public Future<SubscribeResult> subscribe(SubscriptionSpec subscription, boolean survivesGateway) {
        return opening.subscribe(subscription, prefetch.current(), survivesGateway, isPart());
    }

    /**
     * Takes over a consumer that another connection had, on any node.
     *
     * @param repeatedFrames how many frames the client sends again; further deliveries wait until those are applied
     */
    public Future<SubscribeResult> takeOver(AttachConsumerCommand attach, int repeatedFrames) {
        missing.resume(attach.lastTag(), repeatedFrames);
        return opening.takeOver(attach, repeatedFrames);
    }

    /** Returns the deliveries of a resumed part that the client has not settled. Later calls return none. */
    public List<ShardEvent.Resumed.Held> takeUnacked() {
        return opening.takeUnacked();
    }

    public SubscriptionSpec spec() {
        return opening.spec();
    }

    public long sender() {
        return sender;
    }

    @Override
    public int prefetchBytes() {
        return prefetch.current().bytes();
    }

    @Override
    public NodeClients.Consumer view() {
        return new NodeClients.Consumer(
                queue.address(),
                prefetch.grantedCount(),
                deliveries.unacked().count(),
                spec().rank().priority(),
                deliveries.isTimedOut());
    }

    @Override
    public void settle(
            Outcome outcome, ReturnReason reason, long delayMs, Ranges tags, @Nullable FailureReason failure) {
        if (state == State.ACTIVE) {
            deliveries.ackTimeout().onSettling(outcome, reason, tags);
            settlements.settle(handle, outcome, reason, delayMs, tags, failure);
        }
    }

    @Override
    public List<Span> locate(long firstTag, long lastTag) {
        recoverIfTimedOut();
        return isActive() && lastTag <= deliveries.sentTag() ? List.of(new Span(this, firstTag, lastTag)) : List.of();
    }

    public boolean isActive() {
        return state == State.ACTIVE;
    }

    private boolean isPart() {
        return owner == null;
    }

    public Deliveries deliveries() {
        return deliveries;
    }

    public ConsumerCommands commands() {
        return commands;
    }

    public ConsumerSettlements settlements() {
        return settlements;
    }

    public SettleBatcher batcher() {
        return settlements.batcher();
    }

    public ConsumerPrefetch prefetch() {
        return prefetch;
    }

    /**
     * Becomes a merged consumer's part in partition 0 if the queue has partitions now. A resumed consumer that is not
     * {@link ConsumerOpening#isCaughtUp} is closed instead. Does nothing for a part, or unless the consumer is active.
     */
    @Override
    public void followNewPartitions() {
        ConsumerOwner own = owner;
        PartitionedQueue grown = own != null && isActive() ? PartitionedQueue.of(scope, queue) : null;
        if (own == null || grown == null) {
            return;
        }
        if (!opening.isCaughtUp(batcher().appliedFrames())) {
            own.expectResubscribe(queue);
            closeForResubscribe(queue.address() + " has partitions now; subscribe again");
        } else {
            owner = null;
            own.merge(this, grown, handle, ordersByKey, lastFailingTag);
        }
    }

    /** Returns the settlement with this consumer's group, sender number and epoch, for a producer's transaction. */
    public TransactionParts.Pushed inTransaction(SettleCommand.Settlement settlement) {
        return new TransactionParts.Pushed(queue.groupId(), sender, batcher().epoch(), settlement);
    }

    @Override
    public void onCommitted(Outcome outcome, long firstTag, long lastTag) {
        recoverIfTimedOut();
        settlements.onSettled(outcome, firstTag, lastTag);
    }

    /** Both ends of a commit count as progress, since the timeout can expire between them. */
    private void recoverIfTimedOut() {
        if (deliveries.isTimedOut()) {
            deliveries.ackTimeout().recovery.onProgress();
        }
    }

    @Override
    public void setPrefetch(PrefetchRequest request, Prefetch bounded, @Nullable Promise<Long> response) {
        if (state == State.ACTIVE) {
            prefetch.change(request, bounded, response);
            deliveries.ackTimeout().recovery.onPrefetch(request.count());
            updatePrefetch();
        }
    }

    @Override
    public long sharePrefetch(long id, int count) {
        long sharedId = id == 0 ? sender : id;
        if (scope.clusterAllows(FormatFeature.SHARED_PREFETCH)) {
            prefetch.shareWithOthers(new SetPrefetchCommand.Shared(sharedId, count));
        }
        return sharedId;
    }

    @Override
    public void failUnsettledAtEnd(LongSupplier lastTag) {
        if (scope.clusterAllows(FormatFeature.SUSPECT_TRIALS)) {
            lastFailingTag = lastTag;
        }
    }

    @Override
    public void widenForBursts() {
        widenPrefetch(ShortQueues.burstBytes(PartitionedQueue.options(scope, queue)));
    }

    @Override
    public void widenPrefetch(long bytes) {
        if (state == State.ACTIVE) {
            prefetch.widen(bytes);
        }
    }

    @Override
    public AckTiming ackTiming() {
        return deliveries.ackTimeout();
    }

    /** Lets the prefetch follow the quota, and responds to a pending change of it, if either is due. */
    private void updatePrefetch() {
        prefetch.followQuota(batcher().openTags());
        prefetch.respondIfDue(deliveries.sentTag());
    }

    private void onEvent(ShardEvent event) {
        if (event instanceof ShardEvent.Delivered delivered) {
            onDelivered(delivered);
        } else if (event instanceof ShardEvent.Settled settled) {
            onSettled(settled);
        } else if (event instanceof ShardEvent.Subscribed subscribed) {
            onSubscribed(subscribed);
        } else if (event instanceof ShardEvent.Resumed response && opening.isResumed() && state == State.OPENING) {
            onResumed(response);
        } else if (event instanceof ShardEvent.AckOverdue overdue && checkEpochOrClose(overdue.epoch())) {
            deliveries.onAckOverdue(overdue, batcher());
        } else if (event instanceof ShardEvent.AckedElsewhere acked && checkEpochOrClose(acked.epoch())) {
            deliveries.listener().ackedElsewhere(handle, acked.firstTag(), acked.firstOffset(), acked.count());
        } else if (event instanceof ShardEvent.OnTrial trial && checkEpochOrClose(trial.epoch())) {
            deliveries.suspectNotice = trial;
        } else if (event instanceof ShardEvent.RoleChanged changed && checkEpochOrClose(changed.epoch())) {
            deliveries.onRole(changed);
        } else if (event instanceof ShardEvent.ConsumerState reported) {
            reconcile(reported);
        } else if (event instanceof ShardEvent.PrefetchApplied applied && checkEpochOrClose(applied.epoch())) {
            prefetch.onApplied(applied);
            updatePrefetch();
        } else if (event instanceof ShardEvent.ConsumerClosed closed) {
            if (state != State.ACTIVE || closed.epoch() == batcher().epoch()) {
                onClosedByShard(closed.code(), closed.message());
            }
        } else if (event instanceof ShardEvent.Failed failed
                && (opening.isResumed() || failed.type() != CommandType.ATTACH_CONSUMER)) {
            // A failed takeover does not concern a new part, which may have the same sender number as that attempt.
            onFailed(failed);
        }
    }

    /**
     * Returns whether the consumer is active and an event belongs to its epoch. A newer epoch means that the shard has
     * dropped the consumer, and has created another one from a retransmitted SUBSCRIBE. In that case, this method ends
     * both.
     */
    private boolean checkEpochOrClose(int epoch) {
        if (state == State.ACTIVE && epoch > batcher().epoch()) {
            closeForResubscribe(DROPPED_BY_SHARD);
        }
        return state == State.ACTIVE && epoch == batcher().epoch();
    }

    /** Ends the consumer without a grace period, and closes its handle with a code that invites a new SUBSCRIBE. */
    public void closeForResubscribe(String reason) {
        deliveries.listener().consumerClosed(handle, Refusal.of(ErrorCode.UNAVAILABLE, reason));
        end(0, false);
    }

    private void onDelivered(ShardEvent.Delivered delivered) {
        if (checkEpochOrClose(delivered.epoch())) {
            settlements.onDelivered(delivered);
            if (missing.accept(delivered)) {
                timer.answered();
            } else {
                timer.requested();
            }
        }
    }

    /** Compares the consumer with the state that the shard reports, to detect lost commands and deliveries. */
    private void reconcile(ShardEvent.ConsumerState reported) {
        if (checkEpochOrClose(reported.epoch())) {
            onSettled(new ShardEvent.Settled(sender, reported.epoch(), reported.settledFrames()));
            prefetch.reconcile(reported);
            missing.reconcile(reported);
            updatePrefetch();
            if (awaitsResponse()) {
                timer.requested();
            }
        }
    }

    private void onResumed(ShardEvent.Resumed response) {
        opening.onResumed(response, isPart());
        if (isPart()) {
            deliveries.startAfter(ShardEvent.Resumed.Held.lastTag(response.held()));
        }
        onSubscribed(response.consumer());
    }

    private void onSubscribed(ShardEvent.Subscribed subscribed) {
        if (state != State.OPENING) {
            return;
        }
        state = State.ACTIVE;
        settlements.open(subscribed.epoch());
        ordersByKey = subscribed.ordersByKey();
        handle = owner == null ? 1 : owner.opened(this);
        PlainAckTimeout timeout = isPart() ? null : new PlainAckTimeout(scope, queue, this, handle, ordersByKey);
        deliveries.open(handle, timeout, this::updatePrefetch);
        long id = isPart() ? 0 : scope.consumerIds.toId(scope.shards.origin().pack(), queue, sender);
        deliveries.startAs(subscribed.role());
        opening.complete(subscribed, handle, id, prefetch);
        deliveries.announceRole();
        if (opening.isResumed()) {
            prefetch.send();
        }
        prefetch.followQuota(0);
        followNewPartitions();
    }

    private void onSettled(ShardEvent.Settled settled) {
        if (settled.epoch() != batcher().epoch() || !batcher().settled(settled.settledFrames())) {
            return;
        }
        backoff.succeeded();
        timer.answered();
        if (state == State.ACTIVE
                && missing.onFramesApplied(settled.epoch(), batcher().appliedFrames())) {
            timer.requested();
        }
        if (handle != 0 && (isPart() || scope.clientHas(Features.SETTLED))) {
            deliveries.listener().settled(handle, batcher().appliedFrames());
        }
        settlements.onApplied();
    }

    private void onFailed(ShardEvent.Failed failed) {
        boolean unavailable = failed.code() == ErrorCode.UNAVAILABLE;
        if (state == State.OPENING && unavailable && opening.retriesAfter(failed, backoff, isPart())) {
            retry();
        } else if (state == State.OPENING) {
            opening.fail(queue.explain(Refusal.of(failed)));
            if (unavailable || (commands.isOpenResent() && !opening.isResumed())) {
                // The shard may have created the consumer nevertheless, or may do so for a later copy of the request.
                leave(commands::unsubscribe);
            } else {
                finish();
            }
        } else if (unavailable || failed.code() == ErrorCode.OUT_OF_SEQUENCE) {
            retry();
        } else if (failed.code() == ErrorCode.NOT_FOUND) {
            // The shard may have considered this gateway lost. With this code, the client subscribes again.
            onClosedByShard(ErrorCode.UNAVAILABLE, failed.explanation());
        } else {
            onClosedByShard(failed.code(), failed.explanation());
        }
    }

    private void retry() {
        if (state != State.CLOSED) {
            backoff.retryOnce(scope.loop.timers(), this::resend);
        }
    }

    private void resend() {
        backoff.resent();
        if (state == State.OPENING) {
            commands.resendOpen();
        } else if (state == State.ACTIVE) {
            batcher().resend();
            prefetch.resend();
            missing.resend();
        } else if (state == State.LEAVING) {
            batcher().resend();
            commands.resendLeave();
        }
    }

    @Override
    public Route route() {
        return commands.route();
    }

    @Override
    public boolean awaitsResponse() {
        return switch (state) {
            case OPENING -> true;
            case ACTIVE -> batcher().awaitsResponse() || prefetch.awaitsResponse() || missing.awaitsResponse();
            case LEAVING -> true;
            case CLOSED -> false;
        };
    }

    @Override
    public void retransmit() {
        if (state != State.OPENING) {
            resend();
        } else if (!opening.retransmit(isPart())) {
            leave(commands::unsubscribe);
        }
    }

    @Override
    public void leaderChanged() {
        resend();
    }

    /** Returns the query whether the shard still has this consumer; null unless the consumer is active. */
    @Override
    public @Nullable ConsumerAsk livenessQuery() {
        return state == State.ACTIVE ? commands.livenessQuery(batcher().epoch()) : null;
    }

    @Override
    public void doubt() {
        missing.distrustNext();
    }

    private void onClosedByShard(ErrorCode code, String message) {
        if (state == State.CLOSED) {
            return;
        }
        if (state == State.OPENING) {
            opening.fail(Refusal.of(code, message));
        } else if (handle != 0) {
            deliveries.listener().consumerClosed(handle, Refusal.of(code, message));
        }
        if (code == ErrorCode.INTERNAL) {
            // The leader may not have logged the consumer's end. The client is not at fault, so no message fails.
            lastFailingTag = null;
            end(0, false);
        }
        finish();
    }

    @Override
    public void onWritable() {
        deliveries.sendPending();
    }

    @Override
    public void unsubscribe(boolean delete) {
        if (state == State.ACTIVE) {
            leaveByUnsubscribe(delete, false);
        }
    }

    /**
     * Leaves the shard without waiting for its response. An opening consumer gets a grace period only if it kept its
     * number, and one whose unsettled messages must fail gets none. See also {@link #outlastsStop}.
     */
    @Override
    public void end(long graceMs, boolean crashed) {
        if (state == State.CLOSED) {
            return;
        }
        if (state == State.ACTIVE && lastFailingTag != null) {
            leaveByUnsubscribe(false, crashed);
        } else if (state == State.ACTIVE && outlastsStop()) {
            leave(() -> {});
        } else if (state == State.ACTIVE || (state == State.OPENING && opening.hadNumber(sender))) {
            leaveByDisconnect(graceMs, crashed);
        } else if (state == State.OPENING) {
            leave(commands::unsubscribe);
        }
        finish();
        ConsumerCloser.takeOver(scope.shards, sender, commands, batcher());
    }

    /**
     * Returns whether the consumer must outlast the stop of this node, since its subscription would end with it. The
     * shard then treats the consumer as after a failure of the node, and the client can resume it.
     */
    private boolean outlastsStop() {
        return scope.loop.isStopped()
                && scope.protocolHas(Trait.RESUMABLE)
                && !spec().durable()
                && !PartitionedQueue.outlastsConsumers(scope, queue, spec());
    }

    /**
     * Ends the consumer in its shard, which requeues its messages. If {@link #lastFailingTag} is set, and the
     * subscription is not deleted, those up to that tag count as failed in a queue that counts requeues.
     */
    private void leaveByUnsubscribe(boolean delete, boolean crashed) {
        long failingTag = lastFailingTag == null || delete ? 0 : lastFailingTag.getAsLong();
        leave(failingTag > 0 ? () -> commands.failAll(failingTag, crashed) : () -> commands.unsubscribe(delete));
    }

    /**
     * Detaches the consumer for the grace period. After a crash, the shard may count the oldest unacked message as
     * failed, if the client was sent it. Without a grace period and without such a crash, unsubscribes the consumer.
     */
    private void leaveByDisconnect(long graceMs, boolean crashed) {
        long suspectTag = crashed ? deliveries.sentTag() : 0;
        leave(graceMs > 0 || suspectTag > 0 ? () -> commands.detach(graceMs, suspectTag) : commands::unsubscribe);
    }

    /** Drops the deliveries that wait in the gateway, and sends the remaining settlements and then the command. */
    private void leave(Runnable command) {
        state = State.LEAVING;
        trace.end();
        missing.close();
        prefetch.stop();
        batcher().flushAll();
        commands.setReturnMs(scope.awaitClientMs());
        command.run();
        timer.requested();
    }

    /** Unregisters the consumer in the gateway, and releases its heap. */
    private void finish() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            settlements.close();
            missing.close();
            prefetch.stop();
            trace.end();
            scope.shards.consumerProbe().remove(this);
            scope.shards.senders().remove(sender);
            if (owner != null) {
                owner.closed(this, handle);
            }
            heap.close();
        }
    }
}
