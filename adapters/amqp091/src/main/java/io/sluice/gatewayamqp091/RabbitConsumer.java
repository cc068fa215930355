package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.AdapterTransaction;
import io.sluice.gateway.spi.session.DeliveryBuffer;
import io.sluice.gateway.spi.session.DeliveryBuffer.Delivery;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One consumer of the gateway. After a cancel it stays until its last message is settled. Once it is closed,
 * settlements of its messages are ignored.
 */
final class RabbitConsumer {
    private final RabbitChannel channel;
    private final RabbitSession session;
    private final ConsumeRequest request;
    private final AdapterConsumer source;
    private final Promise<Void> stopped = Promise.promise();
    private final Promise<Void> closed = Promise.promise();
    private final DeliveryBuffer<AdapterConsumer> held;

    private final Runnable deliver = this::deliver;
    private int prefetchCount;
    private long unackedCount;
    private long firstWrittenTag;
    /** The consumer's {@code x-consumer-timeout}, or 0. */
    private long timeoutMs;
    /** By partition. */
    private long[] nextOffsets;
    /** Whether a settlement of the client is not applied yet. */
    private boolean awaiting;

    private boolean cancelled;
    private boolean muted;
    private boolean blocked;
    private boolean leaving;
    private boolean lost;
    /** Whether it is known to have timed out before it ended. */
    private boolean endedLate;

    RabbitConsumer(RabbitChannel channel, ConsumeRequest request, AdapterConsumer source) {
        this.channel = channel;
        this.session = channel.session;
        StartPosition start = request.subscription().start();
        this.request = start.equals(StartPosition.LATEST) || start.equals(StartPosition.LAST)
                ? request.from(
                        StartPosition.time(session.connection.node.nowMs().getAsLong()))
                : request;
        this.source = source;
        this.nextOffsets = request.nextOffsets().clone();
        this.held = new DeliveryBuffer<>(session.connection.wire);
        this.prefetchCount = source.granted.prefetchCount();
        if (session.host.countsReturns(request.queue())) {
            source.failUnsettledAtEnd();
        }
        source.listen(run -> held.add(source, run, deliver), end -> ended(end.code));
    }

    ConsumeRequest request() {
        return request;
    }

    long timeoutMs() {
        return timeoutMs;
    }

    /** @param ms replaces the queue's ack timeout, unless it is 0 */
    void setTimeout(long ms) {
        timeoutMs = ms;
        source.setAckTimeout(ms);
    }

    /** In a stream, it continues after the last delivery, or where this consumer began. */
    ConsumeRequest continuation() {
        if (session.host.hasPartitions(request.queue())) {
            return request.skipping(nextOffsets);
        }
        return nextOffsets[0] == 0 ? request : request.from(StartPosition.offset(nextOffsets[0]));
    }

    /** @param shared the limit that it has together with others of its channel, or null */
    void limit(int count, @Nullable GlobalPrefetch shared) {
        if (shared != null) {
            shared.applyTo(source);
        }
        if ((count != prefetchCount || shared != null) && !leaving) {
            prefetchCount = count;
            source.limitPrefetch(count);
        }
    }

    void deliver() {
        releaseIfBlocked();
        while (!held.isEmpty() && mayDeliver()) {
            Delivery<?> next = held.first();
            Reservation room = Reservation.forOutput(
                    session.connection.wire, PlainBodies.decompressedBytes(next.messages(), next.at()), deliver);
            if (room == null) {
                break;
            }
            write(held.take(), room);
            room.sent();
        }
        channel.consumers.due(this, !held.isEmpty());
    }

    private boolean mayDeliver() {
        return !muted && channel.consumers.mayDeliver(request.noAck());
    }

    private void write(Delivery<?> next, Reservation room) {
        Run run = next.run();
        long offset = run.offsetOf(next.tag());
        if (offset > 0 && offset < request.firstOffset(run.partition())) {
            source.ackSoon(next.tag());
            return;
        }
        RabbitMessage message = session.queues.counted(
                session.decoder.decode(run.messages(), next.at(), request.queue(), run.timestampMs(), room),
                request.queue(),
                run.deliveryCount());

        if (offset > 0) {
            message = message.withHeader(ConsumeRequest.STREAM_OFFSET, offset - 1);
            int partition = run.partition();
            nextOffsets = partition < nextOffsets.length ? nextOffsets : Arrays.copyOf(nextOffsets, partition + 1);
            nextOffsets[partition] = Math.max(nextOffsets[partition], offset + 1);
        }
        if (request.noAck()) {
            source.ackSoon(next.tag());
        } else {
            firstWrittenTag = firstWrittenTag == 0 ? next.tag() : firstWrittenTag;
            unackedCount++;
            source.written(next, unackedCount);
            channel.consumers.countUnacked(1);
        }
        long tag = request.noAck() ? channel.tags.next() : channel.tags.add(this, next.tag());
        session.writer.deliver(channel.number, request.tag(), tag, run.deliveryCount() > 1, message);
    }

    /** Returns the number of its unacked messages if they are late or have returned to the queue, and otherwise 0. */
    long lateCount() {
        return lost || endedLate || source.isTimedOut() ? unackedCount : 0;
    }

    /**
     * Releases the waiting deliveries of a blocked consumer. Blocks one that has timed out on a waiting delivery, since
     * the shard has requeued that message. After the timeout of a written message, the deliveries stay: those that
     * still wait in the gateway would overtake released ones.
     */
    void releaseIfBlocked() {
        if (held.isEmpty()) {
            return;
        }
        if (blocked) {
            // A partition that was added since does not know of the block.
            source.setBlocked(true);
            releaseHeld();
        } else if (unackedCount == 0 && source.isTimedOut()) {
            channel.consumers.block(this);
        }
    }

    /**
     * Releases the waiting deliveries, and takes no more until {@link #unblock}.
     *
     * @return false if it stays as it is, because it has unacked messages or is ending, or because the cluster's format
     *     version has no blocks
     */
    boolean block() {
        if (unackedCount > 0 || leaving) {
            return false;
        }
        source.setBlocked(true);
        blocked = source.isTimedOut();
        if (blocked) {
            releaseHeld();
        }
        return blocked;
    }

    /** Waits for the releases, since a delivery that is still on its way would overtake the released ones. */
    void unblock() {
        source.applied().onComplete(done -> {
            blocked = false;
            source.setBlocked(false);
        });
    }

    private void releaseHeld() {
        while (!held.isEmpty()) {
            Delivery<?> first = held.takeRun();
            sendAndAwait(TagOutcome.RELEASE, RequeueReason.NONE, first.tag(), first.lastTag());
        }
        channel.consumers.due(this, false);
    }

    void settle(TagOutcome outcome, long firstTag, long lastTag) {
        sendAndAwait(outcome, RequeueReason.NONE, firstTag, lastTag);
        forget(lastTag - firstTag + 1);
    }

    /** For {@code basic.recover}. @param oldest whether the first tag is the oldest that the client holds */
    void recover(long firstTag, long lastTag, boolean oldest) {
        TagOutcome outcome = session.host.outcomeOfReturn(request.queue());
        if (outcome != TagOutcome.REQUEUE || !session.host.excusesFailures()) {
            RequeueReason reason = outcome == TagOutcome.REQUEUE ? RequeueReason.NOT_REJECTED : RequeueReason.NONE;
            sendAndAwait(outcome, reason, firstTag, lastTag);
        } else {
            // A shard cannot tell: older messages may be in another partition, or have just returned.
            long behindTag = oldest ? firstTag + 1 : firstTag;
            if (oldest) {
                sendAndAwait(outcome, RequeueReason.NOT_REJECTED, firstTag, firstTag);
            }
            if (behindTag <= lastTag) {
                sendAndAwait(outcome, RequeueReason.BEHIND, behindTag, lastTag);
            }
        }
        forget(lastTag - firstTag + 1);
    }

    boolean excusesRejects() {
        return session.host.excusesRejects(request.queue());
    }

    /** For rejects around its cancel. The program is known to have begun only its first message. */
    void leaveBehind(long firstTag, long lastTag) {
        boolean oldest = firstTag == firstWrittenTag;
        long behindTag = oldest ? firstTag + 1 : firstTag;
        if (oldest) {
            sendAndAwait(TagOutcome.REQUEUE, RequeueReason.LEAVING, firstTag, firstTag);
        }
        if (behindTag <= lastTag) {
            sendAndAwait(TagOutcome.REQUEUE, RequeueReason.BEHIND, behindTag, lastTag);
        }
        forget(lastTag - firstTag + 1);
    }

    boolean isCancelled() {
        return cancelled;
    }

    boolean prefetches() {
        return prefetchCount > 1;
    }

    private void sendAndAwait(TagOutcome outcome, RequeueReason reason, long firstTag, long lastTag) {
        if (!leaving) {
            Future<Void> applied = source.allApplied();
            if (!awaiting) {
                awaiting = true;
                channel.pending(1);
                applied.onComplete(done -> {
                    awaiting = false;
                    channel.pending(-1);
                });
            }
            source.settle(outcome, reason, /* delayMs= */ 0, firstTag, lastTag);
        }
    }

    /** Adds a settlement to a transaction. Messages of a deleted queue need none. */
    void addTo(AdapterTransaction transaction, TagOutcome outcome, long firstTag, long lastTag) {
        if (lost) {
            throw ReplyCode.PRECONDITION_FAILED.because("nothing was committed: the settled messages have returned to "
                    + session.host.describe(request.queue()));
        } else if (!leaving) {
            transaction.settle(source, outcome, /* delayMs= */ 0, firstTag, lastTag);
        }
    }

    /** So many of its messages are settled. */
    void forget(long count) {
        unackedCount -= count;
        channel.consumers.countUnacked(-count);
        closeIfDone();
    }

    /** @param deliversRest whether the client takes the messages that are on their way, until the future completes */
    Future<Void> cancel(boolean deliversRest) {
        cancelled = true;
        muted = !deliversRest;
        source.stop().onComplete(done -> {
            releaseHeld();
            stopped.tryComplete();
            closeIfDone();
        });
        return stopped.future();
    }

    private void closeIfDone() {
        if (unackedCount == 0 && stopped.future().isComplete()) {
            close();
        }
    }

    Future<Void> close() {
        if (!leaving) {
            leaving = true;
            session.gateway.atEndOfTurn(() -> source.close(false));
        }
        return closed.future();
    }

    private void ended(ErrorCode code) {
        leaving = true;
        lost = code != ErrorCode.NOT_FOUND;
        endedLate = source.isTimedOut();
        releaseHeld();
        channel.consumers.closed(this, code);
        stopped.tryComplete();
        closed.tryComplete();
    }
}
