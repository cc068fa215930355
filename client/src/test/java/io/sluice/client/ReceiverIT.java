package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Received.Item;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.SettleReceipts.Action;
import io.sluice.testsupport.Sleep;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@VertxTest
class ReceiverIT {
    private static final byte[] RECEIPT = {1, 2, -3};

    private FakeServer server;
    private SluiceClient client;
    private Receiver receiver;

    @BeforeEach
    void connect(Vertx vertx) throws Exception {
        server = new FakeServer(vertx);
        client = SluiceClient.connect(server.options().backoffMs(5, 50).build());
        receiver = client.receiver("orders/created");
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private static Item item(Message message) {
        return new Item(RECEIPT, 2, 5, 6, null, MessageWriter.toBuffer(message));
    }

    private void answer(int requestId, Item... items) {
        server.lastPeer().send(new Received(requestId, List.of(items)));
    }

    private void settleAll(State state) {
        server.script = (peer, frame) -> {
            if (frame instanceof SettleReceipts settle) {
                int count = settle.receipts().size();
                peer.send(new ReceiptsSettled(settle.requestId(), Collections.nCopies(count, state)));
            }
            return frame.type() == FrameType.SETTLE_RECEIPTS;
        };
    }

    @Test
    void receivesAndSettles() throws Exception {
        CompletableFuture<List<ReceivedMessage>> received =
                receiver.withLeaseMs(90_000).receiveAsync(3, 50_000);
        Receive asked = server.await(Receive.class);
        assertThat(asked.queue() + asked.maxMessages() + asked.leaseMs()).isEqualTo("orders/created390000");
        assertThat(asked.waitMs()).isBetween(1, 50_000);
        answer(asked.requestId(), item(Message.of("a").withKey("k").withHeader("h", "v")));
        ReceivedMessage message = received.get(10, TimeUnit.SECONDS).get(0);
        assertThat(new String(message.body(), StandardCharsets.UTF_8) + message.key() + message.headers())
                .isEqualTo("ak{h=v}");
        assertThat(List.of((long) message.deliveryCount(), message.timestampMs(), message.firstDeliveredMs()))
                .containsExactly(2L, 5L, 6L);

        settleAll(State.DONE);
        Receipt again = client.receipt(message.receipt().toString());
        assertThat(again.ack().get(10, TimeUnit.SECONDS)).isTrue();
        SettleReceipts settled = server.await(SettleReceipts.class);
        assertThat(settled.action()).isEqualTo(Action.ACK);
        assertThat(settled.receipts()).containsExactly(RECEIPT);
        settleAll(State.GONE);
        assertThat(again.extend(70).get(10, TimeUnit.SECONDS)).isFalse();
        assertThat(server.await(SettleReceipts.class).delayMs()).isEqualTo(70);
    }

    @Test
    void asksAgainOverTheNextConnection() throws Exception {
        CompletableFuture<List<ReceivedMessage>> received = receiver.receiveAsync(1, 50_000);
        CompletableFuture<Boolean> acked = client.receipt("AQL9").ack();
        server.await(SettleReceipts.class);
        settleAll(State.DONE);
        server.lastPeer().drop();
        assertThat(acked.get(10, TimeUnit.SECONDS)).isTrue();
        answer(server.await(Receive.class).requestId(), item(Message.of("a")));
        assertThat(received.get(10, TimeUnit.SECONDS)).hasSize(1);
    }

    @Test
    void waitsLongerThanTheServerDoes() throws Exception {
        CompletableFuture<List<ReceivedMessage>> received =
                receiver.withLeaseMs(100_000).receiveAsync(1, 100_000);
        Receive first = server.await(Receive.class);
        assertThat(first.waitMs()).isEqualTo(Receive.MAX_WAIT_MS);
        answer(first.requestId());
        answer(server.await(Receive.class).requestId(), item(Message.of("a")));
        assertThat(received.get(10, TimeUnit.SECONDS)).hasSize(1);
    }

    @Test
    void releasesWhatComesAfterItWasCancelled() throws Exception {
        CompletableFuture<List<ReceivedMessage>> received = receiver.receiveAsync(1, 50_000);
        Receive asked = server.await(Receive.class);
        received.cancel(false);
        assertThat(server.await(CancelReceive.class).requestId()).isEqualTo(asked.requestId());
        settleAll(State.DONE);
        answer(asked.requestId(), item(Message.of("a")));
        assertThat(server.await(SettleReceipts.class).action()).isEqualTo(Action.RELEASE);
    }

    @Test
    void asksNoMoreForAResultThatTheApplicationCompleted() throws Exception {
        settleAll(State.DONE);
        receiver.receiveAsync(1, 500_000).complete(List.of());
        receiver.receiveAsync(1, 500_000).complete(List.of());
        int firstId = server.await(Receive.class).requestId();
        int secondId = server.await(Receive.class).requestId();
        answer(firstId);
        answer(secondId, item(Message.of("a")));

        Sleep.ms(200, "no further request may come");
        assertThat(server.received).noneMatch(Receive.class::isInstance);
        assertThat(server.await(SettleReceipts.class).action()).isEqualTo(Action.RELEASE);
    }

    @Test
    void releasesWhatComesAfterItsLeaseAndAsksAgain() throws Exception {
        settleAll(State.DONE);
        CompletableFuture<List<ReceivedMessage>> received =
                receiver.withLeaseMs(2_000).receiveAsync(1, 500_000);
        Receive asked = server.await(Receive.class);
        assertThat(asked.waitMs()).isEqualTo(1_500);
        CompletableFuture<List<ReceivedMessage>> impatient =
                receiver.withLeaseMs(2_000).receiveAsync(1, 0);
        int impatientId = server.await(Receive.class).requestId();
        Sleep.ms(asked.leaseMs(), "the lease expires");

        answer(impatientId, item(Message.of("late")));
        assertThat(server.await(SettleReceipts.class).action()).isEqualTo(Action.RELEASE);
        assertThatThrownBy(() -> impatient.get(10, TimeUnit.SECONDS)).hasMessageContaining("after the lease expired");

        answer(asked.requestId(), item(Message.of("late")));
        server.await(Receive.class);
        assertThat(received).isNotDone();
    }

    @Test
    void returnsDamagedMessagesAsFailed() throws Exception {
        settleAll(State.DONE);
        CompletableFuture<List<ReceivedMessage>> received = receiver.receiveAsync(1, 0);
        ByteBuffer damaged = MessageWriter.toBuffer(Message.of("a"));
        damaged.put(damaged.limit() - 1, (byte) 'b');
        answer(server.await(Receive.class).requestId(), new Item(RECEIPT, 1, 1, 1, null, damaged));
        assertThat(received.get(10, TimeUnit.SECONDS)).isEmpty();
        assertThat(server.await(SettleReceipts.class).action()).isEqualTo(Action.REQUEUE);
        assertThat(server.errors.poll(10, TimeUnit.SECONDS)).isInstanceOf(DamagedBodyException.class);
    }

    @Test
    void reportsARefusalAndTheEnd() {
        server.script = (peer, frame) -> {
            if (frame instanceof Receive receive) {
                peer.send(new Failure(receive.requestId(), ErrorCode.NOT_FOUND, "there is no queue"));
            }
            return frame.type() == FrameType.RECEIVE;
        };
        assertThatThrownBy(() -> receiver.receive(1, 0))
                .isInstanceOf(SluiceException.class)
                .hasMessage("NOT_FOUND: there is no queue");
        client.close();
        assertThatThrownBy(() -> receiver.receive(1, 0)).hasMessageContaining("closed");
        assertThat(client.receipt("AQL9").ack()).isCompletedExceptionally();
    }
}
