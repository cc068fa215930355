package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import io.sluice.protocols.Account;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves a live backlog with the commands in {@code move-from-rabbitmq.md}. */
final class ShovelPage {
    private static final Path PAGE = Path.of("../../docs/operations/move-from-rabbitmq.md");
    private static final int BACKLOG_COUNT = 1_500;
    private static final int ALL_COUNT = 2_500;

    private final HomeRabbit rabbit;
    private final Account account;
    private final Vhost from;
    private final Vhost to;
    private final String page;
    private int publishedCount;

    ShovelPage(HomeRabbit rabbit, Account account) throws Exception {
        this.rabbit = rabbit;
        this.account = account;
        this.from = rabbit.newVhost();
        this.to = Vhost.of(account, "amqp");
        String text = Files.readString(PAGE);
        assertThat(text).contains("shovel -p 'publish:amqp/*'", "@sluice.example:5672/");
        this.page = text.replace("shop", from.name())
                .replace("acme", account.name())
                .replace("sluice.example:5672", Account.HOST + ":" + to.amqpPort())
                .replace("KEY", account.newKey("shovel", "publish:amqp/*"));
    }

    void follow() throws Exception {
        try (Connection theirs = from.connect();
                Connection ours = to.connect()) {
            Channel publisher = withQueue(theirs);
            BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
            publishUpTo(BACKLOG_COUNT, publisher);
            withQueue(ours).basicConsume("orders", true, (tag, delivery) -> arrived.add(delivery), tag -> {});

            run("set_parameter");
            Eventually.gets(() -> !arrived.isEmpty());
            publishUpTo((BACKLOG_COUNT + ALL_COUNT) / 2, publisher);
            closeShovelConnection();
            publishUpTo(ALL_COUNT, publisher);

            Eventually.gets(() -> bodies(arrived).contains("m" + (ALL_COUNT - 1)));
            Eventually.gets(() -> run("list_queues").contains("orders\t0"));
            run("clear_parameter");
            assertThat(bodies(arrived))
                    .isEqualTo(
                            IntStream.range(0, ALL_COUNT).mapToObj(i -> "m" + i).toList());
            assertThat(arrived).hasSizeLessThanOrEqualTo(ALL_COUNT + 1_000);
            assertThat(arrived.element().getProperties())
                    .hasToString(properties(account.name()).toString());
            assertThat(arrived.element().getEnvelope().getRoutingKey()).isEqualTo("orders");
        }
    }

    private static Channel withQueue(Connection connection) throws IOException {
        Channel channel = connection.createChannel();
        channel.queueDeclare("orders", true, false, false, Map.of("x-dead-letter-exchange", "amq.fanout"));
        channel.queueBind("orders", "amq.topic", "order.*");
        return channel;
    }

    private static AMQP.BasicProperties properties(String user) {
        return new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .userId(user)
                .contentType("text/plain")
                .priority(3)
                .expiration("3600000")
                .headers(Map.of("items", List.of(1, "two")))
                .build();
    }

    private void publishUpTo(int count, Channel channel) throws IOException {
        while (publishedCount < count) {
            channel.basicPublish(
                    "amq.topic", "order.new", properties(from.user()), ("m" + publishedCount++).getBytes(UTF_8));
        }
    }

    /** Without duplicates. */
    private static List<String> bodies(BlockingQueue<Delivery> arrived) {
        return List.copyOf(arrived).stream()
                .map(delivery -> new String(delivery.getBody(), UTF_8))
                .distinct()
                .toList();
    }

    private void closeShovelConnection() {
        Eventually.gets(() -> {
            JsonObject shovel = account.admin("GET", "/connections?find=shovel", "")
                    .getJsonArray("connections")
                    .getJsonObject(0);
            return account.admin("DELETE", "/connections/" + shovel.getValue("id"), "");
        });
    }

    private String run(String command) throws Exception {
        Matcher line = Pattern.compile("rabbitmqctl (" + command + "[^'\\n]*)(?:'([^']*)')?")
                .matcher(page);
        assertThat(line.find()).as(command + " on the page").isTrue();
        return rabbit.control(Stream.concat(Stream.of(line.group(1).split(" ")), Stream.ofNullable(line.group(2)))
                .toArray(String[]::new));
    }
}
