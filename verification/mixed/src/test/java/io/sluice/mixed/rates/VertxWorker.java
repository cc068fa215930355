package io.sluice.mixed.rates;

import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.sluice.mixed.clients.Client;
import io.sluice.mixed.run.Target;
import io.vertx.core.Vertx;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A worker on the Vert.x layer of the Java client. */
final class VertxWorker implements Client {
    private final VertxClient client;
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private @Nullable VertxPublisher<String> publisher;

    VertxWorker(Vertx vertx, Door door) {
        ClientOptions options = ClientOptions.builder()
                .seeds(door.nodes().node(door.node()).tcp())
                .tenant(door.login().tenant())
                .key(door.login().secret())
                .connectTimeoutMs(TIMEOUT_MS)
                .build();
        client = VertxSluice.connectAsync(vertx, options).await();
    }

    @Override
    public boolean publish(Target target, String key, String body) {
        publisher =
                publisher == null ? client.<String>publisher(target.toString()).await() : publisher;
        publisher.write(body).await();
        return true;
    }

    @Override
    public void subscribe(Target target, String subscription) {
        client.consumer(target.toString(), ConsumerOptions.DEFAULT.withPrefetch(PREFETCH, 0))
                .await()
                .setCloseWaitMs(0)
                .handler(got -> deliveries.add(new Delivery(
                        got.bodyAsString(), "", how -> (how == Settlement.ACK ? got.ack() : got.nack()).await())));
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws InterruptedException {
        return deliveries.poll(waitMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close(boolean abruptly) {
        client.close().await();
    }
}
