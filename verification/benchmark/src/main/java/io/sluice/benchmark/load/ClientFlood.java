package io.sluice.benchmark.load;

import io.sluice.client.ClientOptions;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxSluice;
import io.sluice.protocol.Message;
import org.jspecify.annotations.Nullable;

/** A Java client that keeps so many messages under way from {@link #start} on. */
public final class ClientFlood implements AutoCloseable {
    private final RateLimitedTenant target;
    private final SluiceClient client;
    private final Publisher publisher;
    private final Message message;
    private final int underWay;
    private volatile boolean stopped;

    public ClientFlood(RateLimitedTenant target, int number, int underWay, int bodyBytes) {
        this.target = target;
        this.underWay = underWay;
        this.message = Message.of(new byte[bodyBytes]);
        this.client = VertxSluice.connect(
                target.vertx(),
                ClientOptions.builder()
                        .seeds(target.node(number).tcp())
                        .tenant(target.tenant())
                        .key(target.key())
                        .name("bench")
                        .build());
        this.publisher = client.publisher(
                "bench",
                PublisherOptions.DEFAULT
                        .withWindow(2 * underWay, 16 << 20)
                        .withRetryThrottled(false)
                        .withCallbacksOnEventLoop(true));
    }

    public ClientFlood start() {
        for (int i = 0; i < underWay; i++) {
            publish();
        }
        return this;
    }

    private void publish() {
        publisher.publish("q", message, this::onOutcome);
    }

    private void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
        if (!stopped) {
            (rejection == null ? target.confirmed() : target.refused()).increment();
            publish();
        }
    }

    @Override
    public void close() {
        stopped = true;
        publisher.cancelUnsent();
        client.close();
    }
}
