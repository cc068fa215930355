package io.sluice.gatewayamqp091;

import io.sluice.gateway.api.GatewayRefusal;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gateway.spi.HeldPublishers;
import io.sluice.gateway.spi.Timers;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Throttled;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The producer that the channels of a connection share. It blocks the connection while publishes wait for credit. */
final class RabbitProducer implements HeldPublishers.Answers {
    private static final int BLOCKED_AFTER_MS = 1_000;

    private final RabbitConnection connection;
    private final Timers timers;
    private final String group;
    private final int maxUncommittedBytes;
    private final HeldPublishers publishers;
    private final BatchSender sender;
    private String reason = "publishes wait for the log";
    private long fullSinceNs;
    private boolean watchingFull;
    private boolean blocked;
    private long uncommittedBytes;

    /** The id of a publish. */
    interface Outcome {
        /** @param refusal null for a confirm */
        void resolved(@Nullable GatewayRefusal refusal);

        /** Mandatory messages of a transaction have reached no queue. */
        default void unrouted(int firstIndex, int count) {}
    }

    RabbitProducer(RabbitConnection connection, String group, int maxUncommittedBytes) {
        this.connection = connection;
        this.timers = connection.services.timers();
        this.group = group;
        this.maxUncommittedBytes = maxUncommittedBytes;
        this.publishers = connection.services.publishers(
                connection.core, connection.wire, this, HeldPublishers.Bounds.ofBytes(0));
        this.sender = publishers.sender(connection.wire, this);
    }

    void publish(HeldPublish publish) {
        sender.publish(group, publish);
    }

    /** Returns whether the gateway's frame was for the producer. */
    boolean accept(Frame frame) {
        if (frame instanceof Throttled throttled && throttled.limit().startsWith("publish")) {
            reason = "the " + throttled.scope().replace(':', ' ') + " is over its limit " + throttled.limit();
        }
        return publishers.accept(frame);
    }

    private static Outcome outcome(HeldPublish publish) {
        return (Outcome) Objects.requireNonNull(publish.id());
    }

    @Override
    public void confirmed(HeldPublish publish) {
        outcome(publish).resolved(null);
    }

    @Override
    public void rejected(HeldPublish publish, ErrorCode code, String message, int retryAfterMs) {
        outcome(publish).resolved(new GatewayRefusal(code, message, retryAfterMs));
    }

    @Override
    public void unrouted(HeldPublish publish, int firstIndex, int count) {
        outcome(publish).unrouted(firstIndex, count);
    }

    @Override
    public void full(boolean full) {
        connection.input.pause(full);
        fullSinceNs = timers.nowNs();
        if (blocked) {
            blocked = false;
            connection.writer.method(0, MethodId.CONNECTION_UNBLOCKED, RabbitWriter.NO_FIELDS);
        } else if (full && !watchingFull && connection.handshake.supports("connection.blocked")) {
            blockWhenDue();
        }
    }

    private void blockWhenDue() {
        long leftMs = BLOCKED_AFTER_MS - TimeUnit.NANOSECONDS.toMillis(timers.nowNs() - fullSinceNs);
        watchingFull = sender.isFull() && leftMs > 0;
        if (watchingFull) {
            timers.after(leftMs, this::blockWhenDue);
        } else if (sender.isFull()) {
            blocked = true;
            connection.writer.method(0, MethodId.CONNECTION_BLOCKED, out -> out.shortText(reason));
        }
    }

    /** Charges the messages of open transactions; less than 0 gives back. */
    void holdUncommitted(long bytes) {
        if (uncommittedBytes + bytes > maxUncommittedBytes) {
            throw ReplyCode.PRECONDITION_FAILED.because("the open transactions of this connection exceed "
                    + maxUncommittedBytes + " bytes: commit more often");
        }
        // Without memory the socket would not be read, and the commit that frees it could never arrive.
        if (bytes > 0
                && uncommittedBytes > BatchSender.HELD_BYTES
                && !connection.wire.inflow().hasRoomFor(uncommittedBytes + bytes)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "the tenant's clients hold too much of the node's memory: commit more often");
        }
        uncommittedBytes += bytes;
        connection.wire.inflow().hold(bytes);
    }
}
