package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A Java client that treats Sluice as RabbitMQ's shovel does with the parameters of the page.
 *
 * <p>It checks that the queue exists, and publishes with confirms. If its connection breaks, it connects again, and
 * repeats the messages whose confirms it was waiting for.
 */
final class ImitatedShovel implements ShovelPage.Shovel {
    /** The shovel's default of {@code src-prefetch-count}. */
    private static final int MAX_UNCONFIRMED_COUNT = 1_000;

    private final JsonObject parameters;
    private final BlockingQueue<String> backlog = new LinkedBlockingQueue<>();
    private final List<String> unconfirmed = new ArrayList<>();
    private final AtomicInteger unmovedCount = new AtomicInteger();
    private final Thread thread = new Thread(() -> Eventually.gets(this::moveUntilInterrupted), "shovel");

    ImitatedShovel(ShovelPage page) {
        List<String> arguments = page.arguments("set_parameter");
        this.parameters = new JsonObject(arguments.get(arguments.size() - 1));
    }

    @Override
    public void publish(String body) {
        unmovedCount.incrementAndGet();
        backlog.add(body);
    }

    @Override
    public void start() {
        thread.start();
    }

    private boolean moveUntilInterrupted() throws Exception {
        String queue = parameters.getString("dest-queue");
        AMQP.BasicProperties properties = ShovelPage.properties(
                parameters.getJsonObject("dest-publish-properties").getString("user_id"));
        Connection connection = SameAsRabbitIT.connect(parameters.getString("dest-uri"));
        try {
            Channel channel = connection.createChannel();
            channel.queueDeclarePassive(queue);
            channel.confirmSelect();
            while (true) {
                if (unconfirmed.isEmpty()) {
                    unconfirmed.add(backlog.take());
                }
                backlog.drainTo(unconfirmed, MAX_UNCONFIRMED_COUNT - unconfirmed.size());
                for (String body : unconfirmed) {
                    channel.basicPublish("", queue, properties, body.getBytes(UTF_8));
                }
                channel.waitForConfirmsOrDie(Eventually.DEADLINE.toMillis());
                unmovedCount.addAndGet(-unconfirmed.size());
                unconfirmed.clear();
            }
        } catch (InterruptedException closed) {
            return true;
        } finally {
            connection.abort();
        }
    }

    @Override
    public void finish() {
        Eventually.holds("the last confirm", () -> unmovedCount.get() == 0);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
