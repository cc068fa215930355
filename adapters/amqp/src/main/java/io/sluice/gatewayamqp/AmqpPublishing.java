package io.sluice.gatewayamqp;

import io.sluice.gateway.api.GatewayRefusal;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.FrameInput;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gateway.spi.HeldPublishers;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Frame;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The publishes of one connection until their outcomes. Link credit slows a client down. It counts messages and not
 * bytes, so reading pauses as well when too much waits.
 */
final class AmqpPublishing implements HeldPublishers.Answers {
    private static final int MOST_OPEN_BYTES = 2 << 20;

    /** The id of each publish. */
    interface Listener {
        /** @param refusal null if the publish is confirmed */
        void answered(@Nullable GatewayRefusal refusal);
    }

    private final FrameInput input;
    private final HeldPublishers producers;
    private final BatchSender sender;
    private @Nullable Promise<Void> idle;
    private long openBytes;
    private boolean paused;

    AmqpPublishing(AmqpConnection connection) {
        this.input = connection.input;
        this.producers = connection.services.publishers(
                connection.core, connection.wire, this, HeldPublishers.Bounds.ofBytes(0));
        this.sender = producers.sender(connection.wire, this);
    }

    void publish(String group, HeldPublish publish) {
        openBytes += publish.heldBytes();
        sender.publish(group, publish);
        pauseIfFull();
    }

    private void pauseIfFull() {
        if (paused != (openBytes > MOST_OPEN_BYTES && sender.isFull())) {
            paused = !paused;
            input.pause(paused);
        }
    }

    boolean accept(Frame frame) {
        return producers.accept(frame);
    }

    @Override
    public void confirmed(HeldPublish publish) {
        answer(publish, null);
    }

    @Override
    public void rejected(HeldPublish publish, ErrorCode code, String message, int retryAfterMs) {
        answer(publish, new GatewayRefusal(code, message, retryAfterMs));
    }

    private void answer(HeldPublish publish, @Nullable GatewayRefusal refusal) {
        openBytes -= publish.heldBytes();
        ((Listener) Objects.requireNonNull(publish.id())).answered(refusal);
        pauseIfFull();
        if (openBytes == 0 && idle != null) {
            idle.tryComplete();
        }
    }

    /** Completes when all publishes have their outcomes. No further one may follow. */
    Future<Void> answered() {
        if (openBytes == 0) {
            return Future.succeededFuture();
        }
        if (idle == null) {
            idle = Promise.promise();
        }
        return idle.future();
    }

    void abandon() {
        sender.close();
    }
}
