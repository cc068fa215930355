package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.FlushAcks;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Settled;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server that applies acks only when the client asks for that. */
@VertxTest
class DelayedAcksIT {
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private final BlockingQueue<Frame> settlements = new LinkedBlockingQueue<>();
    private FakeServer server;
    private SluiceClient client;
    private int ackCount;

    private Delivery deliverOne(Vertx vertx, long features) throws Exception {
        server = new FakeServer(vertx);
        server.features = features;
        server.script = (peer, frame) -> {
            if (frame instanceof Ack) {
                ackCount++;
            } else if (frame instanceof FlushAcks flush) {
                peer.send(new Settled(flush.handle(), ackCount));
            } else {
                return false;
            }
            return settlements.add(frame);
        };
        client = SluiceClient.connect(server.options().build());
        client.consumer("orders/created", ConsumerOptions.DEFAULT, deliveries::add);
        return deliver(1);
    }

    private Delivery deliver(long tag) throws InterruptedException {
        server.lastPeer().deliver(tag, 1, List.of(Message.of("a")));
        return deliveries.poll(60, TimeUnit.SECONDS);
    }

    private Frame nextSettlement() throws InterruptedException {
        return settlements.poll(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @Test
    void aConfirmedAckEndsTheDelay(Vertx vertx) throws Exception {
        deliverOne(vertx, Features.SETTLED | Features.DELAYED_ACKS)
                .ackConfirmed()
                .get(60, TimeUnit.SECONDS);
        assertThat(List.of(nextSettlement(), nextSettlement())).hasExactlyElementsOfTypes(Ack.class, FlushAcks.class);
    }

    @Test
    void aPlainAckEndsTheDelayOnlyWhenTheApplicationWaitsForIt(Vertx vertx) throws Exception {
        deliverOne(vertx, Features.SETTLED | Features.DELAYED_ACKS).ack();
        assertThat(nextSettlement()).isInstanceOf(Ack.class);
        Delivery second = deliver(2);
        second.ack();
        assertThat(nextSettlement()).isInstanceOf(Ack.class);

        second.applied().get(60, TimeUnit.SECONDS);
        assertThat(nextSettlement()).isInstanceOf(FlushAcks.class);
    }

    @Test
    void anOlderServerIsNotSentTheFrame(Vertx vertx) throws Exception {
        CompletableFuture<Void> receipt = deliverOne(vertx, Features.SETTLED).ackConfirmed();
        Ack first = (Ack) nextSettlement();
        deliver(2).ack();
        assertThat(nextSettlement()).isInstanceOf(Ack.class);

        server.lastPeer().send(new Settled(first.handle(), 2));
        receipt.get(60, TimeUnit.SECONDS);
    }
}
