package io.sluice.systemtests;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ClientState;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Follows the lines of {@link DrivenClients} with the Java client, as {@code driven.js} does with that of Node.js. */
final class DrivenJavaClients implements AutoCloseable {
    /** More than a client ever dials in a test. */
    private static final int SEED_COUNT = 100;

    private final Map<String, Driven> all = new ConcurrentHashMap<>();
    private final String tenant;
    private final String key;
    private final Consumer<String> output;

    DrivenJavaClients(String tenant, String key, Consumer<String> output) {
        this.tenant = tenant;
        this.key = key;
        this.output = output;
    }

    /** Does not block. */
    void tell(String line) {
        List<String> words = List.of(line.split(" "));
        Driven driven = all.computeIfAbsent(words.get(0), Driven::new);
        driven.thread.execute(() -> {
            try {
                driven.run(words.get(1), words.subList(2, words.size()));
            } catch (RuntimeException e) {
                driven.say("failed " + words.get(1) + " " + e);
            }
        });
    }

    /** Each client must have been told to close. */
    @Override
    public void close() {
        all.values().forEach(driven -> driven.thread.shutdown());
        Eventually.holds(
                () -> all.values().stream().allMatch(driven -> driven.thread.isTerminated()),
                () -> "a Java client does not close");
    }

    private final class Driven implements ClientListener {
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final BlockingQueue<String> decisions = new LinkedBlockingQueue<>();
        private final String id;
        private @Nullable SluiceClient client;
        private @Nullable Publisher publisher;

        Driven(String id) {
            this.id = id;
        }

        void run(String command, List<String> words) {
            switch (command) {
                case "publisher" -> {
                    connect(words.get(0));
                    say("ready");
                }
                case "worker" -> work(words);
                case "publish" -> publish(words.get(0).split("/"), words.get(1), words.get(2));
                case "decide" -> decisions.add(words.get(0));
                case "close" -> {
                    decisions.add("forget");
                    if (client != null) {
                        client.close();
                    }
                }
                default -> throw new IllegalArgumentException(command);
            }
        }

        /** The client dials its seeds before the nodes that a server names. So many seeds keep it at the relay. */
        private SluiceClient connect(String port) {
            String[] seeds = IntStream.range(0, SEED_COUNT)
                    .mapToObj(index -> (index % 2 == 0 ? "127.0.0.1:" : "localhost:") + port)
                    .toArray(String[]::new);
            client = SluiceClient.connect(ClientOptions.builder()
                    .seeds(seeds)
                    .followLeader(false)
                    .tenant(tenant)
                    .key(key)
                    .listener(this)
                    .connectTimeoutMs(TestCluster.CONNECT_TIMEOUT_MS)
                    .build());
            return client;
        }

        private void work(List<String> words) {
            ConsumerOptions options = ConsumerOptions.DEFAULT.withPrefetch(Integer.parseInt(words.get(2)), 0);
            if (words.size() > 3) {
                options = options.withSubscription(words.get(3)).withDurable(Boolean.parseBoolean(words.get(4)));
            }
            connect(words.get(0)).consumer(words.get(1), options, this::handle);
            say("ready");
        }

        private void handle(Delivery delivery) throws InterruptedException {
            say("got " + new String(delivery.body(), StandardCharsets.UTF_8) + " " + delivery.deliveryCount());
            switch (decisions.take()) {
                case "ack" -> delivery.ack();
                case "nack" -> delivery.nack();
                case "release" -> delivery.release();
                case "discard" -> delivery.nack(false, 0);
                default -> {}
            }
        }

        private void publish(String[] queue, String messageKey, String body) {
            if (publisher == null) {
                publisher = Objects.requireNonNull(client).publisher(queue[0]);
            }
            publisher.publish(queue[1], Message.of(body).withKey(messageKey), (sequence, rejection) -> {
                if (rejection != null) {
                    say("failed publish " + rejection);
                }
            });
        }

        @Override
        public void onStateChange(ClientState state) {
            if (state == ClientState.CONNECTED) {
                say("connected");
            }
        }

        @Override
        public void onError(Throwable error) {
            say("noted " + error);
        }

        void say(String text) {
            output.accept(id + " " + text);
        }
    }
}
