package io.sluice.protocols.alerts;

import com.rabbitmq.client.ConnectionFactory;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.DeliveryHandler;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.protocols.Account;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One tenant of {@link AlertsIT}, with clients that keep running until it is closed. Its queue is {@link #QUEUE}. */
final class FaultyTeam implements AutoCloseable {
    static final String QUEUE = "g/q";

    final Account account;
    private final LocalCluster cluster;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();
    private SluiceClient client;
    private Publisher publisher;

    /** A step that may fail. */
    interface Step {
        void run() throws Exception;
    }

    FaultyTeam(LocalCluster cluster, String name) throws IOException {
        this.cluster = cluster;
        account = new Account(cluster, name);
    }

    /** Creates a second tenant, which is closed with this one. */
    FaultyTeam partner() throws IOException {
        return keep(new FaultyTeam(cluster, account.name() + "-partner"));
    }

    /** @param json may have single quotes */
    void admin(String method, String path, String json) throws IOException {
        account.admin(method, path, json.replace('\'', '"'));
    }

    void limits(String json) throws IOException {
        admin("PATCH", "", "{'limits':" + json + "}");
    }

    /** Defines a queue of the group {@code g}. */
    void queue(String name, String options) throws IOException {
        admin("PUT", "/groups/g", "{}");
        admin("PUT", "/groups/g/queues/" + name, options);
    }

    synchronized SluiceClient client() {
        client = client == null ? account.connect() : client;
        return client;
    }

    synchronized Publisher publisher() {
        publisher = publisher == null ? client().publisher("g") : publisher;
        return publisher;
    }

    /** Publishes without waiting for the outcomes. */
    void publish(String queue, int count) {
        for (int i = 0; i < count; i++) {
            publisher().publish(queue, Message.of("x".repeat(200)), (sequence, rejection) -> {});
        }
    }

    /** Defines {@link #QUEUE}, and publishes so many messages to it every five seconds. */
    void feed(String options, int count) throws IOException {
        queue("q", options);
        repeat(() -> publish("q", count));
    }

    void consume(String queue, DeliveryHandler handler) {
        client().consumer(queue, ConsumerOptions.DEFAULT.withPrefetch(100, 1 << 20), handler);
    }

    /** Runs the step every five seconds. It is expected to fail in many faults. */
    void repeat(Step step) {
        Runnable attempt = () -> new FutureTask<>(() -> {
                    step.run();
                    return true;
                })
                .run();
        var unused = timer.scheduleWithFixedDelay(attempt, 0, 5, TimeUnit.SECONDS);
    }

    <T extends AutoCloseable> T keep(T client) {
        open.push(client);
        return client;
    }

    com.rabbitmq.client.Connection rabbit(String key) throws Exception {
        ConnectionFactory factory = RabbitLogin.factory(
                "amqp://" + account.name() + ":" + key + "@" + account.node().address("amqp"));
        com.rabbitmq.client.Connection connection = factory.newConnection();
        keep(connection::abort);
        return connection;
    }

    @Override
    public void close() throws Exception {
        timer.shutdownNow();
        timer.awaitTermination(30, TimeUnit.SECONDS);
        for (AutoCloseable each : open) {
            each.close();
        }
        if (publisher != null) {
            publisher.cancelUnsent();
        }
        account.close();
    }
}
