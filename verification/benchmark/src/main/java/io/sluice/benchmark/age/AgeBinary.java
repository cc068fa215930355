package io.sluice.benchmark.age;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ClientState;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Java client, on streams, topics and work queues. */
final class AgeBinary implements AgeProtocol {
    private static final List<String> FORMS = List.of("stream", "work", "topic");
    private static final int PRODUCERS_OF_A_VISIT = 5;

    @Override
    public String name() {
        return "Java";
    }

    @Override
    public String form(int number) {
        return FORMS.get(number % FORMS.size());
    }

    private static SluiceClient connect(Login login) {
        return connect(login, ClientListener.NONE);
    }

    /** Opens a connection that neither publishes nor consumes. */
    static SluiceClient idle(Login login) {
        return connect(login, new ClientListener() {
            @Override
            public void onStateChange(ClientState state) {
                if (state != ClientState.CLOSED) {
                    login.client().connected(state == ClientState.CONNECTED);
                }
            }
        });
    }

    /** Publishes one message with each of a few named producers. */
    static void publishUnderFreshNames(Login login, String prefix) throws Exception {
        try (SluiceClient client = connect(login)) {
            for (int i = 0; i < PRODUCERS_OF_A_VISIT; i++) {
                client.publisher("g", PublisherOptions.DEFAULT.withProducerName(prefix + "-" + i))
                        .publish(AgeTenant.VISITS, Message.of(new byte[100]))
                        .get(AgeVisitors.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private static SluiceClient connect(Login login, ClientListener listener) {
        return VertxSluice.connect(
                login.vertx(),
                ClientOptions.builder()
                        .seeds(login.nodes().stream().map(LocalNode::tcp).toArray(String[]::new))
                        .tenant(login.tenant())
                        .key(login.key())
                        .name("age")
                        .listener(listener)
                        .build());
    }

    @Override
    public Publishing publisher(Login login, List<AgeQueue> queues) {
        SluiceClient client = connect(login);
        Publisher publisher;
        try {
            publisher = client.publisher("g", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
        return new Publishing() {
            @Override
            public void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome) {
                publisher.publish(queue.name, Message.of(body), (sequence, rejection) -> outcome.accept(rejection));
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    @Override
    public AutoCloseable consumer(Login login, List<AgeQueue> queues) {
        SluiceClient client = connect(login);
        ConsumerOptions plain = ConsumerOptions.DEFAULT.withCallbacksOnEventLoop(true);
        try {
            for (AgeQueue queue : queues) {
                ConsumerOptions options = queue.form.equals("work")
                        ? plain
                        : plain.withSubscription(AgeTenant.SUBSCRIPTION).withDurable(true);
                client.consumer("g/" + queue.name, options, delivery -> {
                    queue.received(delivery.body(), delivery.deliveryCount() > 1);
                    delivery.ack();
                });
            }
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
        return client;
    }
}
