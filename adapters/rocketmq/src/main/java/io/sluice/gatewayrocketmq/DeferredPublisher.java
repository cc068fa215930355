package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AppendLanes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;

/**
 * Publishes the delayed and half messages of one connection, with the same waits as {@link AppendLanes}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class DeferredPublisher {
    private static final int RETRY_MS = 100;
    private static final int MAX_ONE_WAY_BYTES = 1 << 20;

    /** Each one-way message counts at least so much, since each is retried by itself. */
    private static final int MIN_ONE_WAY_BYTES = 4 << 10;

    private final RocketLink link;
    private long oneWayBytes;

    private record Deferred(QueueAddress queue, ByteBuffer message, boolean oneWay, long sinceMs) {}

    DeferredPublisher(RocketLink link) {
        this.link = link;
    }

    /**
     * Completes when the message is stored, or fails with a {@link Refusal}.
     *
     * @param message in wire form, with its deferral
     * @param oneWay whether it waits up to {@link Hold#MAX_MS} for a rate, since no client would hear of a refusal
     */
    Future<Void> publish(QueueAddress queue, ByteBuffer message, boolean oneWay) {
        Promise<Void> stored = Promise.promise();
        if (oneWay) {
            int bytes = Math.max(MIN_ONE_WAY_BYTES, message.remaining());
            countOneWay(bytes);
            stored.future().onComplete(ended -> countOneWay(-bytes));
        }
        publish(new Deferred(queue, message, oneWay, link.loop.nowMs()), stored);
        return stored.future();
    }

    /** No further request is read while too many one-way messages lack an outcome. */
    private void countOneWay(long bytes) {
        boolean wasFull = oneWayBytes > MAX_ONE_WAY_BYTES;
        oneWayBytes += bytes;
        if (wasFull != (oneWayBytes > MAX_ONE_WAY_BYTES)) {
            link.input.pause(!wasFull);
        }
    }

    /** Retries through an election. If an earlier attempt was stored after all, its id refuses the next one. */
    private void publish(Deferred deferred, Promise<Void> stored) {
        int bytes = deferred.message.remaining();
        link.gateway.publisher.publishOrRefuse(deferred.queue, deferred.message.duplicate(), refusal -> {
            if (refusal == null || refusal.code == ErrorCode.ALREADY_EXISTS) {
                stored.complete();
            } else if (link.loop.nowMs() - deferred.sinceMs < patienceMs(refusal, deferred.oneWay)
                    && (deferred.oneWay || link.wire.inflow().hasRoomFor(bytes))) {

                link.wire.inflow().hold(bytes);
                link.gateway.after(RETRY_MS, () -> {
                    link.wire.inflow().hold(-bytes);
                    if (!link.gateway.hasEnded()) {
                        publish(deferred, stored);
                    }
                });
            } else {
                stored.fail(refusal);
            }
        });
    }

    /** A publish that finds no credit is throttled also if the cause is a shard without a leader. */
    private int patienceMs(Refusal refusal, boolean oneWay) {
        boolean isHeld = refusal.ofRate || link.core.publishHold() != null;
        return switch (refusal.code) {
            case UNAVAILABLE, NOT_FOUND -> AppendLanes.MAX_OUTAGE_MS;
            case THROTTLED -> oneWay ? Hold.MAX_MS : isHeld ? 0 : 2 * AppendLanes.MAX_THROTTLE_MS;
            default -> 0;
        };
    }
}
