package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.MessageRouter;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionMode;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.TopicMetadata;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Pulsar's Java client, with its batches, grouped acks and reconnects.
 *
 * <p>A producer or consumer that reconnects creates its topic again, and traffic must not create queues. So a producer
 * lasts for one call, and the lasting consumer subscribes to a pattern, which creates nothing.
 */
public final class PulsarJavaClient implements Client {
    /** The node would wait for 15 s before it refuses a consumer of a busy subscription. */
    private static final int BUSY_WAIT_MS = 1_500;

    private static final int NACK_DELAY_MS = 10;

    private final Door door;
    private final String clientId;
    private final PulsarClient client;
    private final Map<Target, Producer<byte[]>> kept = new HashMap<>();
    private SubscriptionType type = SubscriptionType.Shared;
    private boolean cumulative;
    private int priority;
    private @Nullable Consumer<byte[]> consumer;

    /** @param afterMs the delay of its delivery, or 0 */
    public record Outgoing(String key, String body, int afterMs) {}

    /** Puts a key into the same partition as the other protocols do. */
    private static final class SameRouter implements MessageRouter {
        private static final long serialVersionUID = 1;

        @Override
        public int choosePartition(Message<?> message, TopicMetadata topic) {
            return KafkaClient.partitionOf(message.getKey(), topic.numPartitions());
        }
    }

    PulsarJavaClient(Door door, String clientId) throws PulsarClientException {
        this.door = door;
        this.clientId = clientId;
        client = PulsarClient.builder()
                .serviceUrl(door.address("pulsar").toString())
                .authentication(AuthenticationFactory.token(token()))
                .ioThreads(1)
                .listenerThreads(1)
                .operationTimeout(TIMEOUT_MS, MILLISECONDS)
                .build();
    }

    private String token() {
        return door.login().tenant() + ":" + door.login().secret();
    }

    public static String namespace(Target target) {
        return "sluice/" + target.group();
    }

    private static String topic(Target target) {
        return "persistent://" + namespace(target) + "/" + target.queue();
    }

    /** Calls Pulsar's admin API. @param path below {@code /admin/v2/} */
    public Reply admin(String method, String path, String body) {
        Map<String, String> headers = Map.of("Authorization", "Bearer " + token(), "Content-Type", "application/json");
        return door.nodes().send(door.node(), method, "/admin/v2/" + path, headers, body.getBytes(UTF_8));
    }

    private boolean exists(Target target) {
        String path = "/v1/tenants/" + door.login().tenant() + target.path();
        return door.nodes().insist(door.node(), "GET", path, null).ok();
    }

    /** Returns null if the node has refused the request. Throws if its outcome is unknown. */
    private static <T> @Nullable T unlessRefused(CompletableFuture<T> request) throws Exception {
        try {
            return request.get(TIMEOUT_MS, MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof PulsarClientException.AuthenticationException
                    || !PulsarClientException.isRetriableError(cause)) {
                return null;
            }
            throw e;
        }
    }

    private @Nullable Producer<byte[]> producer(Target target, CompressionType compression) throws Exception {
        return unlessRefused(client.newProducer()
                .topic(topic(target))
                .messageRouter(new SameRouter())
                .compressionType(compression)
                .compressionMinMsgBodySize(0)
                .createAsync());
    }

    /** Opens and closes a producer, which may create the topic. Returns whether it was opened. */
    public boolean openProducer(Target target) throws Exception {
        try (Producer<byte[]> producer = producer(target, CompressionType.NONE)) {
            return producer != null;
        }
    }

    /** Later sends to this topic use one producer with the default settings. */
    public void keepProducer(Target target) throws PulsarClientException {
        kept.put(target, client.newProducer().topic(topic(target)).create());
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        return !send(target, CompressionType.NONE, List.of(new Outgoing(key, body, 0)))
                .isEmpty();
    }

    /** Sends all without waiting, so that they form batches. Returns those that were confirmed. */
    public List<Outgoing> send(Target target, CompressionType compression, List<Outgoing> messages) throws Exception {
        Producer<byte[]> lasting = kept.get(target);
        if (lasting != null) {
            return send(lasting, messages);
        }
        try (Producer<byte[]> producer = exists(target) ? producer(target, compression) : null) {
            return producer == null ? List.of() : send(producer, messages);
        }
    }

    private static List<Outgoing> send(Producer<byte[]> producer, List<Outgoing> messages) throws Exception {
        List<CompletableFuture<MessageId>> receipts =
                messages.stream().map(each -> send(producer, each)).toList();
        List<Outgoing> confirmed = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            if (receipts.get(i).handle((id, failure) -> failure == null).get(TIMEOUT_MS, MILLISECONDS)) {
                confirmed.add(messages.get(i));
            }
        }
        return confirmed;
    }

    private static CompletableFuture<MessageId> send(Producer<byte[]> producer, Outgoing message) {
        TypedMessageBuilder<byte[]> builder =
                producer.newMessage().key(message.key).value(message.body.getBytes(UTF_8));
        return (message.afterMs > 0 ? builder.deliverAfter(message.afterMs, MILLISECONDS) : builder).sendAsync();
    }

    /** What became of {@link #sendAndAck}. */
    public record SentAndAcked(boolean confirmed, boolean acked) {}

    /**
     * Sends a message, and acks the id of its receipt in a subscription of its own that is not durable. The other
     * subscriptions must still get the message.
     */
    public SentAndAcked sendAndAck(Target target, Outgoing message) throws Exception {
        try (Producer<byte[]> producer = exists(target) ? producer(target, CompressionType.NONE) : null) {
            MessageId id = producer == null
                    ? null
                    : send(producer, message).exceptionally(failure -> null).get(TIMEOUT_MS, MILLISECONDS);
            return new SentAndAcked(id != null, id != null && ackById(target, (MessageIdAdv) id));
        }
    }

    private boolean ackById(Target target, MessageIdAdv id) throws InterruptedException {
        String partition = id.getPartitionIndex() < 0 ? "" : "-partition-" + id.getPartitionIndex();
        try (Consumer<byte[]> brief = client.newConsumer()
                .topic(topic(target) + partition)
                .subscriptionName("brief")
                .subscriptionMode(SubscriptionMode.NonDurable)
                .receiverQueueSize(0)
                .isAckReceiptEnabled(true)
                .subscribeAsync()
                .get(TIMEOUT_MS, MILLISECONDS)) {
            brief.acknowledgeAsync(id).get(TIMEOUT_MS, MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException | PulsarClientException refused) {
            return false;
        }
    }

    /** Call it before {@link #subscribe}. Only Exclusive and Failover subscriptions take cumulative acks. */
    public void setType(SubscriptionType newType, boolean acksCumulatively) {
        type = newType;
        cumulative = acksCumulatively && (type == SubscriptionType.Exclusive || type == SubscriptionType.Failover);
    }

    /** A busy subscription costs time, so only Key_Shared uses the subscriptions that other protocols use too. */
    public String subscriptionFor(String wish) {
        return switch (type) {
            case Key_Shared -> wish.isEmpty() ? "keyed" : wish;
            case Shared -> "shared";
            case Failover -> "failover";
            case Exclusive -> "only-" + clientId;
        };
    }

    private ConsumerBuilder<byte[]> consumer(String subscription) {
        return client.newConsumer()
                .subscriptionName(subscriptionFor(subscription))
                .subscriptionType(type)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .priorityLevel(Math.max(0, -priority))
                .receiverQueueSize(PREFETCH)
                .negativeAckRedeliveryDelay(NACK_DELAY_MS, MILLISECONDS);
    }

    private int waitMs() {
        return type == SubscriptionType.Key_Shared ? BUSY_WAIT_MS : 2 * TIMEOUT_MS;
    }

    @Override
    public void setPriority(int wanted) {
        priority = wanted;
    }

    @Override
    public void subscribe(Target target, String subscription) throws Exception {
        consumer = consumer(subscription)
                .topicsPattern(Pattern.compile(topic(target)))
                .subscribeAsync()
                .get(waitMs(), MILLISECONDS);
    }

    /** Returns whether the subscription was moved to its earliest message, or was deleted. */
    public boolean change(Target target, String subscription, boolean delete) throws Exception {
        if (!exists(target)) {
            return false;
        }
        CompletableFuture<Consumer<byte[]>> opened =
                consumer(subscription).topic(topic(target)).subscribeAsync();
        try (Consumer<byte[]> brief = unlessRefused(opened.orTimeout(waitMs(), MILLISECONDS))) {
            return brief != null
                    && unlessRefused((delete ? brief.unsubscribeAsync() : brief.seekAsync(0)).thenApply(done -> brief))
                            != null;
        }
    }

    /** Returns the bodies that a reader gets until it is told of the end. */
    public List<String> readAll(Target target) throws Exception {
        List<String> bodies = new ArrayList<>();
        if (!exists(target)) {
            return bodies;
        }
        try (Reader<byte[]> reader = unlessRefused(client.newReader()
                .topic(topic(target))
                .startMessageId(MessageId.earliest)
                .createAsync())) {
            while (reader != null && reader.hasMessageAvailable()) {
                Message<byte[]> message = reader.readNext(BUSY_WAIT_MS, MILLISECONDS);
                if (message == null) {
                    throw new TimeoutException("the reader does not get the message that was announced");
                }
                bodies.add(new String(message.getValue(), UTF_8));
            }
        }
        return bodies;
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws PulsarClientException {
        Consumer<byte[]> source = consumer;
        Message<byte[]> message = source == null ? null : source.receive(waitMs, MILLISECONDS);
        if (source == null || message == null) {
            return null;
        }
        return new Delivery(new String(message.getValue(), UTF_8), "", how -> {
            if (how == Settlement.REQUEUE) {
                source.negativeAcknowledge(message);
            } else if (how == Settlement.DISCARD) {
                // Pulsar cannot discard. This is its other way to give messages back.
                source.redeliverUnacknowledgedMessages();
            } else if (cumulative) {
                source.acknowledgeCumulative(message);
            } else {
                source.acknowledge(message);
            }
        });
    }

    @Override
    public void close(boolean abruptly) throws Exception {
        try {
            if (!abruptly && consumer != null) {
                consumer.closeAsync().get(TIMEOUT_MS, MILLISECONDS);
            }
        } finally {
            // It closes its sockets at once, and then waits for 2 s until its event loop is quiet.
            new Thread(this::shutDown, "pulsar-shutdown").start();
        }
    }

    private void shutDown() {
        try {
            client.shutdown();
        } catch (PulsarClientException e) {
            throw new UncheckedIOException(e);
        }
    }
}
