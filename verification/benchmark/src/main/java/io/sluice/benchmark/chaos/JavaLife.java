package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A consumer that uses the Java client, which goes on by itself when its connection is lost. */
final class JavaLife implements Life {
    /** The nodes' own, and what another consumer may need to get free. */
    static final Grace GRACE = ChaosCluster.GRACE.and(Decisions.MAX_HOLD_MS);

    private static final int PREFETCH = 100;

    private final Vertx vertx = Stage.vertx();
    private final Decisions decisions;
    private final SluiceClient client;
    private final Consumer consumer;
    /** Done when the returns since the last ack are applied. The next ack shows that: settlements keep their order. */
    private final AtomicReference<CompletableFuture<Void>> returns = new AtomicReference<>(new CompletableFuture<>());

    JavaLife(Stage stage, Feeder.Where where, Decisions decisions) {
        this.decisions = decisions;
        try {
            client = stage.connect(vertx, where.tenant(), where.key(), where.node());
            consumer = client.consumer(
                    where.queue(),
                    ConsumerOptions.DEFAULT.withPrefetch(PREFETCH, 0).withSubscription(where.subscription()),
                    delivery -> decisions.take(new OfClient(delivery)));
        } catch (RuntimeException e) {
            vertx.close();
            throw e;
        }
    }

    private final class OfClient implements Taken {
        private final Delivery delivery;

        OfClient(Delivery delivery) {
            this.delivery = delivery;
        }

        @Override
        public Turnout.Role taker() {
            return Turnout.Role.JAVA_CONSUMER;
        }

        @Override
        public ByteBuffer body() {
            return delivery.bodyView();
        }

        @Override
        public String key() {
            return delivery.key();
        }

        @Override
        public int deliveryCount() {
            return delivery.deliveryCount();
        }

        @Override
        public CompletableFuture<Void> ack() {
            CompletableFuture<Void> earlier = Objects.requireNonNull(returns.getAndSet(new CompletableFuture<>()));
            CompletableFuture<Void> applied = delivery.ackConfirmed();
            var unused = applied.thenRun(() -> earlier.complete(null));
            // A dependent future would wrap the failure, whose code the judge needs.
            return applied;
        }

        @Override
        public CompletableFuture<Void> giveBack(int delayMs) {
            delivery.nack(true, delayMs);
            return Objects.requireNonNull(returns.get());
        }

        @Override
        public void discard() {
            delivery.nack(false, 0);
        }
    }

    @Override
    public boolean isAlive() {
        return !consumer.ended().isDone();
    }

    @Override
    public void kill() {
        decisions.end(GRACE);
        vertx.close();
    }

    @Override
    public void end() {
        client.close();
        decisions.end(Custody.IF_NODE_FAILS);
        vertx.close();
    }
}
