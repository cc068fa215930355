package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for the client of an {@link AdapterSession}, and tracks each publish until it is confirmed or rejected. The
 * id of each {@link BufferedPublish} must be the {@link Outcome} that receives that result.
 *
 * <p>A publish is buffered until its producer has <em>credit</em>, that is, space in its flow control window. When the
 * buffer is full, {@link #publish} makes the adapter stop reading from its client, whereas {@link #publishOrRefuse}
 * refuses the message.
 */
public final class AdapterPublisher implements BufferedPublishers.Callbacks {
    /** The limits of the buffer for {@link #publishOrRefuse}. */
    private static final BufferedPublishers.Bounds BUFFER_LIMITS = new BufferedPublishers.Bounds(4 << 20, 1_000);

    private final AdapterSession session;
    private @Nullable BufferedPublishers producers;
    private @Nullable BatchSender sender;
    private @Nullable BatchSender lastUsed;
    private @Nullable Promise<Void> idle;
    private String waitReason = "publishes wait for the log";
    private long openBytes;
    private OptionalLong drainsSinceNs = OptionalLong.empty();

    /** Receives the outcome of one publish. Outcomes may arrive out of order, and before the publish returns. */
    public interface Outcome {
        /**
         * Called once with the outcome.
         *
         * @param refusal null for a confirm
         */
        void answered(@Nullable Refusal refusal);

        /** Called instead of {@link #answered} for a refusal that arrives after the session has ended. */
        default void refusedAfterEnd(Refusal refusal) {}

        /** Called when mandatory messages of a transaction have reached no queue. */
        default void unrouted(int firstIndex, int count) {}
    }

    AdapterPublisher(AdapterSession session) {
        this.session = session;
    }

    /** Returns the producers. They are created at the first publish, because many clients only consume. */
    private BufferedPublishers producers(BufferedPublishers.Bounds bounds) {
        if (producers == null) {
            producers = session.services.publishers(session.core, session.peer, this, bounds);
        }
        return producers;
    }

    /** Publishes a message, which waits for credit without a time limit. See {@link AdapterClient#publisherFull}. */
    public void publish(String group, BufferedPublish publish) {
        if (sender == null) {
            sender = producers(BufferedPublishers.Bounds.ofBytes(0)).sender(session.peer, this);
        }
        publish(sender, group, publish);
    }

    /** Publishes through the given sender, whose callbacks must be this publisher. */
    public void publish(BatchSender through, String group, BufferedPublish publish) {
        openBytes += publish.bufferedBytes();
        lastUsed = through;
        through.publish(group, publish);
    }

    /**
     * Publishes for a client that can retry. The message is refused if the buffer is full, or after it has waited too
     * long. The only other method that may publish for such a client is {@link #publishPatiently}.
     */
    public void publishOrRefuse(QueueAddress queue, ByteBuffer message, Outcome outcome) {
        BufferedPublish publish =
                new BufferedPublish(outcome, queue.queue(), /* sequence= */ 0, /* reject= */ false, message);
        openBytes += publish.bufferedBytes();
        producers(BUFFER_LIMITS).publish(queue, "", publish);
    }

    /**
     * Publishes a message that must not be refused, for a client that otherwise uses {@link #publishOrRefuse}. The
     * message waits for credit without a time limit.
     */
    public void publishPatiently(QueueAddress queue, ByteBuffer message, Outcome outcome) {
        producers(BUFFER_LIMITS);
        publish(
                queue.group(),
                new BufferedPublish(outcome, queue.queue(), /* sequence= */ 0, /* reject= */ false, message));
    }

    public boolean isFull() {
        return sender != null && sender.isFull();
    }

    /** Returns why publishes last had to wait, as a text for users. */
    public String waitReason() {
        return waitReason;
    }

    /** Returns the rate limit or memory shortage that delays the publishes without an outcome, or null. */
    public @Nullable Hold hold() {
        if (openBytes == 0) {
            return null;
        }
        return lastUsed == null ? session.core.publishHold() : lastUsed.publishHold();
    }

    /**
     * Returns whether a rate limit or memory shortage still delays the last publishes of a client that has
     * disconnected. Returns false once {@link Hold#MAX_MS} has passed since the first call.
     */
    public boolean isDrainHeld() {
        long nowNs = session.services.timers().nowNs();
        drainsSinceNs = OptionalLong.of(drainsSinceNs.orElse(nowNs));
        return hold() != null && nowNs - drainsSinceNs.getAsLong() < Hold.MAX_MS * 1_000_000L;
    }

    /** Returns the size of the publishes that have no outcome yet. */
    public long openBytes() {
        return openBytes;
    }

    /** Completes when all publishes have their outcomes: at once, or at the end of an event loop iteration. */
    public Future<Void> idle() {
        if (openBytes == 0) {
            return Future.succeededFuture();
        }
        idle = idle == null ? Promise.promise() : idle;
        return idle.future();
    }

    void throttled(ClientLink.Throttling throttled) {
        if (throttled.limit().startsWith("publish")) {
            waitReason = "the " + throttled.scope().replace(':', ' ') + " is over its limit " + throttled.limit();
        }
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        answer(publish, null);
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        answer(publish, refusal);
    }

    @Override
    public void unrouted(BufferedPublish publish, int firstIndex, int count) {
        outcome(publish).unrouted(firstIndex, count);
    }

    @Override
    public void full(boolean full) {
        if (!session.hasEnded()) {
            session.client.publisherFull(full);
        }
    }

    private Outcome outcome(BufferedPublish publish) {
        return session.hasEnded() ? unheard -> {} : (Outcome) Objects.requireNonNull(publish.id());
    }

    private void answer(BufferedPublish publish, @Nullable Refusal refusal) {
        openBytes -= publish.bufferedBytes();
        if (refusal != null && session.hasEnded() && publish.id() instanceof Outcome late) {
            late.refusedAfterEnd(refusal);
        }
        outcome(publish).answered(refusal);
        if (openBytes == 0 && idle != null) {
            session.atEndOfTurn(idle::complete);
            idle = null;
        }
    }

    /** Closes the producer of a queue group. The next publish to that group opens a new one. */
    public void closeProducer(String group) {
        Objects.requireNonNull(producers).close(new BufferedPublishers.ProducerName(group, ""), true);
    }

    /** Closes the publisher. No further outcomes are expected, so it counts as idle from now on. */
    public void close() {
        openBytes = 0;
        if (sender != null) {
            sender.close();
        }
    }
}
