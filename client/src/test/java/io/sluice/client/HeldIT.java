package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Held;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server that gives no credit, and says that a rate is why. The test moves the clock of the client's waits. */
@VertxTest
class HeldIT {
    private static final String LIMIT = "publish.messagesPerSecond";

    private final AtomicLong nowMs = new AtomicLong();
    private final WaitTimer waitTimer = new WaitTimer(() -> nowMs.get() * 1_000_000);
    private FakeServer server;
    private SluiceClient client;

    @BeforeEach
    void connect(Vertx vertx) throws Exception {
        server = new FakeServer(vertx);
        server.creditBytes = 0;
        server.features = Features.SETTLED | Features.HOLDS | Features.TRANSACTIONS | Features.REPLIES;
        server.script = (peer, frame) -> {
            if (frame instanceof OpenReplies open) {
                peer.send(new RepliesOpened(open.requestId(), "address"));
            }
            return false;
        };
        ClientOptions options = server.options().build();
        client = new SluiceClient(options, options.listener(), vertx, false, waitTimer).start();
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    /** Lets four minutes pass in which the server says HELD, and asserts that the wait outlasts them. */
    private void assertOutlastsAHold(CompletableFuture<?> wait) {
        for (int i = 0; i < 120; i++) {
            server.lastPeer().send(new Held(LIMIT, "tenant"));
            Eventually.holds("the hold", waitTimer::isHeld);
            nowMs.addAndGet(Held.VALID_MS);
        }
        assertThatThrownBy(() -> wait.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    }

    /** Lets a second pass for each 50 ms until the wait ends, and asserts that it does so within two minutes. */
    private void assertEndsDuringAHold(CompletableFuture<?> wait) {
        long untilMs = nowMs.get() + 120_000;
        while (!wait.isDone() && nowMs.get() < untilMs) {
            server.lastPeer().send(new Held(LIMIT, "tenant"));
            wait.copy().completeOnTimeout(null, 50, TimeUnit.MILLISECONDS).join();
            nowMs.addAndGet(1_000);
        }
        assertThat(wait).isCompleted();
    }

    private void giveCredit() {
        server.lastPeer().send(new PublishCredit(server.lastPeer().lastHandle(), 1 << 20));
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, each -> new Thread(each).start());
    }

    @Test
    void closingWaitsForAHeldPublish() throws Exception {
        client.publisher("orders").publish("created", Message.of("tail"), (sequence, rejection) -> {});
        CompletableFuture<Void> closed = inThread(client::close);

        assertOutlastsAHold(closed);
        giveCredit();
        closed.get(10, TimeUnit.SECONDS);
        assertThat(server.stored).containsExactly("tail");
    }

    @Test
    void closingEndsWhileAnotherThreadKeepsPublishing() throws Exception {
        // Each message is confirmed when the next one comes, so one always lacks its outcome.
        server.creditBytes = Long.MAX_VALUE;
        server.script = (peer, frame) -> {
            if (frame instanceof Publish publish && publish.firstSequence() > 1) {
                peer.send(new Confirm(publish.handle(), Ranges.of(1, publish.firstSequence() - 1)));
            }
            return frame instanceof Publish;
        };
        Publisher publisher = client.publisher("orders");
        CompletableFuture<Confirmation> early = publisher.publish("created", Message.of("early"));
        CompletableFuture<Void> flood = inThread(() -> {
            while (!publisher.hasEnded()) {
                publisher.publish("created", Message.of("late"), (sequence, rejection) -> {});
                Sleep.ms(5, "the pace of the load");
            }
        });
        try {
            assertEndsDuringAHold(inThread(publisher::close));
            assertThat(early).isCompleted();
            flood.get(10, TimeUnit.SECONDS);
        } finally {
            client.session().onLoop(publisher::close);
        }
    }

    @Test
    void aHoldWithoutAPublishDoesNotExcuseAHungHandler() throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> freed = new CompletableFuture<>();
        Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            begun.complete(null);
            freed.join();
        });
        server.lastPeer().deliver(1, 1, List.of(Message.of("job")));
        begun.get(10, TimeUnit.SECONDS);
        try {
            assertEndsDuringAHold(inThread(consumer::close));
            assertThat(nowMs).hasValueLessThan(100_000);
        } finally {
            freed.complete(null);
        }
    }

    @Test
    void aHoldDoesNotKeepASecondCallerOfClose() throws Exception {
        client.publisher("orders").publish("created", Message.of("tail"), (sequence, rejection) -> {});
        CompletableFuture<Void> one = inThread(client::close);
        CompletableFuture<Void> other = inThread(client::close);
        try {
            assertEndsDuringAHold(CompletableFuture.anyOf(one, other));
        } finally {
            giveCredit();
        }
        CompletableFuture.allOf(one, other).get(10, TimeUnit.SECONDS);
        assertThat(server.stored).containsExactly("tail");
    }

    @Test
    void aStreamWaitsAtItsEndWhileItIsHeldAndGivesUpWhenThatIsOver() {
        PublisherOptions options = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
        var stream = new VertxPublisher<String>(
                client.session().loop(),
                client.publisher("orders", options),
                QueueAddress.of("orders/created"),
                options);
        var unused = stream.write("tail");
        CompletableFuture<Void> ended = stream.closing();

        assertOutlastsAHold(ended);
        nowMs.addAndGet(30_000);
        assertThatThrownBy(() -> ended.get(10, TimeUnit.SECONDS)).hasMessageContaining("the publisher was closed");
    }

    @Test
    void aConsumerLeavesOnlyAfterItsHeldTransaction() throws Exception {
        CompletableFuture<Delivery> arrival = new CompletableFuture<>();
        Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, arrival::complete);
        server.lastPeer().deliver(1, 1, List.of(Message.of("job")));
        Publisher publisher = client.publisher("orders");
        var unused = publisher
                .transaction()
                .ack(arrival.get(10, TimeUnit.SECONDS))
                .publish("paid", Message.of("m"))
                .commit();
        CompletableFuture<Void> closed = consumer.beginClose().thenCompose(handled -> consumer.ended());

        assertOutlastsAHold(closed);
        assertThat(server.received).noneMatch(Unsubscribe.class::isInstance);
        nowMs.addAndGet(8_000);
        closed.get(10, TimeUnit.SECONDS);
        publisher.cancelUnsent();
    }

    @Test
    void openingOutlastsRefusalsForTheRateOfOperations() throws Exception {
        server.script = (peer, frame) -> {
            if (frame instanceof OpenProducer open && nowMs.get() < 80_000) {
                nowMs.addAndGet(20_000);
                peer.send(new Failure(open.requestId(), ErrorCode.THROTTLED, "limit 'operations.perSecond' is 1", 300));
                return true;
            }
            return false;
        };
        client.publisher("orders");
        assertThat(nowMs).hasValue(80_000);
    }

    @Test
    void aPatientRequestWaitsForItsTurnAndADeadlineNamesTheLimit() throws Exception {
        Publisher publisher = client.publisher("orders");
        CompletableFuture<List<ReplyMessage>> patient = publisher.requestPatiently("created", Message.of("m"), 1, 100);
        assertOutlastsAHold(patient);

        assertThatThrownBy(
                        () -> publisher.request("created", Message.of("m"), 100).get())
                .hasMessageContaining(LIMIT);
        giveCredit();
        assertThat(patient.get(10, TimeUnit.SECONDS)).isEmpty();
    }

    @Test
    void aTransactionWithoutCreditKeepsItsLeases() throws Exception {
        var committed = client.publisher("orders")
                .transaction()
                .ack(client.receipt("AQID"))
                .publish("paid", Message.of("m"))
                .commit();

        SettleReceipts keep = server.await(SettleReceipts.class);
        assertThat(keep.action()).isEqualTo(SettleReceipts.Action.KEEP);
        assertThat(keep.receipts()).containsExactly(new byte[] {1, 2, 3});
        assertThat(server.await(SettleReceipts.class).action()).isEqualTo(SettleReceipts.Action.KEEP);
        giveCredit();
        committed.get(10, TimeUnit.SECONDS);
    }
}
