package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.ReaderBuilder;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;

/** One run of a script on one broker: its topic, its random numbers and its transcript. Confined to: one thread. */
final class Script {
    private static final int PATIENCE_SECONDS = 40;
    private static final int QUIET_MS = 700;
    private static final String END = "end";

    final PulsarClient client;
    final AdminCalls admin;
    final String topic;
    final Random random;
    final List<String> notes = new ArrayList<>();

    /** What a script does. */
    interface Steps {
        void play(Script script) throws Exception;
    }

    /** A call without a result. */
    interface Action {
        void run() throws Exception;
    }

    Script(ScriptedBroker broker, String topic, long seed) {
        this.client = broker.client();
        this.admin = broker.admin();
        this.topic = topic;
        this.random = new Random(31 * seed + topic.hashCode());
    }

    void note(String what, Object value) {
        notes.add(what + ": " + value);
    }

    /** Notes "accepted", or the class of the exception. */
    void attempt(String what, Action action) {
        try {
            action.run();
            note(what, "accepted");
        } catch (Exception e) {
            Throwable cause = e instanceof ExecutionException || e instanceof CompletionException ? e.getCause() : e;
            note(what, cause.getClass().getSimpleName());
        }
    }

    void createPartitions(String name, int count) throws Exception {
        assertThat(admin.status("PUT", AdminCalls.TOPICS + "/" + name + "/partitions", Integer.toString(count)))
                .isEqualTo(204);
    }

    /** Only a flush or a full batch ends a batch, so that both brokers get the same ones. */
    ProducerBuilder<String> producer() {
        return client.newProducer(Schema.STRING).topic(topic).batchingMaxPublishDelay(600, SECONDS);
    }

    ConsumerBuilder<String> consumer(SubscriptionType type) {
        return consumer(type, topic);
    }

    ConsumerBuilder<String> consumer(SubscriptionType type, String otherTopic) {
        return client.newConsumer(Schema.STRING)
                .topic(otherTopic)
                .subscriptionName("s")
                .subscriptionType(type)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest);
    }

    ReaderBuilder<String> reader(MessageId start) {
        return client.newReader(Schema.STRING).topic(topic).startMessageId(start);
    }

    /** Sends the numbers from 0 on, with five keys. Returns the ids of the receipts. */
    List<MessageId> fill(Producer<String> producer, int count) throws PulsarClientException {
        List<CompletableFuture<MessageId>> receipts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            receipts.add(producer.newMessage()
                    .key("k" + random.nextInt(5))
                    .value("%03d".formatted(i))
                    .sendAsync());
            if (random.nextInt(6) == 0) {
                producer.flush();
            }
        }
        producer.flush();
        return receipts.stream().map(CompletableFuture::join).toList();
    }

    static <T> Message<T> next(Consumer<T> consumer) throws PulsarClientException {
        Message<T> message = consumer.receive(PATIENCE_SECONDS, SECONDS);
        assertThat(message).as("the next message").isNotNull();
        return message;
    }

    static <T> Message<T> next(Reader<T> reader) throws PulsarClientException {
        Message<T> message = reader.readNext(PATIENCE_SECONDS, SECONDS);
        assertThat(message).as("the next message").isNotNull();
        return message;
    }

    static <T> List<Message<T>> take(Consumer<T> consumer, int count) throws PulsarClientException {
        List<Message<T>> messages = new ArrayList<>();
        while (messages.size() < count) {
            messages.add(next(consumer));
        }
        return messages;
    }

    /** Sends a marker. Returns what comes before it, and what follows it without a pause. Acks only the marker. */
    static List<Message<String>> rest(Producer<String> producer, Consumer<String> consumer)
            throws PulsarClientException {
        producer.send(END);
        List<Message<String>> messages = new ArrayList<>();
        boolean ended = false;
        for (Message<String> message = next(consumer);
                message != null;
                message = ended ? consumer.receive(QUIET_MS, MILLISECONDS) : next(consumer)) {
            if (message.getValue().equals(END)) {
                ended = true;
                consumer.acknowledge(message);
            } else {
                messages.add(message);
            }
        }
        return messages;
    }

    static List<String> readAll(Reader<String> reader) throws PulsarClientException {
        List<String> values = new ArrayList<>();
        while (reader.hasMessageAvailable()) {
            values.add(next(reader).getValue());
        }
        return values;
    }

    static List<String> values(List<Message<String>> messages) {
        return messages.stream().map(Message::getValue).toList();
    }

    static List<Integer> redeliveryCounts(List<Message<String>> messages) {
        return messages.stream()
                .map(Message::getRedeliveryCount)
                .distinct()
                .sorted()
                .toList();
    }

    /** Keeps the order within each group. */
    static Map<String, List<String>> by(Function<Message<String>, String> group, List<Message<String>> messages) {
        return messages.stream()
                .collect(Collectors.groupingBy(
                        group, TreeMap::new, Collectors.mapping(Message::getValue, Collectors.toList())));
    }

    /** Shows as much of the order as the subscription's type promises. */
    static Object ordered(SubscriptionType type, List<Message<String>> messages) {
        return switch (type) {
            case Exclusive, Failover -> values(messages);
            case Key_Shared -> by(Message::getKey, messages);
            case Shared -> values(messages).stream().sorted().toList();
        };
    }
}
