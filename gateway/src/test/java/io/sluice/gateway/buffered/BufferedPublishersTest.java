package io.sluice.gateway.buffered;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.gateway.testkit.NoConnection;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Ranges;
import io.vertx.core.Promise;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Publishes of a client that knows no credit. */
final class BufferedPublishersTest {
    private static final QueueAddress QUEUE = QueueAddress.of("orders/created");
    /** Longer than any other test takes. */
    private static final int WAIT_MS = 5_000_000;

    private final List<Batch> sent = new ArrayList<>();
    private final List<Integer> retriesMs = new ArrayList<>();
    private Promise<ClientProducer> opening;
    private ClientProducer.Listener listener;
    private long creditLimit;
    private long lastSequence;
    private final ManualLoop loop = new ManualLoop();
    private final FakeWire wire = new FakeWire();
    private final BufferedPublishers publishers = new BufferedProducers(
            new Connection(),
            wire.inflow(),
            new EndOfTurnTasks(Runnable::run),
            loop,
            new RecordedCallbacks(),
            new BufferedPublishers.Bounds(256 << 10, WAIT_MS));

    private final class Connection extends NoConnection {

        /** Its session only opens producers. */
        @Override
        public void run(Consumer<Operations> task) {
            task.accept((Operations) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Operations.class}, (session, method, arguments) -> {
                        listener = (ClientProducer.Listener) arguments[1];
                        opening = Promise.promise();
                        return opening.future();
                    }));
        }

        @Override
        public int maxMessageBytes() {
            return 16_000;
        }
    }

    private final class Recorder implements ClientProducer {
        @Override
        public int handle() {
            return 1;
        }

        @Override
        public long nextSequence() {
            Batch last = sent.isEmpty() ? null : sent.get(sent.size() - 1);
            return last == null ? lastSequence + 1 : last.firstSequence() + last.sequenceCount();
        }

        @Override
        public long room() {
            return creditLimit - sent.stream().mapToLong(Batch::cost).sum();
        }

        @Override
        public boolean rejectsOverRate() {
            return false;
        }

        @Override
        public void append(Batch batch) {
            sent.add(batch);
        }

        @Override
        public void close(boolean forget) {}
    }

    private final class RecordedCallbacks implements BufferedPublishers.Callbacks {
        @Override
        public void confirmed(BufferedPublish publish) {}

        @Override
        public void rejected(BufferedPublish publish, Refusal refusal) {
            assertThat(refusal.code).isEqualTo(ErrorCode.THROTTLED);
            retriesMs.add(refusal.retryAfterMs);
        }
    }

    private void publish(int count, int bytes) {
        publish(count, bytes, false);
    }

    private void publish(int count, int bytes, boolean reject) {
        for (int i = 0; i < count; i++) {
            var message = MessageWriter.toBuffer(Message.of("x".repeat(bytes)));
            publishers.publish(QUEUE, "", new BufferedPublish(null, "created", 0, reject, message));
        }
    }

    private void open(long credit) {
        creditLimit = credit;
        opening.complete(new Recorder());
    }

    private void raise(long credit) {
        creditLimit = credit;
        listener.creditRaised(credit);
    }

    @Test
    void resendWithGapsDoesNotWaitForItsFirstOutcome() {
        for (long sequence : new long[] {5, 9, 13, 14, 16}) {
            var message = MessageWriter.toBuffer(Message.of("x"));
            publishers.publish(QUEUE, "", new BufferedPublish(null, "created", sequence, false, message));
        }
        lastSequence = 12;
        open(1 << 20);
        assertThat(sent).extracting(Batch::firstSequence).containsExactly(5L, 9L, 13L, 14L);
    }

    @Test
    void smallMessagesUseCreditToo() {
        publish(100, 1);
        open(10 * Batch.cost(MessageFormat.FIXED_BYTES + 1, 1));
        assertThat(sent).hasSize(10);
        raise(30 * Batch.cost(MessageFormat.FIXED_BYTES + 1, 1));
        assertThat(sent).hasSize(30);
    }

    @Test
    void theLastOfTheCreditIsWorthOneMessageWhenNothingIsUnderWay() {
        publish(5, 1_000);
        open(1);
        assertThat(sent).hasSize(1);
        raise(2_000);
        assertThat(sent).hasSize(1);
        listener.confirmed(Ranges.of(1, 1), 0);
        assertThat(sent).hasSize(2);
    }

    @Test
    void whatWaitsIsChargedToTheConnectionUntilItIsSent() {
        publish(10, 1_000);
        assertThat(wire.memory().received().usedBytes()).isGreaterThan(10 * 1_000);
        open(1 << 20);
        assertThat(sent).hasSize(10);
        assertThat(wire.memory().received().usedBytes()).isZero();
    }

    /** Held ones leave every 200 ms here. */
    @Test
    void eachRefusedPublishIsToldWhenThereIsRoomForIt() {
        RetryForecast room = new RetryForecast(loop::nowNs);
        for (int i = 0; i < 100; i++) {
            loop.pass(200);
            room.left();
        }
        assertThat(room.retryAfterMs()).isBetween(195, 200);
        assertThat(room.retryAfterMs()).isBetween(390, 400);
        loop.pass(200);
        room.left();
        assertThat(room.retryAfterMs()).isBetween(390, 400);
    }

    @Test
    void whatFindsNoRoomIsRefusedWithAWait() {
        publish(30, 10_000);
        assertThat(retriesMs).isNotEmpty().allMatch(ms -> ms > 0);
    }

    @Test
    void clientThatWasIdleForAnHourIsNotToldToWaitForAnother() {
        loop.pass(3_600_000);
        publish(30, 10_000);
        assertThat(retriesMs).isNotEmpty().allMatch(ms -> ms == 100);
    }

    @Test
    void waitThatIsToldIsBoundedWhileNothingGoesOn() {
        publish(26, 10_000);
        loop.pass(30_000);
        publish(100, 10_000);
        assertThat(retriesMs).isNotEmpty().allMatch(ms -> ms <= 60_000);
    }

    @Test
    void clientThatWantsToBeRejectedIsReadMoreSlowlyWhenItIs() {
        publish(1, 1, true);
        open(100);
        publish(200, 100, true);
        assertThat(retriesMs).isNotEmpty();
        assertThat(wire.reads).isFalse();
    }

    @Test
    void whatWaitsLongerThanItMayIsRejected() {
        publish(5, 1_000);
        open(1);
        assertThat(sent).hasSize(1);
        loop.pass(WAIT_MS / 2);
        assertThat(retriesMs).isEmpty();
        loop.pass(WAIT_MS);
        assertThat(retriesMs).hasSize(4);
        assertThat(wire.memory().received().usedBytes()).isZero();
    }

    @Test
    void theTimeToOpenTheProducerIsNotAWaitForCredit() {
        publish(2, 1_000);
        loop.pass(3 * WAIT_MS);
        open(1);
        assertThat(sent).hasSize(1);
        loop.pass(WAIT_MS / 2);
        assertThat(retriesMs).isEmpty();
        loop.pass(WAIT_MS);
        assertThat(retriesMs).hasSize(1);
    }

    private static BufferedPublish to(String queue, int bytes) {
        return new BufferedPublish(null, queue, 0, false, MessageWriter.toBuffer(Message.of(new byte[bytes])));
    }

    @Test
    void batchesEndAtAnotherQueueAndAtAMessageThatIsTooLarge() {
        BatchSender sender = publishers.sender(wire, new RecordedCallbacks());
        List.of(to("a", 1), to("a", 1), to("b", 1), to("b", 20_000), to("b", 1), to("b", 1))
                .forEach(publish -> sender.publish("orders", publish));
        open(1 << 20);
        assertThat(sent).extracting(Batch::count).containsExactly(2, 1, 1, 2);
        assertThat(sent).extracting(Batch::firstSequence).containsExactly(1L, 3L, 4L, 5L);
    }

    @Test
    void senderBecomesFullInsteadOfRejectingAndOutlivesItsClient() {
        FakeWire client = new FakeWire();
        BatchSender sender = publishers.sender(client, new RecordedCallbacks());
        for (int i = 0; i < 30; i++) {
            sender.publish("orders", to("a", 10_000));
        }
        assertThat(sender.isFull()).isTrue();
        sender.close();
        assertThat(client.memory().received().usedBytes()).isZero();
        assertThat(wire.memory().received().usedBytes()).isGreaterThan(300_000);
        open(1 << 20);
        assertThat(sent.stream().mapToInt(Batch::count).sum()).isEqualTo(30);
        assertThat(retriesMs).isEmpty();
        assertThat(wire.memory().received().usedBytes()).isZero();
    }

    @Test
    void senderWaitsWhileItsProducerCannotBeOpenedYet() {
        publishers.sender(wire, new RecordedCallbacks()).publish("orders", to("a", 1));
        opening.fail(new Refusal(ErrorCode.THROTTLED, "too many operations", 500));
        loop.pass(500);
        open(1 << 20);
        assertThat(sent).hasSize(1);
        assertThat(retriesMs).isEmpty();
    }
}
