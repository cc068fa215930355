package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.Subscribe;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The rate of operations: who opens and closes all the time meets it, who comes back with everything after a restart
 * does not.
 */
@Timeout(180)
class OperationsIT {
    private static final String QUEUE = "orders/created";
    private static final int HANDLES = 400;

    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private final TestNode node = new TestNode(sluice);

    @Test
    void churnIsRefusedAndAClientWithHundredsOfHandlesComesBackUnnoticed() throws Exception {
        List<Throwable> errors = new CopyOnWriteArrayList<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onError(Throwable error) {
                errors.add(error);
            }
        };
        String honest = node.onboard("honest", standard(), QUEUE);
        // So slow a rate that it admits few more than its burst, however long the churn takes.
        JsonObject few = new JsonObject().put("rate", 1).put("burst", 50);
        String hostile = node.onboard("hostile", new JsonObject().put("operations.perSecond", few), QUEUE);
        try (SluiceClient client = node.connect("honest", honest, listener)) {
            List<Publisher> publishers = new ArrayList<>();
            List<Consumer> consumers = new ArrayList<>();
            for (int i = 0; i < HANDLES; i++) {
                publishers.add(client.publisher("orders", PublisherOptions.DEFAULT.withProducerName("p" + i)));
                consumers.add(client.consumer(
                        QUEUE, ConsumerOptions.DEFAULT.withPrefetch(10, 0).withAutoAck(true), delivery -> {}));
            }
            churn(hostile);
            publishAll(publishers);
            node.restart();
            publishAll(publishers);
            node.awaitEmpty("honest", QUEUE);
            assertThat(consumers).noneMatch(consumer -> consumer.ended().isDone());
            assertThat(errors).noneMatch(error -> error.toString().contains("THROTTLED"));
        }
    }

    /** What the plan {@code standard} gives. */
    private static JsonObject standard() {
        return new JsonObject()
                .put("operations.perSecond", new JsonObject().put("rate", 2_000).put("burst", 40_000));
    }

    private static void publishAll(List<Publisher> publishers) throws Exception {
        List<CompletableFuture<?>> confirmed = new ArrayList<>();
        for (Publisher publisher : publishers) {
            confirmed.add(publisher.publish("created", Message.of("m")));
        }
        CompletableFuture.allOf(confirmed.toArray(CompletableFuture[]::new)).get(90, TimeUnit.SECONDS);
    }

    private void churn(String key) throws Exception {
        try (RawClient client = new RawClient(node.local().tcp()).send(RawClient.connect("hostile", key))) {
            assertThat(client.read().get(0)).isInstanceOf(Connected.class);
            int answers = 0;
            int refused = 0;
            for (int i = 1; i <= 2_000; i += 2) {
                client.send(new OpenProducer(i, false, "orders", ""), new Subscribe(i + 1, 1, 0, QUEUE));
                for (Frame frame : client.read()) {
                    answers++;
                    if (frame instanceof Failure failure) {
                        assertThat(failure.code()).isEqualTo(ErrorCode.THROTTLED);
                        assertThat(failure.retryAfterMs()).isPositive();
                        refused++;
                    }
                }
            }
            assertThat(refused).as("of %d answers", answers).isGreaterThan(500);
        }
    }
}
