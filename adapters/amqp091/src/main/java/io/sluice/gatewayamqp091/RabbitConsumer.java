package io.sluice.gatewayamqp091;

import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.protocol.frame.TagSettlement;
import io.sluice.protocol.frame.Unsubscribe;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;

/**
 * One consumer of the gateway. After a cancel it stays until its last message is settled. Once it is closed,
 * settlements of its messages are ignored.
 */
final class RabbitConsumer {
    private final RabbitChannel channel;
    private final RabbitSession session;
    private final ConsumeRequest request;
    private final int handle;
    private final int prefetchBytes;
    private final UnackedBytes unackedBytes;
    private final Promise<Void> stopped = Promise.promise();
    private final Promise<Void> closed = Promise.promise();
    /** Not written yet; the two fields below tell how much of the first is. */
    private final ArrayDeque<Deliver> held = new ArrayDeque<>(1);

    private int writtenCount;
    private int writtenBytes;
    private int prefetchCount;
    private long unackedCount;
    private long nextOffset;
    private long sentFrames;
    /** The last of the client's settlements, until it is applied; else 0. */
    private long awaitedFrame;

    private boolean muted;
    private boolean leaving;
    private boolean lost;

    RabbitConsumer(RabbitChannel channel, ConsumeRequest request, Subscribed subscribed) {
        this.channel = channel;
        this.session = channel.session;
        this.request = request.subscription().start().equals(StartPosition.LATEST)
                ? request.from(
                        StartPosition.time(session.connection.node.nowMs().getAsLong()))
                : request;
        this.handle = subscribed.handle();
        this.prefetchCount = subscribed.prefetchCount();
        this.prefetchBytes = subscribed.prefetchBytes();
        this.unackedBytes = new UnackedBytes(
                prefetchBytes, bytes -> channel.session.connection.core.widenPrefetch(subscribed.handle(), bytes));
    }

    /** In a stream, it continues after the last delivery, or where this consumer began. */
    ConsumeRequest request() {
        return nextOffset == 0 ? request : request.from(StartPosition.offset(nextOffset));
    }

    void limit(int count) {
        if (count != prefetchCount && !leaving) {
            prefetchCount = count;
            session.tell(SetPrefetch.growing(handle, count).withBytes(prefetchBytes));
        }
    }

    void accept(Frame frame) {
        if (frame instanceof Deliver run) {
            held.addLast(run);
            session.connection.wire.holdUnsent(run.messages().remaining());
            deliver();
        } else if (frame instanceof Settled settled) {
            applied(settled.frames());
        } else if (frame instanceof ConsumerClosed end) {
            ended(end.code());
        } else {
            releaseHeld();
            stopped.tryComplete();
            closeIfDone();
        }
    }

    void deliver() {
        while (!held.isEmpty() && mayDeliver()) {
            Deliver run = held.element();
            long firstTag = run.firstTag() + writtenCount;
            do {
                write(run);
            } while (writtenCount < run.count() && mayDeliver());
            if (request.noAck()) {
                send(TagOutcome.ACK, firstTag, run.firstTag() + writtenCount - 1);
            }
            if (writtenCount == run.count()) {
                removeFirst();
            }
        }
        channel.consumers.due(this, !held.isEmpty());
    }

    private boolean mayDeliver() {
        return !muted && channel.consumers.mayDeliver(request.noAck());
    }

    private void write(Deliver run) {
        int at = run.messages().position() + writtenBytes;
        long gatewayTag = run.firstTag() + writtenCount;
        writtenCount++;
        writtenBytes += MessageFormat.sizeBytes(run.messages(), at);
        RabbitMessage message = session.host.counted(
                session.decoder.decode(run.messages(), at, request.queue(), run.timestampMs()),
                request.queue(),
                run.deliveryCount());
        long offset = run.offsetOf(gatewayTag);
        if (offset > 0) {
            message = message.withHeader(ConsumeRequest.STREAM_OFFSET, offset - 1);
            nextOffset = Math.max(nextOffset, offset + 1);
        }
        if (!request.noAck()) {
            unackedCount++;
            unackedBytes.written(MessageFormat.sizeBytes(run.messages(), at), unackedCount);
            channel.consumers.countUnacked(1);
        }
        long tag = request.noAck() ? channel.tags.next() : channel.tags.add(this, gatewayTag);
        session.writer.deliver(channel.number, request.tag(), tag, run.deliveryCount() > 1, message);
    }

    private void removeFirst() {
        session.connection.wire.holdUnsent(-held.remove().messages().remaining());
        writtenCount = 0;
        writtenBytes = 0;
    }

    private void releaseHeld() {
        while (!held.isEmpty()) {
            Deliver run = held.element();
            sendAndAwait(TagOutcome.RELEASE, run.firstTag() + writtenCount, run.firstTag() + run.count() - 1);
            removeFirst();
        }
        channel.consumers.due(this, false);
    }

    void settle(TagOutcome outcome, long firstTag, long lastTag) {
        sendAndAwait(outcome, firstTag, lastTag);
        forget(lastTag - firstTag + 1);
    }

    private void sendAndAwait(TagOutcome outcome, long firstTag, long lastTag) {
        if (!leaving) {
            if (awaitedFrame == 0) {
                channel.pending(1);
            }
            awaitedFrame = sentFrames + 1;
            send(outcome, firstTag, lastTag);
        }
    }

    private void send(TagOutcome outcome, long firstTag, long lastTag) {
        sentFrames++;
        session.tell(outcome.frame(handle, firstTag, lastTag));
    }

    private void applied(long frames) {
        if (awaitedFrame != 0 && frames >= awaitedFrame) {
            awaitedFrame = 0;
            channel.pending(-1);
        }
    }

    /** Adds a settlement to a transaction. Messages of a deleted queue need none. */
    void addTo(List<TagSettlement> settlements, TagOutcome outcome, long firstTag, long lastTag) {
        if (lost) {
            throw ReplyCode.PRECONDITION_FAILED.because("nothing was committed: the settled messages have returned to "
                    + session.host.describe(request.queue()));
        } else if (!leaving) {
            settlements.add(new TagSettlement(handle, outcome.pushed, 0, firstTag, lastTag));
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
        muted = !deliversRest;
        session.tell(SetPrefetch.stop(session.requests.nextId(), handle));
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
            session.atEndOfTurn(() -> session.tell(new Unsubscribe(handle)));
        }
        return closed.future();
    }

    private void ended(ErrorCode code) {
        leaving = true;
        lost = code != ErrorCode.NOT_FOUND;
        session.consumersByHandle.remove(handle);
        releaseHeld();
        applied(Long.MAX_VALUE);
        channel.consumers.closed(this, code);
        stopped.tryComplete();
        closed.tryComplete();
    }
}
