package io.sluice.gateway.session.merged;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.ShortQueues;
import io.sluice.gateway.flow.UnackedAccount;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.consumer.ConsumerEvents;
import io.sluice.gateway.session.consumer.ConsumerSession;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.CancellableTimers;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.ShardEvent.AckOverdue;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads all partitions of a queue for one client, with a {@link ConsumerSession} in each partition (ADR 0163). The
 * session creates one when its client subscribes to or resumes a partitioned queue, or when the queue of a running
 * consumer gets partitions; that consumer is then <em>adopted</em>.
 *
 * <p>The client sees one consumer, with one sequence of tags and one prefetch. If the client's protocol and the format
 * version allow resuming, the partitions log the client's tags, so that any gateway can resume the consumer (ADR 0197).
 * For frames, see {@link MergedFrames}.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class MergedConsumer implements ClientConsumer {
    /** How long the client's tags wait before they are logged. Tags that are settled sooner are never logged. */
    private static final int LOG_DELAY_MS = 10;

    private final SessionScope scope;
    private final Handles<ClientConsumer> handles;
    private final MergedTags tags;
    private final MergedPrefetch prefetch;
    private final UnackedAccount unackedAccount;
    private final MergedSettlements settlements;
    private final MergedFrames frames;
    private final MergedParts parts;
    private final MergedOpening opening;
    private final RequeueBarrier barrier;
    private final MergedAckTimeout ackTimeout;
    private final MergedProgress progress;
    private final MergedUnsubscribe unsubscribing;
    private final CancellableTimers timers;
    private final boolean resumable;
    private State state = State.OPENING;
    private int handle;
    /** The count of applied frames that was last reported to the client. */
    private long reportedFrames;

    /** Whether a call of {@link #logTags} is scheduled. */
    private boolean tagLogScheduled;
    /** Supplies the last tag that counts as failed when the consumer ends; null unless its protocol requires that. */
    private @Nullable LongSupplier lastFailingTag;
    /** The consumer from before the queue had partitions, which is now the part in partition 0; or null. */
    private @Nullable ConsumerSession adopted;

    /** The role that the client was last told: {@code NONE}, {@code STANDBY} or {@code ACTIVE}. */
    private ConsumerRole reportedRole = ConsumerRole.NONE;

    /** Creates the consumer. Call {@link #subscribe}, {@link #resume} or {@link #adopt} next. */
    public MergedConsumer(
            SessionScope scope,
            Handles<ClientConsumer> handles,
            PartitionedQueue queue,
            SubscriptionSpec spec,
            Prefetch requested) {
        this.scope = scope;
        this.handles = handles;
        this.timers = new CancellableTimers(scope.loop.timers());
        this.tags = new MergedTags(scope.heap.unacked.part(0));
        this.prefetch = new MergedPrefetch(scope, tags, requested, queue);
        this.unackedAccount = new UnackedAccount(scope.flow.gate);
        this.settlements = new MergedSettlements(scope, tags);
        this.frames = settlements.frames;
        this.barrier = new RequeueBarrier(frames, scope.flow.operations, timers, this::closeIfBlocked);
        this.parts = new MergedParts(scope, queue, spec, prefetch, PartListener::new);
        this.opening = new MergedOpening(scope, this, parts, prefetch, settlements, timers);
        this.ackTimeout = new MergedAckTimeout(scope, queue.home(), tags, settlements, parts, this);
        this.progress = new MergedProgress(scope, tags, parts);
        this.unsubscribing = new MergedUnsubscribe(parts.all(), settlements, why -> endAndNotify(why.code, why.reason));
        this.resumable = scope.protocolHas(Trait.RESUMABLE) && scope.clusterAllows(FormatFeature.MERGED_CONSUMERS);
    }

    /** Subscribes to all partitions. The id is the result of {@link ReturningConsumers#admit}. */
    public Future<SubscribeResult> subscribe(long id) {
        handles.addOpening(this);
        return opening.subscribe(id);
    }

    /** Takes over the merged consumer that an earlier connection had. */
    public Future<SubscribeResult> resume(PartitionResume takeover) {
        tags.startAfter(takeover.resumption.lastTag());
        settlements.awaitPartitions(takeover.resumption.lastTag());
        barrier.expectRepeatedFrames(takeover.resumption.repeatedCount());
        parts.chargeHeap();
        handles.addOpening(this);
        return opening.resume(takeover);
    }

    /** Adds the unacked deliveries that a resumed partition has reported, and sends their waiting settlements. */
    void restoreUnacked(ConsumerPart part, boolean byKey) {
        tags.restore(part, part.session.takeUnacked(), byKey);
        settlements.sendWaiting();
    }

    void onAllPartsResumed() {
        settlements.stopWaiting();
        reportAppliedFrames();
    }

    /** Assigns the consumer its handle, which is returned, and starts the deliveries. */
    int activate() {
        state = State.ACTIVE;
        handle = handles.assignHandle(this);
        prefetch.open(handle);
        return handle;
    }

    /**
     * Replaces a running consumer whose queue now has partitions, makes it the part in partition 0, and subscribes to
     * the other partitions. The client keeps its handle and its tags. If another partition cannot be subscribed, the
     * handle is closed.
     *
     * @param byKey whether the queue orders messages by message key
     * @param requeuedAny whether the client has requeued a message of that consumer over this connection
     */
    public void adopt(ConsumerSession first, int firstHandle, boolean byKey, boolean requeuedAny) {
        state = State.ACTIVE;
        handle = firstHandle;
        settlements.ordersByKey = byKey;
        adopted = first;
        opening.onAdopted();
        handles.replace(handle, this);
        prefetch.inherit(first.prefetch());
        ackTimeout.timeout.inheritSettings(first.deliveries().ackTimeout());
        ConsumerPart part = parts.adopt(first);
        tags.inherit(part, byKey, byKey && requeuedAny);
        frames.inherit(part);
        reportedRole = parts.role();
        parts.markAsPart(part);
        logTags();
        ackTimeout.watchOldest();
        prefetch.add(part);
        prefetch.open(handle);
        opening.subscribeFrom(1);
    }

    @Override
    public void followNewPartitions() {
        opening.followGrowth();
    }

    /**
     * Closes a consumer that is blocked by acks which an unavailable shard has not applied; a new consumer has no
     * pending acks. Does so only for durable or declared subscriptions, since others would lose messages.
     */
    private void closeIfBlocked() {
        if (state == State.ACTIVE && (spec().durable() || parts.queue().declares(spec()))) {
            endAndNotify(ErrorCode.UNAVAILABLE, "a shard does not apply this consumer's acks; subscribe again");
        }
    }

    @Override
    public void settle(
            Outcome outcome, ReturnReason reason, long delayMs, Ranges ranges, @Nullable FailureReason failure) {
        if (state != State.ACTIVE) {
            return;
        }
        if (ranges.count() > 0 && (ranges.first(0) < 1 || ranges.last(ranges.count() - 1) > tags.lastTag())) {
            scope.onViolation("ACK or NACK of tags " + ranges + ", but consumer " + handle + " was sent tags 1.."
                    + tags.lastTag());
            return;
        }
        ackTimeout.timeout.onSettling(outcome, reason, ranges);
        ackTimeout.onSettled(ranges);
        long oldestTag = progress.oldestTag();
        Refusal end = settlements.settle(outcome, reason, delayMs, ranges, failure);
        progress.onSettled(outcome, oldestTag);
        if (end != null) {
            endAndNotify(end.code, end.reason);
        } else if (frames.appliedCount() > reportedFrames) {
            scope.loop.turn().atEnd(this::reportAppliedFrames);
        }
        tagsChanged();
    }

    /** Updates the ack timeout and the prefetch after the unacked messages have changed. */
    void tagsChanged() {
        ackTimeout.watchOldest();
        prefetch.scheduleReview();
    }

    State state() {
        return state;
    }

    int handle() {
        return handle;
    }

    SubscriptionSpec spec() {
        return parts.spec();
    }

    boolean isResumable() {
        return resumable;
    }

    @Override
    public AckTiming ackTiming() {
        return ackTimeout.timeout;
    }

    /** Tells a client that has {@link Features#ACTIVE_CONSUMER} if its {@link MergedParts#role} has changed. */
    void reportRole() {
        ConsumerRole role = parts.role();
        if (state == State.ACTIVE
                && role != ConsumerRole.NONE
                && role != reportedRole
                && scope.clientHas(Features.ACTIVE_CONSUMER)) {
            reportedRole = role;
            scope.link.activeChanged(handle, role == ConsumerRole.ACTIVE);
        }
    }

    /** Logs the client's new unacked tags in their partitions, if the consumer is active and can be resumed. */
    private void logTags() {
        tagLogScheduled = false;
        if (resumable && state == State.ACTIVE) {
            tags.takeUnlogged().forEach(ConsumerPart::logClientTags);
        }
    }

    /**
     * Reports newly applied frames to a client that has {@link Features#SETTLED}, and retries the deliveries that
     * waited for them.
     */
    private void reportAppliedFrames() {
        if (frames.appliedCount() > reportedFrames && state != State.CLOSED) {
            reportedFrames = frames.appliedCount();
            if (scope.clientHas(Features.SETTLED)) {
                scope.link.settled(handle, reportedFrames);
            }
            barrier.retry();
        }
    }

    @Override
    public List<Span> locate(long firstTag, long lastTag) {
        ackTimeout.timeout.recovery.onProgress();
        return state == State.ACTIVE ? tags.locate(firstTag, lastTag) : List.of();
    }

    @Override
    public void onCommitted(Outcome outcome, long firstTag, long lastTag) {
        ackTimeout.timeout.recovery.onProgress();
        ackTimeout.onSettled(Ranges.of(firstTag, lastTag));
        long oldestTag = progress.oldestTag();
        settlements.onCommitted(outcome, firstTag, lastTag);
        progress.onSettled(outcome, oldestTag);
        tagsChanged();
    }

    @Override
    public int prefetchBytes() {
        return prefetch.granted().bytes();
    }

    @Override
    public NodeClients.Consumer view() {
        return new NodeClients.Consumer(
                parts.queue().home().address(),
                prefetch.granted().count(),
                tags.count(),
                parts.spec().rank().priority(),
                ackTimeout.timeout.recovery.isTimedOut());
    }

    @Override
    public void setPrefetch(PrefetchRequest request, Prefetch bounded, @Nullable Promise<Long> response) {
        if (state == State.ACTIVE) {
            prefetch.change(request, bounded, response);
            ackTimeout.timeout.recovery.onPrefetch(request.count());
        }
    }

    @Override
    public void widenForBursts() {
        widenPrefetch(ShortQueues.burstBytes(parts.queue().options()));
    }

    @Override
    public void widenPrefetch(long bytes) {
        prefetch.widen(bytes);
    }

    /**
     * Shares the prefetch only for the adopted consumer in partition 0. Without one, does nothing and returns
     * {@code id}, even if that is 0. No shard sees all partitions, so the protocol itself must delay the messages that
     * exceed the count.
     */
    @Override
    public long sharePrefetch(long id, int count) {
        return adopted == null ? id : adopted.sharePrefetch(id, count);
    }

    @Override
    public void failUnsettledAtEnd(LongSupplier lastTag) {
        lastFailingTag = lastTag;
    }

    @Override
    public void onWritable() {
        parts.onWritable();
    }

    @Override
    public void unsubscribe(boolean delete) {
        if (state != State.ACTIVE) {
            return;
        }
        stop();
        state = State.LEAVING;
        unsubscribing.start(delete, opening.allPartsOpen(), timers);
    }

    /** Stops the deliveries, and decides which messages count as failed when the parts leave. */
    private void stop() {
        opening.stop();
        prefetch.close();
        ackTimeout.close();
        if (scope.clusterAllows(FormatFeature.UNSENT_AT_END)) {
            parts.all().forEach(ConsumerPart::requeueUnsentAtEnd);
        }
        if (lastFailingTag != null) {
            Map<ConsumerPart, Long> failing = prefetch.suspects.assignFailures(lastFailingTag.getAsLong(), true);
            parts.all().stream()
                    .filter(part -> part.session.isActive())
                    .forEach(part -> part.session.failUnsettledAtEnd(() -> failing.getOrDefault(part, 0L)));
        }
    }

    /**
     * Ends the whole consumer because a shard has closed or refused one part. During an UNSUBSCRIBE, counts that as the
     * part's response instead.
     */
    void onPartClosed(ConsumerPart part, Refusal why) {
        if (state == State.LEAVING) {
            unsubscribing.onClosed(part, why);
        } else {
            failBecauseOf(part, why.code, why.reason);
        }
    }

    /** Fails the consumer because of one part. That part ends by itself, so it is removed first. */
    void failBecauseOf(ConsumerPart part, ErrorCode code, String message) {
        parts.all().remove(part);
        prefetch.remove(part);
        endAndNotify(code, message);
    }

    /**
     * Ends the consumer; that counts no message as failed. Sends the client the reason, as a refusal or as the close of
     * its handle. The response to an UNSUBSCRIBE is sent this way too. Only with {@code FORBIDDEN} can the parts get a
     * grace period, since another connection may be taking them over.
     */
    void endAndNotify(ErrorCode code, String message) {
        if (state != State.CLOSED) {
            boolean wasOpen = state != State.OPENING;
            lastFailingTag = lastFailingTag == null ? null : () -> 0;
            // FORBIDDEN can mean a takeover that has reached only one partition so far, so the other parts stay for a
            // while.
            end(code == ErrorCode.FORBIDDEN ? MergedOpening.OPEN_TIMEOUT_MS : 0, false);
            if (wasOpen) {
                scope.link.consumerClosed(handle, Refusal.of(code, message));
            } else {
                opening.refuse(Refusal.of(code, message));
            }
        }
    }

    /**
     * Ends all parts. They get the grace period only if the consumer is active, and can be resumed or
     * {@link MergedOpening#outlastsConnection}. After a crash, {@link MergedSuspects} selects the parts whose messages
     * fail.
     */
    @Override
    public void end(long graceMs, boolean crashed) {
        if (state == State.CLOSED) {
            return;
        }
        stop();
        long partGraceMs = (resumable || opening.outlastsConnection()) && state == State.ACTIVE ? graceMs : 0;
        if (partGraceMs > 0 && resumable) {
            logTags();
        } else if (partGraceMs > 0 && parts.all().size() == parts.queue().size()) {
            requeueAll(crashed);
        }
        state = State.CLOSED;
        Set<ConsumerPart> blamed = crashed && lastFailingTag == null
                ? prefetch.suspects.assignFailures(tags.lastTag(), false).keySet()
                : parts.all();
        parts.all().forEach(part -> part.session.end(partGraceMs, crashed && blamed.contains(part)));
        parts.all().clear();
        timers.cancel();
        handles.remove(this, handle);
        tags.close();
        settlements.stopWaiting();
        parts.releaseHeap();
    }

    /**
     * Requeues all unacked messages; after a crash, the oldest counts as failed. The client will subscribe again, and
     * must not have to wait for its own messages.
     */
    private void requeueAll(boolean crashed) {
        MergedTags.TagRange oldest = tags.oldest();
        if (oldest != null) {
            settle(
                    crashed ? Outcome.REQUEUE : Outcome.RELEASE,
                    ReturnReason.NONE,
                    0,
                    Ranges.of(oldest.first(), oldest.first()));
            settle(Outcome.RELEASE, ReturnReason.NONE, 0, Ranges.of(1, tags.lastTag()));
        }
    }

    /** Receives the events of one part, and translates them for the client. */
    private final class PartListener implements ConsumerEvents {
        private final ConsumerPart part;

        PartListener(ConsumerPart part) {
            this.part = part;
        }

        @Override
        public void delivered(Run run) {
            long firstTag = tags.add(part, run, settlements.ordersByKey);
            parts.markAsPart(part);
            prefetch.onSent(part, run);
            ackTimeout.watchOldest();
            if (resumable && !tagLogScheduled) {
                tagLogScheduled = true;
                timers.after(LOG_DELAY_MS, MergedConsumer.this::logTags);
            }
            long partitionTag = resumable ? run.firstTag() : 0;
            scope.link.delivered(run.as(handle, firstTag, frames.appliedCount(), run.messages(), partitionTag));
        }

        @Override
        public void settled(int ownHandle, long count) {
            frames.onApplied(part, count);
            reportAppliedFrames();
        }

        @Override
        public void activeChanged(int ownHandle, boolean active) {
            reportRole();
        }

        @Override
        public void consumerClosed(int ownHandle, Refusal why) {
            onPartClosed(part, why);
        }

        @Override
        public int requestCapacity(Delivered run) {
            return scope.protocolHas(Trait.RESUMABLE) && barrier.blockIfUnapplied(part)
                    ? 0
                    : prefetch.requestCapacity(part, run);
        }

        @Override
        public void onAckOverdue(AckOverdue overdue) {
            part.recallPending();
            ackTimeout.onOverdue(part, overdue, adopted != null);
        }

        @Override
        public UnackedAccount unackedAccount() {
            return unackedAccount;
        }
    }
}
