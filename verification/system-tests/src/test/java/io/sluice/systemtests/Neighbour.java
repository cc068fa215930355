package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A tenant that goes about its business while others misbehave: steady messages, each looked after. */
final class Neighbour implements AutoCloseable {
    private static final int PAUSE_MS = 50;

    /** While a test waits for progress. */
    private static final int SHORT_PAUSE_MS = 5;

    private final History history = new History();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final TestNode node;
    private final SluiceClient client;
    private final Publisher publisher;
    private final Consumer consumer;
    private final Thread publishing = new Thread(this::publish, "neighbour");
    private volatile boolean stopped;
    private volatile int goalCount;

    /** Onboards the tenant and waits until it is served. */
    Neighbour(TestNode node, String tenant) throws IOException {
        ClientListener listener = new ClientListener() {
            @Override
            public void onError(Throwable error) {
                errors.add(error);
            }
        };
        this.node = node;
        this.client = node.connect(tenant, node.onboard(tenant, new JsonObject(), "orders/created"), listener);
        this.publisher = client.publisher("orders");
        this.consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, this::delivered);
        publishing.start();
        awaitProgress();
    }

    private void publish() {
        while (!stopped) {
            int number = history.publish();
            Message message = Message.of(ByteBuffer.allocate(200).putInt(number).array());
            publisher.publish("created", message, (sequence, rejection) -> {
                if (rejection == null) {
                    history.confirmed(number);
                } else {
                    history.rejected(number);
                }
            });
            Sleep.ms(number < goalCount ? SHORT_PAUSE_MS : PAUSE_MS, "the pace of the load");
        }
    }

    private void delivered(Delivery delivery) {
        int number = delivery.bodyView().getInt();
        history.delivered(number, "", delivery.deliveryCount());
        history.acked(number);
        delivery.ack();
    }

    /** Waits until messages published from now on have come through. */
    void awaitProgress() {
        int goal = history.publishedCount() + 20;
        goalCount = goal;
        Eventually.holds(() -> history.deliveredCount() > goal, () -> "the neighbour stands still: " + history);
    }

    /**
     * Stops. Every message must have come through, no connection have been closed, and the node have logged no error.
     */
    void assertNoticedNothing() throws Exception {
        stopped = true;
        publishing.join();
        Eventually.holds(
                () -> history.confirmedCount() == history.publishedCount() && history.isSettled(),
                () -> "the neighbour is not served: " + history);
        assertThat(history.faults()).as("%s", history).isEqualTo(History.Faults.NONE);
        assertThat(errors).isEmpty();
        assertThat(Files.readString(node.local().logFile()))
                .doesNotContain("OutOfMemory")
                .doesNotContain(" ERROR ");
    }

    @Override
    public void close() {
        stopped = true;
        consumer.close();
        client.close();
    }
}
