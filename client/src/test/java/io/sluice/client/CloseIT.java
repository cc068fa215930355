package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Unsubscribe;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Publishers, consumers and clients that are closed at odd moments and from odd threads. */
@VertxTest
class CloseIT {
    private FakeServer server;
    private SluiceClient client;

    @BeforeEach
    void connect(Vertx vertx) throws Exception {
        server = new FakeServer(vertx);
        client = SluiceClient.connect(server.options().build());
    }

    /** One timeout bounds both connecting and opening, so it grows until this machine connects within it. */
    private SluiceClient connectHastily(long timeoutMs) {
        try {
            return SluiceClient.connect(
                    server.options().connectTimeoutMs(timeoutMs).build());
        } catch (SluiceException late) {
            if (timeoutMs > 10_000) {
                throw late;
            }
            return connectHastily(2 * timeoutMs);
        }
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private void deliver(int count) {
        server.lastPeer().deliver(1, 1, Collections.nCopies(count, Message.of("m")));
    }

    @Test
    void sendsTheAckOfAHandlerThatClosesItsConsumerBeforeItUnsubscribes() throws Exception {
        Publisher publisher = client.publisher("orders");
        AtomicReference<Consumer> consumer = new AtomicReference<>();
        consumer.set(client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            consumer.get().close();
            publisher.publish("paid", Message.of("x")).get(60, TimeUnit.SECONDS);
            delivery.ack();
        }));
        server.await(Subscribe.class);
        deliver(1);
        List<Frame> frames = new ArrayList<>();
        do {
            frames.add(server.await(Frame.class));
        } while (!(frames.get(frames.size() - 1) instanceof Unsubscribe));
        assertThat(frames).hasAtLeastOneElementOfType(Ack.class);
        consumer.get().ended().get(60, TimeUnit.SECONDS);
    }

    /** Acks a message and closes the consumer while no server takes the client. */
    private CompletableFuture<Void> closeWithoutAConnection() throws Exception {
        BlockingQueue<Delivery> taken = new LinkedBlockingQueue<>();
        Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, taken::add);
        server.await(Subscribe.class);
        deliver(1);
        Delivery delivery = Objects.requireNonNull(taken.poll(60, TimeUnit.SECONDS));
        server.script = (peer, frame) -> {
            if (frame instanceof Connect) {
                peer.drop();
            }
            return frame instanceof Connect;
        };
        server.lastPeer().drop();
        server.await(Connect.class);
        delivery.ack();
        CompletableFuture<Void> closed = CompletableFuture.runAsync(consumer::close);
        server.await(Connect.class);
        server.await(Connect.class);
        return closed;
    }

    @Test
    void aConsumerThatIsClosedWithoutAConnectionStillDeliversItsAcks() throws Exception {
        CompletableFuture<Void> closed = closeWithoutAConnection();
        server.script = (peer, frame) -> false;
        server.await(ResumeConsumer.class);
        assertThat(server.await(Ack.class).tags()).isEqualTo(Ranges.of(1, 1));
        server.await(Unsubscribe.class);
        closed.get(60, TimeUnit.SECONDS);
        assertThat(server.errors)
                .noneMatch(error -> String.valueOf(error.getMessage()).contains("delivered again"));
    }

    @Test
    void aConsumerThatCouldNotDeliverItsAcksSaysSo() throws Exception {
        CompletableFuture<Void> closed = closeWithoutAConnection();
        server.forgetConsumers();
        server.script = (peer, frame) -> false;
        closed.get(60, TimeUnit.SECONDS);
        client.close();
        Throwable error;
        do {
            error = server.errors.poll(60, TimeUnit.SECONDS);
            assertThat(error).isNotNull();
        } while (!warnsOfRedelivery(error));
        assertThat(server.errors).noneMatch(CloseIT::warnsOfRedelivery);
    }

    private static boolean warnsOfRedelivery(Throwable error) {
        return String.valueOf(error.getMessage()).contains("may be delivered again");
    }

    @Test
    void publishersAndConsumersMayBeClosedAfterTheirClient() throws Exception {
        Publisher publisher = client.publisher("orders");
        Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, Delivery::ack);
        client.close();
        CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> {
            publisher.close();
            consumer.stop();
            consumer.close();
            client.close();
        });
        closed.get(60, TimeUnit.SECONDS);
        assertThat(server.errors).isEmpty();
    }

    @Test
    void aClientForgetsPublishersAndConsumersThatWereClosed() {
        client.publisher("orders").close();
        client.consumer("orders/created", ConsumerOptions.DEFAULT, Delivery::ack)
                .close();
        assertThat(client.openCount()).isZero();
    }

    @Test
    void closesAProducerThatWasOpenedTooLate() throws Exception {
        server.script = (peer, frame) -> frame instanceof OpenProducer;
        try (SluiceClient hasty = connectHastily(200)) {
            assertThatThrownBy(() -> hasty.publisher("orders")).hasMessageContaining("did not open a publisher");
            int request = server.await(OpenProducer.class).requestId();
            server.lastPeer().send(new ProducerOpened(request, 5, 0, 1_000, false));
            assertThat(server.await(CloseProducer.class).handle()).isEqualTo(5);
        }
    }

    /** A handler that waits for a confirm needs another thread to tell it. */
    @Test
    void hundredsOfHandlersMayWaitForWhatTheyPublish() throws Exception {
        int count = 300;
        Publisher publisher = client.publisher("orders");
        CountDownLatch begun = new CountDownLatch(count);
        CountDownLatch done = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
                begun.countDown();
                begun.await(60, TimeUnit.SECONDS);
                publisher.publish("paid", Message.of("x")).get(60, TimeUnit.SECONDS);
                done.countDown();
            });
            deliver(1);
        }
        assertThat(done.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(server.errors).isEmpty();
    }
}
