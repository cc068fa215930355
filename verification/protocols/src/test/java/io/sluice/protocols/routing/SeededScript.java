package io.sluice.protocols.routing;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Random steps of one AMQP client. The seed alone decides them, and each step tells what the client saw.
 *
 * <p>No step leaves anything under way, so two brokers that behave alike give the same lines.
 */
final class SeededScript {
    private static final long PATIENCE_MS = 60_000;
    private static final List<Map<String, Object>> QUEUE_ARGUMENTS = List.of(
            Map.of(), Map.of("x-max-length", 3), Map.of("x-max-priority", 9), Map.of("x-message-ttl", 3_600_000));
    private static final List<String> TYPES = List.of("direct", "fanout", "topic", "headers");

    private final Connection connection;
    private final Random seeds;
    private final Random random = new Random(0);
    private final List<Object> seen = new CopyOnWriteArrayList<>();
    private final AtomicBoolean nacked = new AtomicBoolean();
    private Channel channel;
    private int stepCount;

    private interface Step {
        void run() throws Exception;
    }

    SeededScript(Connection connection, long seed) {
        this.connection = connection;
        this.seeds = new Random(seed);
    }

    List<Object> next() throws Exception {
        if (channel == null || !channel.isOpen()) {
            channel = open();
            channel.confirmSelect();
            channel.addConfirmListener((tag, multiple) -> {}, (tag, multiple) -> nacked.set(true));
        }
        seen.clear();
        random.setSeed(seeds.nextLong());
        Step rare = any(this::delete, this::misuse, this::retry, this::overflow, this::transact, this::consume);
        Step step = ++stepCount < 20
                ? this::declare
                : any(
                        this::declare,
                        this::bind,
                        this::bind,
                        this::publish,
                        this::publish,
                        () -> drain(queue(), true),
                        rare);
        try {
            step.run();
        } catch (IOException | ShutdownSignalException e) {
            if (!((e instanceof IOException ? e.getCause() : e) instanceof ShutdownSignalException closed)
                    || !(closed.getReason() instanceof AMQP.Channel.Close close)) {
                throw e;
            }
            seen.add(close.getReplyCode());
        }
        return List.copyOf(seen);
    }

    private Channel open() throws IOException {
        Channel opened = connection.createChannel();
        opened.addReturnListener(back ->
                seen.add(List.of(back.getReplyCode(), back.getExchange(), back.getRoutingKey(), text(back.getBody()))));
        return opened;
    }

    @SafeVarargs
    private <T> T any(T... values) {
        return values[random.nextInt(values.length)];
    }

    private <T> T noted(T value) {
        seen.add(value);
        return value;
    }

    private String queue() {
        return noted(queue(random.nextInt(4)));
    }

    private static String queue(int number) {
        return List.of("q0", "q1", "q@2/é", "q3").get(number);
    }

    private String exchange() {
        return noted(any("x:0", "x:1", "x:2", "x:3", "x:2", "x:3", "amq.topic", ""));
    }

    private String key(String... words) {
        return noted(String.join(
                ".", Stream.generate(() -> any(words)).limit(random.nextInt(4)).toList()));
    }

    private Map<String, Object> headers() {
        Map<String, Object> headers = new TreeMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            headers.put(any("h", "i", "x-j"), this.<Object>any("a", 1, true));
        }
        return noted(headers);
    }

    private void declare() throws IOException {
        int number = noted(random.nextInt(4));
        int kind = noted(random.nextInt(6) == 0 ? random.nextInt(4) : number);
        if (noted(any("declare queue", "declare exchange")).endsWith("queue")) {
            seen.add(channel.queueDeclare(queue(number), true, false, false, QUEUE_ARGUMENTS.get(kind))
                    .getMessageCount());
        } else {
            channel.exchangeDeclare(
                    "x:" + number,
                    TYPES.get(kind),
                    true,
                    kind == 0,
                    noted(random.nextInt(15) == 0),
                    kind == 2 ? Map.of("alternate-exchange", "x:1") : Map.of());
        }
    }

    private void bind() throws IOException {
        String source = exchange();
        String key = key("a", "b", "*", "#");
        Map<String, Object> arguments = source.equals("x:3") ? headers() : Map.of();
        if (!arguments.isEmpty()) {
            arguments.put("x-match", any("all", "any", "all-with-x", "any-with-x"));
        }
        switch (noted(any("bind", "bind", "bind", "unbind", "unbind", "link", "unlink"))) {
            case "bind" -> channel.queueBind(queue(), source, key, arguments);
            case "unbind" -> channel.queueUnbind(queue(), source, key, arguments);
            case "link" -> channel.exchangeBind(exchange(), source, key, arguments);
            default -> channel.exchangeUnbind(exchange(), source, key, arguments);
        }
    }

    private void publish() throws Exception {
        seen.add("publish");
        String exchange = exchange();
        for (int left = random.nextInt(3); left >= 0; left--) {
            Supplier<String> keys = () -> exchange.isEmpty() ? queue() : key("a", "b", "a", "");
            Map<String, Object> headers = headers();
            if (random.nextInt(4) == 0) {
                headers.put(any("CC", "BCC"), List.of(keys.get()));
            }
            AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                    .headers(headers)
                    .priority(any(null, 0, 3, 9))
                    .deliveryMode(any(null, 1, 2))
                    .correlationId(any(null, "", "é"))
                    .expiration(any(null, "600000"))
                    .build();
            channel.basicPublish(exchange, keys.get(), random.nextBoolean(), properties, body());
            noteConfirms();
        }
    }

    /** The result of {@code waitForConfirms} can tell of a nack one call late. A listener hears it in time. */
    private void noteConfirms() throws Exception {
        channel.waitForConfirms(PATIENCE_MS);
        seen.add(!nacked.getAndSet(false));
    }

    private byte[] body() {
        return (stepCount + ":" + random.nextInt(1000))
                .repeat(random.nextInt(40) == 0 ? 30_000 : 1)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] body) {
        return body.length > 20 ? "hash " + Arrays.hashCode(body) : new String(body, StandardCharsets.UTF_8);
    }

    private void drain(String queue, boolean requeues) throws IOException {
        for (GetResponse got = channel.basicGet(queue, false); got != null; got = channel.basicGet(queue, false)) {
            long tag = note(got);
            switch (noted(any("ack", "ack", "reject", requeues ? "requeue" : "ack"))) {
                case "ack" -> channel.basicAck(tag, false);
                case "reject" -> channel.basicReject(tag, false);
                default -> channel.basicNack(tag, false, true);
            }
        }
    }

    /** Returns the delivery tag. */
    private long note(GetResponse got) {
        AMQP.BasicProperties properties = got.getProps();
        seen.add(got.getEnvelope() + " " + text(got.getBody()) + " " + got.getMessageCount() + " "
                + plain(properties.getHeaders()) + " "
                + properties.builder().headers(null).build().toString().replaceAll("[a-z-]+=null,? ?", ""));
        return got.getEnvelope().getDeliveryTag();
    }

    /** With types, but without the order of tables and without times. */
    static Object plain(Object value) {
        if (value instanceof Map<?, ?> table) {
            Map<Object, Object> sorted = new TreeMap<>();
            table.forEach((name, each) -> sorted.put(name, plain(each)));
            return sorted;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(SeededScript::plain).toList();
        }
        return value instanceof Number
                ? value.getClass().getSimpleName() + value
                : value instanceof Date ? "a time" : value;
    }

    private void delete() throws IOException {
        switch (noted(any("delete queue", "purge", "delete exchange"))) {
            case "delete queue" ->
                seen.add(channel.queueDelete(queue(), false, noted(random.nextBoolean()))
                        .getMessageCount());
            case "purge" -> seen.add(channel.queuePurge(queue()).getMessageCount());
            default -> channel.exchangeDelete(exchange(), noted(random.nextBoolean()));
        }
    }

    private void misuse() throws IOException {
        seen.add("misuse");
        switch (noted(random.nextInt(8))) {
            case 0 -> channel.exchangeDeclare("amq.mine", "direct");
            case 1 -> channel.queueDeclare("amq.mine", true, false, false, null);
            case 2 -> channel.basicAck(1_000_000, false);
            case 3 -> channel.txSelect();
            case 4 ->
                channel.queueDeclare(
                        "",
                        false,
                        true,
                        false,
                        Map.of(
                                noted(any("x-message-ttl", "x-expires", "x-max-length", "x-dead-letter-routing-key")),
                                this.<Object>any(-1, "one")));
            case 5 ->
                channel.basicPublish(
                        "",
                        "q0",
                        new AMQP.BasicProperties.Builder().expiration("soon").build(),
                        body());
            case 6 -> channel.queueBind(own("bound", Map.of()), "amq.match", "", Map.of("x-match", "most"));
            default -> channel.exchangeDeclarePassive(exchange());
        }
        channel.exchangeDeclarePassive("amq.direct");
    }

    private String own(String name, Map<String, Object> arguments) throws IOException {
        return channel.queueDeclare(noted(name + stepCount), false, true, false, arguments)
                .getQueue();
    }

    private GetResponse await(String queue) {
        return Eventually.gets(() -> channel.basicGet(queue, false));
    }

    private void retry() throws Exception {
        String wait = own(
                "wait",
                Map.of(
                        "x-message-ttl",
                        1,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "work" + stepCount));
        String work = own("work", Map.of("x-dead-letter-exchange", "amq.direct"));
        channel.queueBind(wait, "amq.direct", work);
        channel.basicPublish(
                "",
                work,
                new AMQP.BasicProperties.Builder()
                        .expiration(any(null, "600000"))
                        .headers(headers())
                        .build(),
                body());
        for (int left = random.nextInt(3); left >= 0; left--) {
            channel.basicReject(note(await(work)), false);
        }
        channel.basicAck(note(await(work)), false);
        noteConfirms();
    }

    private void overflow() throws Exception {
        String policy = any("drop-head", "reject-publish");
        String dead = own("dead", Map.of());
        String full = own(
                policy,
                Map.of(
                        "x-max-length",
                        2,
                        "x-overflow",
                        policy,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        dead));
        for (int i = 0; i < 3; i++) {
            channel.basicPublish("", full, null, body());
            noteConfirms();
        }
        if (policy.equals("drop-head")) {
            channel.basicAck(note(await(dead)), false);
        }
        drain(full, false);
    }

    private void transact() throws Exception {
        String queue = own("transact", Map.of());
        try (Channel other = open()) {
            other.txSelect();
            for (int i = 0; i < 4; i++) {
                other.basicPublish("", queue, null, body());
                other.basicPublish("", any(queue, "nowhere"), random.nextBoolean(), null, body());
                seen.add((random.nextBoolean() ? other.txCommit() : other.txRollback()).protocolMethodName());
            }
        }
        drain(queue, true);
    }

    private void consume() throws Exception {
        String queue = own("consume", Map.of());
        for (int i = 0; i < 5; i++) {
            channel.basicPublish("", queue, null, body());
        }
        noteConfirms();
        int prefetch = noted(1 + random.nextInt(4));
        BlockingQueue<GetResponse> pushed = new LinkedBlockingQueue<>();
        channel.basicQos(prefetch);
        String consumer = channel.basicConsume(
                queue,
                (tag, got) -> pushed.add(new GetResponse(got.getEnvelope(), got.getProperties(), got.getBody(), 0)),
                tag -> {});
        long lastTag = 0;
        for (int i = 0; i < prefetch; i++) {
            lastTag = note(pushed.poll(PATIENCE_MS, TimeUnit.MILLISECONDS));
        }
        channel.basicCancel(consumer);
        channel.basicNack(lastTag, true, noted(random.nextBoolean()));
        drain(queue, true);
    }
}
