package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import io.sluice.testsupport.Eventually;
import java.io.IOException;

/** A queue on RabbitMQ, whose shovel is set up and removed with the commands of the page. */
final class RealShovel implements ShovelPage.Shovel {
    private final HomeRabbit rabbit;
    private final ShovelPage page;
    private final Vhost from;
    private final Channel publisher;

    RealShovel(HomeRabbit rabbit, ShovelPage page) throws Exception {
        this.rabbit = rabbit;
        this.page = page;
        this.from = rabbit.newVhost();
        this.publisher = ShovelPage.withQueue(from.connect());
    }

    @Override
    public void publish(String body) throws IOException {
        publisher.basicPublish("amq.topic", "order.new", ShovelPage.properties(from.user()), body.getBytes(UTF_8));
    }

    @Override
    public void start() throws Exception {
        run("set_parameter");
    }

    @Override
    public void finish() throws Exception {
        Eventually.gets(() -> run("list_queues").contains("orders\t0"));
        run("clear_parameter");
    }

    private String run(String command) throws Exception {
        return rabbit.control(page.arguments(command).stream()
                .map(argument -> argument.replace("shop", from.name()))
                .toArray(String[]::new));
    }

    @Override
    public void close() throws IOException {
        publisher.getConnection().close();
    }
}
