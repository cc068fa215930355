package io.sluice.protocols.rabbit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import io.sluice.client.ConsumerOptions;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The expected values are those of RabbitMQ 4.2.5. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class RabbitLimitsIT {
    @Test
    void routesByTheLastOfManyHeadersAndDeliversThemAll(Account account) throws Exception {
        try (JavaRabbit rabbit = new JavaRabbit(account)) {
            Channel channel = rabbit.channel();
            Map<String, Object> headers = new LinkedHashMap<>();
            IntStream.range(0, 8_000).forEach(i -> headers.put("h" + i, i));
            headers.put("token", "t".repeat(2_000));
            for (String queue : List.of("rabbit", "own")) {
                JavaRabbit.declare(channel, queue, Map.of());
                channel.queueBind(queue, "amq.headers", "", Map.of("h7999", 7_999, "token", headers.get("token")));
            }
            BlockingQueue<Integer> own = new LinkedBlockingQueue<>();
            account.connect()
                    .consumer(
                            "amqp/own",
                            ConsumerOptions.DEFAULT,
                            got -> own.add(got.headers().size()));

            channel.basicPublish(
                    "amq.headers",
                    "",
                    new AMQP.BasicProperties.Builder().headers(headers).build(),
                    null);

            assertThat(channel.basicGet("rabbit", true).getProps().getHeaders()).hasSameSizeAs(headers);
            assertThat(JavaRabbit.next(own)).isEqualTo(headers.size());
        }
    }

    @Test
    void aLocalQueueHasPrioritiesUpToItsMaximum(Account account) throws Exception {
        try (JavaRabbit rabbit = new JavaRabbit(account)) {
            Channel channel = rabbit.channel();
            channel.queueDeclare("q", false, true, false, Map.of("x-max-priority", 200));
            for (int priority : List.of(9, 10, 200, 255)) {
                channel.basicPublish(
                        "",
                        "q",
                        new AMQP.BasicProperties.Builder().priority(priority).build(),
                        ("" + priority).getBytes(UTF_8));
            }

            assertThat(JavaRabbit.drain(channel, "q")).containsExactly("200", "255", "10", "9");
        }
    }

    @Test
    void aStreamTakesEveryKindOfOffset(Account account) throws Exception {
        Map<Object, String> firstByOffset =
                Map.of("last", "2", (byte) 1, "1", (short) 3, "3", -5, "0", 5L, "5", "99999999999Y", "0");
        try (JavaRabbit rabbit = new JavaRabbit(account)) {
            Channel channel = rabbit.channel();
            JavaRabbit.declare(channel, "log", Map.of("x-queue-type", "stream"));
            JavaRabbit.send(channel, "log", "0", "1", "2");
            channel.basicQos(1);
            Map<Object, String> seen = new ConcurrentHashMap<>();
            for (Object offset : firstByOffset.keySet()) {
                channel.basicConsume(
                        "log",
                        false,
                        Map.of("x-stream-offset", offset),
                        (tag, got) -> seen.put(offset, JavaRabbit.text(got)),
                        tag -> {});
            }
            JavaRabbit.send(channel, "log", "3", "4", "5");

            Eventually.gets(() -> seen.size() == firstByOffset.size());
            assertThat(seen).isEqualTo(firstByOffset);
        }
    }
}
