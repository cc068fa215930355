package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.AckOverdue;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Unsubscribe;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What becomes of messages whose handler throws, and of those that no handler had begun with when the consumer was
 * closed.
 */
@VertxTest
class HandlerIT {
    private static final String FAILED = Outcome.REQUEUE + " " + Nack.QUEUE_BACKOFF;

    private FakeServer server;
    private SluiceClient client;

    @BeforeEach
    void connect(Vertx vertx) throws Exception {
        server = new FakeServer(vertx);
        client = SluiceClient.connect(server.options().build());
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private void deliver(long firstTag, int deliveryCount, int count) {
        deliver(firstTag, deliveryCount, Collections.nCopies(count, ""));
    }

    private void deliver(long firstTag, int deliveryCount, List<String> keys) {
        deliver(firstTag, deliveryCount, keys, 0);
    }

    private void deliver(long firstTag, int deliveryCount, List<String> keys, long settledFrames) {
        List<Message> messages = new ArrayList<>();
        for (String key : keys) {
            messages.add(Message.of("m" + messages.size()).withKey(key));
        }
        server.lastPeer().deliver(firstTag, deliveryCount, settledFrames, messages);
    }

    /** What becomes of this many tags: the server ignores a second decision about the same one. */
    private Map<Long, String> settled(int count) throws InterruptedException {
        Map<Long, String> outcomes = new TreeMap<>();
        while (outcomes.size() < count) {
            Frame frame = server.await(Frame.class);
            if (frame instanceof Ack ack) {
                put(outcomes, ack.tags(), "ACK");
            } else if (frame instanceof Nack nack) {
                put(outcomes, nack.tags(), nack.outcome() + " " + nack.delayMs());
            }
        }
        return outcomes;
    }

    private static void put(Map<Long, String> outcomes, Ranges tags, String outcome) {
        for (int i = 0; i < tags.count(); i++) {
            for (long tag = tags.first(i); tag <= tags.last(i); tag++) {
                outcomes.putIfAbsent(tag, outcome);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void returnsTheMessageAsFailedWhenItsHandlerThrows(boolean autoAck) throws Exception {
        client.consumer("orders/created", ConsumerOptions.DEFAULT.withAutoAck(autoAck), delivery -> {
            if (delivery.tag() == 2) {
                throw new IllegalStateException("no");
            } else if (delivery.tag() == 3) {
                throw new StackOverflowError("deep");
            } else if (!autoAck) {
                delivery.ack();
            }
        });
        server.await(Subscribe.class);
        deliver(1, 1, 4);
        assertThat(settled(4)).isEqualTo(Map.of(1L, "ACK", 2L, FAILED, 3L, FAILED, 4L, "ACK"));
        assertThat(server.errors.poll(60, TimeUnit.SECONDS)).hasMessage("no");
        assertThat(server.errors.poll(60, TimeUnit.SECONDS)).hasMessage("deep");
    }

    @Test
    void keepsWhatAHandlerDecidedBeforeItThrew() throws Exception {
        client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            if (delivery.tag() == 1) {
                delivery.ack();
            } else {
                delivery.nack(false, 0);
            }
            throw new IllegalStateException("too late");
        });
        server.await(Subscribe.class);
        deliver(1, 1, 2);
        assertThat(settled(2)).isEqualTo(Map.of(1L, "ACK", 2L, "DISCARD 0"));
    }

    @Test
    void theFirstDecisionAboutAMessageCounts() throws Exception {
        client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            delivery.ack();
            delivery.nack(true, 0);
        });
        server.await(Subscribe.class);
        deliver(1, 1, 1);
        assertThat(settled(1)).isEqualTo(Map.of(1L, "ACK"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesWhatABatchHandlerHadNotAckedWhenItThrew(boolean autoAck) throws Exception {
        client.batchConsumer("orders/created", ConsumerOptions.DEFAULT.withAutoAck(autoAck), batch -> {
            for (Delivery delivery : batch) {
                if (delivery.tag() == 3) {
                    throw new IllegalStateException("no");
                }
                delivery.ack();
            }
        });
        server.await(Subscribe.class);
        deliver(1, 1, 4);
        assertThat(settled(4)).isEqualTo(Map.of(1L, "ACK", 2L, "ACK", 3L, "RELEASE 0", 4L, "RELEASE 0"));
    }

    @Test
    void handsRepeatedMessagesToABatchHandlerOneByOneAndCountsOnlyTheOneItThrowsOn() throws Exception {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        client.batchConsumer("orders/created", ConsumerOptions.DEFAULT.withAutoAck(true), batch -> {
            sizes.add(batch.count());
            Delivery first = batch.iterator().next();
            if (new String(first.body(), StandardCharsets.UTF_8).equals("m1")) {
                throw new IllegalStateException("no");
            }
        });
        server.await(Subscribe.class);
        deliver(1, 2, 3);
        assertThat(settled(3)).isEqualTo(Map.of(1L, "ACK", 2L, FAILED, 3L, "ACK"));
        assertThat(sizes).containsExactly(1, 1, 1);
    }

    @Test
    void doesNotBeginWithWhatWentBackBehindAMessageOfItsKey() throws Exception {
        server.ordersByKey = true;
        List<Long> begun = new CopyOnWriteArrayList<>();
        client.consumer("orders/created", ConsumerOptions.DEFAULT.withAutoAck(true), delivery -> {
            begun.add(delivery.tag());
            if (delivery.tag() == 1) {
                throw new IllegalStateException("no");
            }
        });
        server.await(Subscribe.class);
        deliver(1, 1, List.of("a", "a", "b"));
        assertThat(settled(3)).isEqualTo(Map.of(1L, FAILED, 2L, "RELEASE 0", 3L, "ACK"));
        FakeServer.Peer peer = server.lastPeer();
        peer.send(new Settled(peer.lastHandle(), 10));
        // It was given out before the server heard of the first one, but its body came from disk.
        deliver(4, 1, List.of("a"), 0);
        assertThat(settled(1)).isEqualTo(Map.of(4L, "RELEASE 0"));
        deliver(5, 2, List.of("a", "a", "a"), 10);
        assertThat(settled(3)).isEqualTo(Map.of(5L, "ACK", 6L, "ACK", 7L, "ACK"));
        assertThat(begun).containsExactly(1L, 3L, 5L, 6L, 7L);
    }

    /** The server delivers them again, so each would be processed twice. */
    @Test
    void doesNotBeginWithWhatItHeldBeforeItSubscribedAnew() throws Exception {
        List<Long> begun = new CopyOnWriteArrayList<>();
        CountDownLatch firstBegun = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        client.consumer("orders/created", ConsumerOptions.DEFAULT.withAutoAck(true), delivery -> {
            begun.add(delivery.tag());
            firstBegun.countDown();
            goOn.await(60, TimeUnit.SECONDS);
        });
        server.await(Subscribe.class);
        deliver(1, 1, 3);
        assertThat(firstBegun.await(60, TimeUnit.SECONDS)).isTrue();
        server.forgetConsumers();
        server.lastPeer().drop();
        server.await(Subscribe.class);
        goOn.countDown();
        deliver(1, 2, 1);
        assertThat(settled(1)).isEqualTo(Map.of(1L, "ACK"));
        assertThat(begun).containsExactly(1L, 1L);
    }

    @Test
    void countsADamagedMessageAndReleasesThoseBehindIt() throws Exception {
        client.consumer("orders/created", ConsumerOptions.DEFAULT, Delivery::ack);
        server.await(Subscribe.class);
        ByteBuf run = Unpooled.buffer();
        MessageWriter.write(Message.of("good"), run);
        MessageWriter.write(Message.of("damaged"), run);
        run.setByte(run.writerIndex() - 1, 'X');
        MessageWriter.write(Message.of("behind"), run);
        FakeServer.Peer peer = server.lastPeer();
        peer.send(new Deliver(peer.lastHandle(), 1, 3, 1, 0, 0, null, run.nioBuffer()));
        assertThat(settled(3)).isEqualTo(Map.of(1L, "ACK", 2L, FAILED, 3L, "RELEASE 0"));
    }

    /** The resumed consumer may be the single active one, and would otherwise never time out again. */
    @Test
    void aHungHandlerAcceptsMessagesAgainAfterAResume() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            begun.countDown();
            goOn.await(60, TimeUnit.SECONDS);
        });
        server.await(Subscribe.class);
        deliver(1, 1, 1);
        assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
        server.lastPeer().send(new AckOverdue(server.lastPeer().lastHandle(), 1));
        assertThat(server.await(SetPrefetch.class).prefetchCount()).isZero();
        server.lastPeer().drop();
        assertThat(server.await(SetPrefetch.class).prefetchCount()).isZero();
        assertThat(server.await(SetPrefetch.class).prefetchCount()).isPositive();
        goOn.countDown();
    }

    /** Threads of the application have some messages; the rest goes back before they are done. */
    @Test
    void stopGivesBackWhatNoHandlerHasBegunAndTakesAcksUntilClosed() throws Exception {
        BlockingQueue<Delivery> inWork = new LinkedBlockingQueue<>();
        CountDownLatch secondBegun = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {
            inWork.add(delivery);
            if (delivery.tag() == 2) {
                secondBegun.countDown();
                goOn.await(60, TimeUnit.SECONDS);
            }
        });
        server.await(Subscribe.class);
        deliver(1, 1, 5);
        assertThat(secondBegun.await(60, TimeUnit.SECONDS)).isTrue();
        consumer.stop();
        assertThat(server.await(SetPrefetch.class).prefetchCount()).isZero();
        assertThat(settled(3)).isEqualTo(Map.of(3L, "RELEASE 0", 4L, "RELEASE 0", 5L, "RELEASE 0"));
        // It had left the server before.
        deliver(6, 1, 1);
        assertThat(settled(1)).isEqualTo(Map.of(6L, "RELEASE 0"));
        goOn.countDown();
        assertThat(inWork).hasSize(2);
        inWork.forEach(Delivery::ack);
        assertThat(settled(2)).isEqualTo(Map.of(1L, "ACK", 2L, "ACK"));
        consumer.close();
        server.await(Unsubscribe.class);
    }
}
