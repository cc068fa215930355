package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the <em>deferred</em> messages of one connection: scheduled messages, which are delivered at a later time,
 * and prepared messages, which wait for a commit. It retries them after a temporary refusal, such as during a leader
 * election. A retry creates no duplicate: if an earlier attempt was stored, the shard refuses the same message id, and
 * that counts as success. <em>Confined to:</em> the connection's event loop.
 */
public final class DeferredPublisher {
    private static final int RETRY_MS = 100;

    private final AdapterSession session;
    private final Runnable whenThrottled;
    private long throttledUntilMs = Long.MIN_VALUE;

    /**
     * @param whenThrottled runs at each refusal for a rate limit, after which the node reads the connection more slowly
     */
    public DeferredPublisher(AdapterSession session, Runnable whenThrottled) {
        this.session = session;
        this.whenThrottled = whenThrottled;
    }

    /** Returns whether a rate limit delays a message now, or has refused one within the last second. */
    public boolean isThrottled() {
        return session.nowMs() < throttledUntilMs || isRate(session.publisher.hold());
    }

    private static boolean isRate(@Nullable Hold hold) {
        return hold != null && hold.isRate();
    }

    /**
     * Publishes a message. Completes when it is stored, or fails with a {@link Refusal}.
     *
     * @param message in wire form, with its {@link io.sluice.protocol.Deferral}
     * @param patient whether the message waits, in order, for as long as a rate limit requires, instead of being
     *     refused
     */
    public Future<Void> publish(QueueAddress queue, ByteBuffer message, boolean patient) {
        Attempts attempts = new Attempts(queue, message, patient);
        attempts.next();
        return attempts.stored.future();
    }

    private final class Attempts implements AdapterPublisher.Outcome {
        final Promise<Void> stored = Promise.promise();
        private final QueueAddress queue;
        private final ByteBuffer message;
        private final boolean patient;

        /** When the period of retries began. For a patient message, it begins at the first refusal. */
        private long sinceMs;

        Attempts(QueueAddress queue, ByteBuffer message, boolean patient) {
            this.queue = queue;
            this.message = message;
            this.patient = patient;
            this.sinceMs = patient ? Long.MAX_VALUE : session.nowMs();
        }

        void next() {
            if (patient) {
                session.publisher.publishPatiently(queue, message.duplicate(), this);
            } else {
                session.publisher.publishOrRefuse(queue, message.duplicate(), this);
            }
        }

        @Override
        public void answered(@Nullable Refusal refusal) {
            sinceMs = Math.min(sinceMs, session.nowMs());
            if (refusal != null
                    && refusal.code == ErrorCode.THROTTLED
                    && (refusal.ofRate || isRate(session.core.publishHold()))) {
                throttledUntilMs = session.nowMs() + AppendLanes.MAX_THROTTLE_MS;
                whenThrottled.run();
            }
            if (refusal == null || refusal.code == ErrorCode.ALREADY_EXISTS) {
                stored.complete();
            } else if (session.nowMs() - sinceMs < patienceMs(refusal)
                    && session.peer.inflow().hasRoomFor(message.remaining())) {
                session.peer.inflow().charge(message.remaining());
                session.after(RETRY_MS, () -> {
                    session.peer.inflow().charge(-message.remaining());
                    if (!session.hasEnded()) {
                        next();
                    }
                });
            } else {
                stored.fail(refusal);
            }
        }

        /**
         * Returns for how long to retry after this refusal. {@code THROTTLED} is retried briefly if no rate limit or
         * memory shortage explains it. Its cause may then be an election: while a shard has no leader, its producers
         * get no publish credit, and that is reported with the same code.
         */
        private int patienceMs(Refusal refusal) {
            boolean isHeld = refusal.ofRate || session.core.publishHold() != null;
            return switch (refusal.code) {
                case UNAVAILABLE, NOT_FOUND -> AppendLanes.MAX_OUTAGE_MS;
                case THROTTLED -> patient ? AppendLanes.MAX_OUTAGE_MS : isHeld ? 0 : 2 * AppendLanes.MAX_THROTTLE_MS;
                default -> 0;
            };
        }
    }
}
