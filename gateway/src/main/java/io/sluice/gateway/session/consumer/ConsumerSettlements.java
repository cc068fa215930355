package io.sluice.gateway.session.consumer;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.RetransmissionTimer;
import io.sluice.gateway.shards.SettleBatcher;
import io.sluice.gateway.trace.ConsumerTrace;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import org.jspecify.annotations.Nullable;

/**
 * Sends the settlements of one {@link ConsumerSession} to its shard. Settlements are grouped into numbered
 * <em>frames</em>, and the shard reports how many frames it has applied. A frame is one ACK or NACK of the client. For
 * a part of a merged consumer, it is the part's share of one, or a recall, a timeout or a record of client tags that
 * the gateway adds. Frames are sent together at the end of a turn of the event loop. They wait longer while the tenant
 * is over its rate of operations, while too many commands have no response, or for an {@link AckDelay}.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ConsumerSettlements {
    private final SessionScope scope;
    private final ConsumerCommands commands;
    private final Deliveries deliveries;
    private final ConsumerTrace trace;
    private final RetransmissionTimer timer;
    private final Runnable flush = this::flush;
    private final AckDelay delay;
    private SettleBatcher batcher;
    private boolean flushScheduled;
    private boolean requeuedAny;
    private boolean closed;
    private long chargedBytes;

    ConsumerSettlements(
            SessionScope scope,
            QueueRef queue,
            ConsumerCommands commands,
            Deliveries deliveries,
            ConsumerTrace trace,
            RetransmissionTimer timer) {
        this.scope = scope;
        this.commands = commands;
        this.deliveries = deliveries;
        this.trace = trace;
        this.timer = timer;
        this.batcher = new SettleBatcher(commands, 0);
        this.delay = new AckDelay(scope, queue, commands, this::endDelay);
    }

    /** Starts counting frames for the epoch in which the shard has opened the consumer. */
    void open(int epoch) {
        batcher = new SettleBatcher(commands, epoch);
    }

    SettleBatcher batcher() {
        return batcher;
    }

    void onDelivered(Delivered run) {
        batcher.delivered(run.count());
        delay.onDelivered(run);
    }

    /** Returns whether the client has requeued a message of this consumer over this connection. */
    public boolean requeuedAny() {
        return requeuedAny;
    }

    /**
     * Checks one ACK or NACK of the client, and adds it as one frame, even if it has no tags. Disconnects a client that
     * piles up far more settlements than it has deliveries. Not used for a part of a merged consumer.
     */
    void settle(
            int handle,
            Outcome outcome,
            ReturnReason reason,
            long delayMs,
            Ranges tags,
            @Nullable FailureReason failure) {
        if (tags.count() == 0) {
            batcher.frameDone();
            return;
        }
        long last = tags.last(tags.count() - 1);
        if (tags.first(0) < 1 || last > deliveries.sentTag()) {
            scope.onViolation("ACK or NACK of tags " + tags + ", but consumer " + handle + " was sent tags 1.."
                    + deliveries.sentTag());
            return;
        }
        long openBefore = batcher.openTags();
        for (int i = 0; i < tags.count(); i++) {
            add(outcome, reason, delayMs, tags.first(i), tags.last(i), failure);
        }
        batcher.frameDone();
        if (batcher.gatheredCount() > 2 * deliveries.unacked().peakPrefetch() + Ranges.MAX_COUNT) {
            scope.disconnectAbuser("consumer " + handle + " settles the same messages over and over");
        } else if (outcome != Outcome.ACK
                || !delay.delays(tags.first(0), batcher.openTags() - openBefore, batcher.openTags())) {
            scheduleFlush();
        }
    }

    /**
     * Adds a settlement to the frame that {@link #endFrame} completes. The tags stop counting as unacked at once,
     * before the shard has applied the frame.
     */
    public void add(Outcome outcome, ReturnReason reason, long delayMs, long firstTag, long lastTag) {
        add(outcome, reason, delayMs, firstTag, lastTag, null);
    }

    /** The same with the reason of a nack, which is charged to the tenant's heap until the shard has applied it. */
    public void add(
            Outcome outcome,
            ReturnReason reason,
            long delayMs,
            long firstTag,
            long lastTag,
            @Nullable FailureReason failure) {
        int before = batcher.gatheredCount();
        if (failure == null) {
            batcher.add(outcome, reason, delayMs, firstTag, lastTag);
        } else {
            batcher.add(new Settlement(outcome, reason, delayMs, firstTag, lastTag), failure);
            chargeReasons();
        }
        scope.flow.operations.settled(batcher.gatheredCount() - before);
        onSettled(outcome, firstTag, lastTag);
    }

    /**
     * Adds a recall to the current frame. A recall releases all messages that the shard has delivered and that the
     * gateway has not sent to the client, without counting their delivery (ADR 0163).
     */
    public void recall() {
        long firstTag = deliveries.sentTag() + 1;
        batcher.add(Outcome.RELEASE, ReturnReason.UNSENT, 0, firstTag, Math.max(firstTag, deliveries.receivedTag()));
        deliveries.recalledBy(batcher.frames() + 1);
    }

    /** Completes the current frame, and schedules {@link #flush} for the end of this turn of the event loop. */
    public void endFrame() {
        batcher.frameDone();
        scheduleFlush();
    }

    /** Removes deliveries that a frame or a transaction has settled from the unacked ones, and traces their outcome. */
    void onSettled(Outcome outcome, long firstTag, long lastTag) {
        requeuedAny |= outcome.requeues();
        deliveries.onSettled(firstTag, lastTag);
        trace.settled(outcome, firstTag, lastTag);
    }

    /** Sends delayed acks at the end of this turn of the event loop. */
    public void endDelay() {
        if (delay.isActive()) {
            scheduleFlush();
        }
    }

    /** The shard has applied a command, so frames that have waited for that may follow. */
    void onApplied() {
        chargeReasons();
        if (!delay.isActive() || batcher.isBehind()) {
            flush();
        }
    }

    private void chargeReasons() {
        long bytes = closed ? 0 : batcher.reasonBytes();
        if (bytes != chargedBytes) {
            scope.heap.unacked.add(bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            scope.loop.turn().atEnd(flush);
        }
    }

    /** Sends the completed frames, or postpones that while the tenant is over its rate of operations. */
    private void flush() {
        flushScheduled = false;
        delay.end();
        if (!closed && !scope.flow.operations.holds(flush)) {
            batcher.flush();
            if (batcher.awaitsResponse()) {
                timer.requested();
            }
        }
    }

    /** Makes a flush that is still scheduled do nothing. */
    void close() {
        closed = true;
        chargeReasons();
    }
}
