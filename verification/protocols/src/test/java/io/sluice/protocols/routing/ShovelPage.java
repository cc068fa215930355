package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;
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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves a live backlog to Sluice as {@code move-from-rabbitmq.md} says, and checks what arrives. */
final class ShovelPage {
    private static final Path PAGE = Path.of("../../docs/operations/move-from-rabbitmq.md");
    private static final Pattern COMMAND = Pattern.compile("rabbitmqctl (\\w+)([^'\\n]*)(?:'([^']*)')?");
    private static final int BACKLOG_COUNT = 1_500;
    private static final int ALL_COUNT = 2_500;

    private final Account account;
    private final Vhost to;
    private final String commands;
    private int publishedCount;

    /** The old queue with its shovel. */
    interface Shovel extends AutoCloseable {
        /** Puts a message into the old queue. */
        void publish(String body) throws IOException;

        void start() throws Exception;

        /** Waits until the old queue is empty, and removes the shovel. */
        void finish() throws Exception;

        @Override
        void close() throws IOException;
    }

    interface ShovelFactory {
        Shovel create(ShovelPage page) throws Exception;
    }

    ShovelPage(Account account) throws IOException {
        this.account = account;
        this.to = Vhost.of(account, "amqp");
        assertThat(Files.readString(PAGE)).contains("shovel -p 'publish:amqp/*'", "@sluice.example:5672/");
        this.commands = commands()
                .replace("acme", account.name())
                .replace("sluice.example:5672", Account.HOST + ":" + to.amqpPort())
                .replace("KEY", account.newKey("shovel", "publish:amqp/*"));
    }

    /** The page's calls of {@code rabbitmqctl}, as they are written. */
    static String commands() throws IOException {
        return COMMAND.matcher(Files.readString(PAGE))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"));
    }

    /** The arguments of one of these calls, with this tenant's address and API key. */
    List<String> arguments(String command) {
        MatchResult call = COMMAND.matcher(commands)
                .results()
                .filter(each -> each.group(1).equals(command))
                .findFirst()
                .orElseThrow(() -> new AssertionError(PAGE + " lacks rabbitmqctl " + command));
        return Stream.concat(Stream.of((command + call.group(2)).split(" ")), Stream.ofNullable(call.group(3)))
                .toList();
    }

    /** Returns the forms in which a consumer on Sluice gets the messages. */
    List<String> follow(ShovelFactory shovels) throws Exception {
        try (Connection ours = to.connect();
                Shovel shovel = shovels.create(this)) {
            BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
            publishUpTo(BACKLOG_COUNT, shovel);
            withQueue(ours).basicConsume("orders", true, (tag, delivery) -> arrived.add(delivery), tag -> {});

            shovel.start();
            Eventually.holds("the first message", () -> !arrived.isEmpty());
            publishUpTo((BACKLOG_COUNT + ALL_COUNT) / 2, shovel);
            closeShovelConnection();
            publishUpTo(ALL_COUNT, shovel);

            Eventually.holds("the last message", () -> bodies(arrived).contains("m" + (ALL_COUNT - 1)));
            shovel.finish();
            assertThat(bodies(arrived))
                    .isEqualTo(
                            IntStream.range(0, ALL_COUNT).mapToObj(i -> "m" + i).toList());
            assertThat(arrived).hasSizeLessThanOrEqualTo(ALL_COUNT + 1_000);
            assertThat(arrived.element().getProperties())
                    .hasToString(properties(account.name()).toString());
            assertThat(arrived.element().getEnvelope().getRoutingKey()).isEqualTo("orders");
            return arrived.stream().map(this::describe).distinct().sorted().toList();
        }
    }

    private String describe(Delivery delivery) {
        Envelope envelope = delivery.getEnvelope();
        return "exchange '%s', routing key %s, %s"
                .formatted(envelope.getExchange(), envelope.getRoutingKey(), delivery.getProperties())
                .replace("user-id=" + account.name(), "user-id=TENANT");
    }

    static Channel withQueue(Connection connection) throws IOException {
        Channel channel = connection.createChannel();
        channel.queueDeclare("orders", true, false, false, Map.of("x-dead-letter-exchange", "amq.fanout"));
        channel.queueBind("orders", "amq.topic", "order.*");
        return channel;
    }

    static AMQP.BasicProperties properties(String user) {
        return new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .userId(user)
                .contentType("text/plain")
                .priority(3)
                .expiration("3600000")
                .headers(Map.of("items", List.of(1, "two")))
                .build();
    }

    private void publishUpTo(int count, Shovel shovel) throws IOException {
        while (publishedCount < count) {
            shovel.publish("m" + publishedCount++);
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
}
