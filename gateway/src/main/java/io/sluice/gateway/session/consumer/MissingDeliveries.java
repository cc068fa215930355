package io.sluice.gateway.session.consumer;

import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.memory.MemoryWaiters.Waiter;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.trace.ConsumerTrace;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.ShardEvent.ConsumerState;
import io.sluice.queuegroups.api.ShardEvent.Delivered;

/**
 * Detects which deliveries of one consumer this gateway lacks, and requests them from the shard again. A
 * {@link ConsumerSession} passes each delivery through this class to its {@link Deliveries}.
 *
 * <p>A delivery may be <em>lost</em> on the event bus. Each delivery names the tag before it, so a gap shows at once.
 * The loss of the last delivery shows when the shard reports the consumer's state. A delivery may also be
 * <em>deferred</em>: the gateway had no memory for it, and left it in the log. Deferred deliveries are requested in
 * portions, whenever the client has read all earlier ones.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MissingDeliveries {
    /** The size of one requested portion, estimated from the size of the next delivery. */
    private static final int PORTION_BYTES = 128 * 1024;

    private final Deliveries deliveries;
    private final ConsumerCommands commands;
    private final MemoryWaiters waiters;
    private final Waiter memoryWaiter = this::tryRequestDeferred;
    /** Whether a request for deliveries has no response yet. */
    private boolean requestPending;
    /** Whether the next delivery counts as lost; see {@link #distrustNext}. */
    private boolean distrustsNext;

    /** How many frames the client sends again after a resume. Deliveries made before those were applied are dropped. */
    private long repeatedFrames;

    private boolean awaitsRepeated;
    private int epoch;
    /** The last tag of the latest request; {@link ConsumerAsk#NO_TAG} requests all missing deliveries. */
    private long upToTag;
    /**
     * The highest received tag at the shard's last report, if that report named a higher tag; otherwise -1. If the next
     * report finds the same received tag, nothing has arrived in between.
     */
    private long behindTag = -1;

    /** The size of the first deferred delivery, which has {@link #nextCount} messages. */
    private long nextBytes;

    private int nextCount = 1;

    MissingDeliveries(SessionScope scope, ConsumerTrace trace, QueueRef queue, ConsumerCommands commands) {
        this.deliveries = new Deliveries(scope, trace, queue, this::requestDeferred);
        this.commands = commands;
        this.waiters = scope.peer.memory().waiters();
    }

    Deliveries deliveries() {
        return deliveries;
    }

    /**
     * Continues after this tag. Drops further deliveries until the shard has applied the frames that the resuming
     * client resends, and then requests them again. The client cannot tell whether the shard had applied a repeated
     * NACK before. So it could not tell whether that NACK requeues a message that it receives in the meantime.
     */
    void resume(long lastTag, int repeatedCount) {
        deliveries.startAfter(lastTag);
        repeatedFrames = repeatedCount;
        awaitsRepeated = repeatedCount > 0;
    }

    /**
     * Records how many of the client's frames are applied. Returns whether that has triggered the request for the
     * deliveries that waited for the repeated frames.
     */
    boolean onFramesApplied(int ofEpoch, long frameCount) {
        if (!awaitsRepeated || frameCount < repeatedFrames) {
            return false;
        }
        awaitsRepeated = false;
        epoch = ofEpoch;
        request(ConsumerAsk.NO_TAG);
        return true;
    }

    /** Returns whether a request for deliveries has no response yet. */
    boolean awaitsResponse() {
        return requestPending;
    }

    /**
     * Treats the next delivery as lost, and so also the deliveries behind it. Called when contact with the shard was
     * regained. That delivery may have been delayed for so long that other consumers have its messages by now. The
     * shard sends the messages again if they are still checked out to this consumer.
     */
    void distrustNext() {
        distrustsNext = true;
    }

    private boolean hasDeferred() {
        return deliveries.deferredTag() > deliveries.receivedTag();
    }

    /**
     * Passes a delivery of the current epoch on to {@link Deliveries}. The delivery is dropped if it was received
     * before, precedes the repeated frames, follows a missing one, or is distrusted, or if there is no memory for it.
     * Returns false if deliveries count as lost, so that they must be requested. A result of true does not mean that
     * this delivery was stored.
     */
    boolean accept(Delivered delivered) {
        epoch = delivered.epoch();
        if (delivered.settledFrames() < repeatedFrames) {
            return true;
        }
        boolean afterGap = delivered.previousTag() > deliveries.receivedTag();
        if (distrustsNext || afterGap) {
            // The doubt remains after a repeated delivery, which leaves no gap when it is dropped. It also remains
            // while the response to an old request may still close this gap.
            distrustsNext &= lastTag(delivered) <= deliveries.receivedTag() || (afterGap && requestPending);
            return onGap(delivered);
        }
        if (!deliveries.accept(delivered)) {
            defer(delivered);
            requestPending = false;
        } else if (!hasDeferred() || deliveries.receivedTag() >= upToTag) {
            requestPending = false;
        }
        requestDeferred();
        return true;
    }

    /**
     * Handles a delivery that is distrusted or follows a missing one. If deliveries are deferred, defers this one too
     * and returns true. Otherwise requests the lost deliveries, unless a request is pending.
     */
    private boolean onGap(Delivered delivered) {
        if (hasDeferred()) {
            deliveries.deferUpTo(Math.max(deliveries.deferredTag(), lastTag(delivered)));
            return true;
        }
        if (!requestPending) {
            request(ConsumerAsk.NO_TAG);
        }
        return false;
    }

    private void defer(Delivered delivered) {
        deliveries.deferUpTo(Math.max(deliveries.deferredTag(), lastTag(delivered)));
        nextBytes = Math.max(1, delivered.messages().remaining());
        nextCount = delivered.count();
    }

    private static long lastTag(Delivered delivered) {
        return delivered.firstTag() + delivered.count() - 1;
    }

    private void requestDeferred() {
        if (hasDeferred() && !tryRequestDeferred()) {
            waiters.add(memoryWaiter);
        }
    }

    /**
     * Requests the next portion of the deferred deliveries, if that is due. Returns false if it must wait for memory.
     */
    private boolean tryRequestDeferred() {
        if (!hasDeferred() || requestPending) {
            return true;
        }
        if (!deliveries.isDrained()) {
            // Release the reservation, so that other consumers need not wait until this client reads again.
            deliveries.unreserve();
            return true;
        }
        if (!deliveries.reserve(nextBytes)) {
            return false;
        }
        long runCount = Math.max(1, PORTION_BYTES / nextBytes);
        request(deliveries.receivedTag() + runCount * nextCount);
        return true;
    }

    /**
     * Compares the received tags with the state that the shard reports. A report can overtake deliveries. So deliveries
     * count as lost only if none has arrived between two reports. If nothing is missing, ends the pending request and
     * the deferral.
     */
    void reconcile(ConsumerState reported) {
        epoch = reported.epoch();
        long received = deliveries.receivedTag();
        if (reported.lastTag() <= received) {
            requestPending = false;
            behindTag = -1;
            deliveries.deferUpTo(received);
            deliveries.unreserve();
        } else if (behindTag != received) {
            behindTag = received;
        } else if (!hasDeferred() && !requestPending) {
            request(ConsumerAsk.NO_TAG);
        }
    }

    /** Repeats a request that has no response. */
    void resend() {
        if (requestPending) {
            request(upToTag);
        }
    }

    private void request(long lastTag) {
        if (awaitsRepeated) {
            // The response would be dropped, and then requested again without end.
            return;
        }
        requestPending = true;
        upToTag = lastTag;
        commands.ask(epoch, deliveries.receivedTag(), lastTag);
    }

    void close() {
        waiters.remove(memoryWaiter);
        deliveries.close();
    }
}
