package io.sluice.rocketmqtests;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Filters one queue with SQL. Properties are strings, and some are missing, so conversions and unknowns matter. */
final class SqlScript implements BrokerScript {
    private static final int MESSAGE_COUNT = 40;
    private static final int EXPRESSION_COUNT = 40;
    private static final List<String> REGIONS = List.of("eu", "us", "eu-west", "it's");
    private static final List<String> CONDITIONS = List.of(
            "amount > 4",
            "amount <= 3",
            "amount = 5",
            "amount <> 5",
            "amount = '5'",
            "5 < amount",
            "amount > -1",
            "amount BETWEEN 2 AND 6",
            "amount NOT BETWEEN 2 AND 6",
            "price > 2.5",
            "price < 3.0",
            "amount >= 2.5",
            "region = 'eu'",
            "region <> 'eu'",
            "region = 'it''s'",
            "region IN ('eu', 'us')",
            "region NOT IN ('eu', 'us')",
            "region IS NULL",
            "region is not null",
            "region CONTAINS 'u'",
            "region NOT CONTAINS 'west'",
            "region STARTSWITH 'eu'",
            "region ENDSWITH 's'",
            "urgent = TRUE",
            "urgent = FALSE",
            "TAGS = 'red'",
            "TAGS IS NOT NULL AND TAGS IN ('Aa', 'green')",
            "KEYS IS NULL",
            "missing > 1",
            "TRUE");

    private final ScriptClients clients;
    private final Random random;

    SqlScript(ScriptClients clients, Random random) {
        this.clients = clients;
        this.random = random;
    }

    @Override
    public void play() throws Exception {
        MessageQueue queue = clients.queues(clients.topic).get(0);
        clients.producer.send(
                IntStream.range(0, MESSAGE_COUNT).mapToObj(this::message).toList(), queue);
        clients.awaitDepth(clients.topic, MESSAGE_COUNT);
        for (String sql : Stream.concat(
                        CONDITIONS.stream(),
                        Stream.generate(() -> expression(2)).limit(EXPRESSION_COUNT))
                .toList()) {
            clients.attempt(
                    sql,
                    () -> clients.drain(queue, MessageSelector.bySql(sql), 0).stream()
                            .map(MessageExt::getQueueOffset)
                            .toList());
        }
    }

    private Message message(int number) {
        Message message = clients.draw(random, "m" + number);
        perhapsSet(message, "amount", "" + (random.nextInt(12) - 2));
        perhapsSet(message, "price", random.nextInt(6) + "." + random.nextInt(10));
        perhapsSet(message, "region", REGIONS.get(random.nextInt(REGIONS.size())));
        perhapsSet(message, "urgent", "" + random.nextBoolean());
        return message;
    }

    private void perhapsSet(Message message, String name, String value) {
        if (random.nextInt(5) > 0) {
            message.putUserProperty(name, value);
        }
    }

    private String expression(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(depth == 2 ? 1 : 0, 4)) {
            case 0 -> CONDITIONS.get(random.nextInt(CONDITIONS.size()));
            case 1 -> "NOT (" + expression(depth - 1) + ")";
            case 2 -> "(" + expression(depth - 1) + ") AND (" + expression(depth - 1) + ")";
            default -> expression(depth - 1) + " OR " + expression(depth - 1);
        };
    }
}
