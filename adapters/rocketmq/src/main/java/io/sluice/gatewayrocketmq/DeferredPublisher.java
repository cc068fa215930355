package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.gateway.spi.session.AppendLanes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the delayed and half messages of one connection. It retries through an election. If an earlier attempt was
 * stored after all, its id refuses the next one. <em>Confined to:</em> the connection's event loop.
 */
final class DeferredPublisher {
    private static final int RETRY_MS = 100;

    private final RocketLink link;
    private final Runnable whenThrottled;
    private long throttledUntilMs = Long.MIN_VALUE;

    /** @param whenThrottled hears of each refusal for a rate, after which the node reads the connection more slowly */
    DeferredPublisher(RocketLink link, Runnable whenThrottled) {
        this.link = link;
        this.whenThrottled = whenThrottled;
    }

    /** Returns whether a rate holds a message back, or has refused one within the last second. */
    boolean isThrottled() {
        return link.loop.nowMs() < throttledUntilMs || isRate(link.gateway.publisher.hold());
    }

    private static boolean isRate(@Nullable Hold hold) {
        return hold != null && hold.isRate();
    }

    /**
     * Completes when the message is stored, or fails with a {@link Refusal}.
     *
     * @param message in wire form, with its deferral
     * @param oneWay whether it waits in order for as long as a rate requires, since no client would hear of a refusal
     */
    Future<Void> publish(QueueAddress queue, ByteBuffer message, boolean oneWay) {
        Attempts attempts = new Attempts(queue, message, oneWay);
        attempts.next();
        return attempts.stored.future();
    }

    private final class Attempts implements AdapterPublisher.Outcome {
        final Promise<Void> stored = Promise.promise();
        private final QueueAddress queue;
        private final ByteBuffer message;
        private final boolean oneWay;

        /** When its patience began. For a one-way message, that is at its first refusal. */
        private long sinceMs;

        Attempts(QueueAddress queue, ByteBuffer message, boolean oneWay) {
            this.queue = queue;
            this.message = message;
            this.oneWay = oneWay;
            this.sinceMs = oneWay ? Long.MAX_VALUE : link.loop.nowMs();
        }

        void next() {
            if (oneWay) {
                link.gateway.publisher.publishPatiently(queue, message.duplicate(), this);
            } else {
                link.gateway.publisher.publishOrRefuse(queue, message.duplicate(), this);
            }
        }

        @Override
        public void answered(@Nullable Refusal refusal) {
            sinceMs = Math.min(sinceMs, link.loop.nowMs());
            if (refusal != null
                    && refusal.code == ErrorCode.THROTTLED
                    && (refusal.ofRate || isRate(link.core.publishHold()))) {
                throttledUntilMs = link.loop.nowMs() + AppendLanes.MAX_THROTTLE_MS;
                whenThrottled.run();
            }
            if (refusal == null || refusal.code == ErrorCode.ALREADY_EXISTS) {
                stored.complete();
            } else if (link.loop.nowMs() - sinceMs < patienceMs(refusal)
                    && link.wire.inflow().hasRoomFor(message.remaining())) {
                link.wire.inflow().hold(message.remaining());
                link.gateway.after(RETRY_MS, () -> {
                    link.wire.inflow().hold(-message.remaining());
                    if (!link.gateway.hasEnded()) {
                        next();
                    }
                });
            } else {
                stored.fail(refusal);
            }
        }

        /** A publish that finds no credit is throttled also if the cause is a shard without a leader. */
        private int patienceMs(Refusal refusal) {
            boolean isHeld = refusal.ofRate || link.core.publishHold() != null;
            return switch (refusal.code) {
                case UNAVAILABLE, NOT_FOUND -> AppendLanes.MAX_OUTAGE_MS;
                case THROTTLED -> oneWay ? AppendLanes.MAX_OUTAGE_MS : isHeld ? 0 : 2 * AppendLanes.MAX_THROTTLE_MS;
                default -> 0;
            };
        }
    }
}
