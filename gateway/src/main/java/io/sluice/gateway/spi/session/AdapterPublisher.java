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

/** The publishes of one client until their outcomes. The id of each {@link BufferedPublish} is its {@link Outcome}. */
public final class AdapterPublisher implements BufferedPublishers.Callbacks {
    /** For {@link #publishOrRefuse}. */
    private static final BufferedPublishers.Bounds HELD = new BufferedPublishers.Bounds(4 << 20, 1_000);

    private final AdapterSession session;
    private @Nullable BufferedPublishers producers;
    private @Nullable BatchSender sender;
    private @Nullable BatchSender lastUsed;
    private @Nullable Promise<Void> idle;
    private String waitReason = "publishes wait for the log";
    private long openBytes;
    private OptionalLong drainsSinceNs = OptionalLong.empty();

    /** Told once. Outcomes may come out of order, and before the publish returns. */
    public interface Outcome {
        /** @param refusal null for a confirm */
        void answered(@Nullable Refusal refusal);

        /** Takes the place of {@link #answered} for a refusal after the session has ended. */
        default void refusedAfterEnd(Refusal refusal) {}

        /** Mandatory messages of a transaction have reached no queue. */
        default void unrouted(int firstIndex, int count) {}
    }

    AdapterPublisher(AdapterSession session) {
        this.session = session;
    }

    /** Made at the first publish, since many clients only consume. */
    private BufferedPublishers producers(BufferedPublishers.Bounds bounds) {
        if (producers == null) {
            producers = session.services.publishers(session.core, session.peer, this, bounds);
        }
        return producers;
    }

    /** Waits for credit as long as it takes; see {@link AdapterClient#publisherFull}. */
    public void publish(String group, BufferedPublish publish) {
        if (sender == null) {
            sender = producers(BufferedPublishers.Bounds.ofBytes(0)).sender(session.peer, this);
        }
        publish(sender, group, publish);
    }

    /** The same through a sender that answers to this publisher. */
    public void publish(BatchSender through, String group, BufferedPublish publish) {
        openBytes += publish.bufferedBytes();
        lastUsed = through;
        through.publish(group, publish);
    }

    /** For a client that is told to try again. Its only other way to publish is {@link #publishPatiently}. */
    public void publishOrRefuse(QueueAddress queue, ByteBuffer message, Outcome outcome) {
        BufferedPublish publish = new BufferedPublish(outcome, queue.queue(), 0, false, message);
        openBytes += publish.bufferedBytes();
        producers(HELD).publish(queue, "", publish);
    }

    /** For a message of such a client that must not be refused. It waits for credit as long as it takes. */
    public void publishPatiently(QueueAddress queue, ByteBuffer message, Outcome outcome) {
        producers(HELD);
        publish(queue.group(), new BufferedPublish(outcome, queue.queue(), 0, false, message));
    }

    public boolean isFull() {
        return sender != null && sender.isFull();
    }

    /** Why publishes last had to wait, for people. */
    public String waitReason() {
        return waitReason;
    }

    /** The rate or the memory for which its publishes without an outcome wait, or null. */
    public @Nullable Hold hold() {
        if (openBytes == 0) {
            return null;
        }
        return lastUsed == null ? session.core.publishHold() : lastUsed.publishHold();
    }

    /** For a client that has left: whether a hold keeps its last publishes, for {@link Hold#MAX_MS} at most. */
    public boolean isDrainHeld() {
        long nowNs = session.services.timers().nowNs();
        drainsSinceNs = OptionalLong.of(drainsSinceNs.orElse(nowNs));
        return hold() != null && nowNs - drainsSinceNs.getAsLong() < Hold.MAX_MS * 1_000_000L;
    }

    /** Of the publishes without an outcome. */
    public long openBytes() {
        return openBytes;
    }

    /** Completes when no publish lacks its outcome: at once, or at the end of a turn. */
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

    /** The next publish to that group opens a producer again. */
    public void closeProducer(String group) {
        Objects.requireNonNull(producers).close(new BufferedPublishers.ProducerName(group, ""), true);
    }

    /** No outcome follows, so it is idle from now on. */
    public void close() {
        openBytes = 0;
        if (sender != null) {
            sender.close();
        }
    }
}
