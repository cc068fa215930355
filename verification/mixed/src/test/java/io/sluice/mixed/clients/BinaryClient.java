package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.mixed.run.Target;
import io.sluice.protocol.Message;
import io.sluice.protocol.SubscriptionMode;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sluice's Java client, which reconnects by itself. */
final class BinaryClient implements Client {
    private final SluiceClient client;
    private final String producer;
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private @Nullable Publisher publisher;
    private SubscriptionMode mode = SubscriptionMode.DEFAULT;
    private int priority;

    BinaryClient(Door door, String producer) {
        this.producer = producer;
        client = SluiceClient.connect(ClientOptions.builder()
                .seeds(door.nodes().node(door.node()).tcp())
                .tenant(door.login().tenant())
                .key(door.login().secret())
                .connectTimeoutMs(TIMEOUT_MS / 4)
                .build());
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        if (publisher == null) {
            PublisherOptions options =
                    PublisherOptions.DEFAULT.withRetryThrottled(false).withOutcomeTimeoutMs(TIMEOUT_MS);
            publisher =
                    client.publisher(target.group(), producer.isEmpty() ? options : options.withProducerName(producer));
        }
        publisher.publish(target.queue(), Message.of(body).withKey(key)).get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        return true;
    }

    @Override
    public void setMode(SubscriptionMode wanted) {
        mode = wanted;
    }

    @Override
    public void setPriority(int wanted) {
        priority = wanted;
    }

    @Override
    public void subscribe(Target target, String subscription) {
        ConsumerOptions options =
                ConsumerOptions.DEFAULT.withPrefetch(PREFETCH, 1 << 20).withPriority(priority);
        client.consumer(
                target.toString(),
                subscription.isEmpty()
                        ? options
                        : options.withSubscription(subscription)
                                .withDurable(true)
                                .withMode(mode),
                got -> deliveries.add(new Delivery(new String(got.body(), UTF_8), "", how -> {
                    if (how == Settlement.ACK) {
                        got.ack();
                    } else {
                        got.nack(how == Settlement.REQUEUE, 0, "delivery " + got.deliveryCount() + " failed");
                    }
                })));
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws InterruptedException {
        return deliveries.poll(waitMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close(boolean abruptly) {
        client.close();
    }
}
