package io.sluice.protocols.rabbit;

import static io.sluice.protocols.rabbit.JavaRabbit.WAIT_MS;
import static io.sluice.protocols.rabbit.JavaRabbit.consume;
import static io.sluice.protocols.rabbit.JavaRabbit.declare;
import static io.sluice.protocols.rabbit.JavaRabbit.drain;
import static io.sluice.protocols.rabbit.JavaRabbit.next;
import static io.sluice.protocols.rabbit.JavaRabbit.send;
import static io.sluice.protocols.rabbit.JavaRabbit.tag;
import static io.sluice.protocols.rabbit.JavaRabbit.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Return;
import io.sluice.protocol.Message;
import io.sluice.protocols.Account;
import io.sluice.protocols.NodeTls;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** RabbitMQ's Java client on one node. */
@ExtendWith(SharedNodes.class)
final class RabbitJavaClientIT {
    private final Account account;
    private final JavaRabbit rabbit;
    private final Channel channel;

    RabbitJavaClientIT(Account account) throws Exception {
        this.account = account;
        this.rabbit = new JavaRabbit(account);
        this.channel = rabbit.channel();
        declare(channel, "q", Map.of());
    }

    @AfterEach
    void disconnect() {
        rabbit.close();
    }

    @Test
    void confirmsAndDeliversInOrderAndKeepsAcksJustBeforeAClose() throws Exception {
        BlockingQueue<Delivery> deliveries = consume(channel, "q", false);
        channel.confirmSelect();
        for (int i = 0; i < 2_000; i++) {
            send(channel, "q", "m" + i);
        }
        channel.waitForConfirmsOrDie(WAIT_MS);
        for (int i = 0; i < 2_000; i++) {
            assertThat(text(next(deliveries))).isEqualTo("m" + i);
        }
        channel.basicAck(2_000, false);
        channel.basicAck(1_998, true);
        channel.close();
        assertThat(drain(rabbit.channel(), "q")).containsExactly("m1998");
    }

    @Test
    void aCancelKeepsUnackedMessagesAndADeletedQueueCancels() throws Exception {
        send(channel, "q", "a", "b", "c");
        channel.basicQos(2);
        BlockingQueue<Delivery> deliveries = consume(channel, "q", false);
        long a = tag(next(deliveries));
        long b = tag(next(deliveries));
        channel.basicCancel("q");
        assertThat(channel.consumerCount("q")).isZero();
        assertThat(channel.messageCount("q")).isEqualTo(1);
        channel.basicAck(a, false);
        channel.basicReject(b, true);
        assertThat(drain(channel, "q")).containsExactly("b", "c");

        BlockingQueue<String> cancelled = new LinkedBlockingQueue<>();
        String tag =
                channel.basicConsume("q", (consumer, delivery) -> {}, (String consumer) -> cancelled.add(consumer));
        channel.queueDelete("q");
        assertThat(next(cancelled)).isEqualTo(tag);
    }

    @Test
    void eachGetTellsHowManyMessagesAreLeftAndACloseReturnsThem() throws Exception {
        send(channel, "q", "a", "b", "c", "d");
        for (int left = 3; left >= 0; left--) {
            assertThat(channel.basicGet("q", left == 2).getMessageCount()).isEqualTo(left);
        }
        channel.close();
        assertThat(drain(rabbit.channel(), "q")).containsExactly("a", "c", "d");
    }

    @Test
    void aGlobalPrefetchHoldsForAllConsumersTogether() throws Exception {
        declare(channel, "r", Map.of());
        send(channel, "q", "a");
        send(channel, "r", "b");
        channel.basicQos(1, true);
        long first = tag(next(consume(channel, "q", false)));
        BlockingQueue<Delivery> second = consume(channel, "r", false);
        send(channel, "q", "c");
        assertThat(channel.basicGet("q", true).getEnvelope().getDeliveryTag()).isEqualTo(2);
        channel.basicAck(first, false);
        assertThat(tag(next(second))).isEqualTo(3);
    }

    @Test
    void aMessageOfManyFramesReachesSeveralQueuesByTheLongestKey() throws Exception {
        String longest = "k@".repeat(127) + "/";
        byte[] body = new byte[1_000_000];
        new Random(1).nextBytes(body);
        declare(channel, longest, Map.of());
        channel.exchangeDeclare(longest, "direct");
        channel.queueBind("q", longest, longest);
        channel.queueBind(longest, longest, longest);
        rabbit.factory.setRequestedFrameMax(4096);
        Channel narrow = rabbit.channel();
        narrow.basicPublish(longest, longest, null, body);
        assertThat(narrow.basicGet("q", true).getBody()).isEqualTo(body);
        Delivery delivery = next(consume(channel, longest, true));
        assertThat(delivery.getBody()).isEqualTo(body);
        assertThat(delivery.getEnvelope().getRoutingKey()).isEqualTo(longest);
        assertThat(delivery.getEnvelope().getExchange()).isEqualTo(longest);
    }

    @Test
    void headersSurviveRepeatedDeadLettering() throws Exception {
        declare(channel, "loop", Map.of("x-dead-letter-exchange", ""));
        channel.basicPublish(
                "",
                "loop",
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("n", List.of(7, 1.5)))
                        .build(),
                new byte[0]);
        BlockingQueue<Delivery> deliveries = consume(channel, "loop", false);
        for (int i = 0; i < 3; i++) {
            channel.basicReject(tag(next(deliveries)), false);
        }
        Map<String, Object> headers = next(deliveries).getProperties().getHeaders();
        assertThat(headers).containsEntry("n", List.of(7, 1.5));
        assertThat(headers.get("x-death")).asString().contains("count=3", "reason=rejected", "queue=loop");
    }

    @Test
    void bothNackAndRejectCountTowardsTheDeliveryLimit() throws Exception {
        declare(
                channel,
                "work",
                Map.of(
                        "x-queue-type",
                        "quorum",
                        "x-delivery-limit",
                        1,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "q"));
        send(channel, "work", "poison");
        BlockingQueue<Delivery> deliveries = consume(channel, "work", false);
        channel.basicNack(tag(next(deliveries)), false, true);
        Delivery again = next(deliveries);
        assertThat(again.getEnvelope().isRedeliver()).isTrue();
        assertThat(again.getProperties().getHeaders()).containsEntry("x-delivery-count", 1L);
        channel.basicReject(tag(again), true);
        assertThat(next(consume(channel, "q", true))
                        .getProperties()
                        .getHeaders()
                        .get("x-first-death-reason"))
                .hasToString("delivery_limit");
    }

    @Test
    void aFullQueueKeepsATransactionFromNoOtherQueue() throws Exception {
        declare(channel, "debug", Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        declare(channel, "orders", Map.of());
        channel.queueBind("debug", "amq.fanout", "");
        channel.queueBind("orders", "amq.fanout", "");
        send(channel, "q", "in");
        assertThat(rabbit.refusal(other -> {
                    other.txSelect();
                    other.basicAck(tag(next(consume(other, "q", false))), false);
                    other.basicPublish("amq.fanout", "", null, new byte[1]);
                    other.txCommit();
                }))
                .isEqualTo(406);

        assertThat(channel.messageCount("orders")).isOne();
        assertThat(channel.queueDelete("q", false, true).getMessageCount()).isZero();
    }

    @Test
    void aTransactionAcksAndPublishesTogetherOrNotAtAll() throws Exception {
        declare(channel, "out", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        send(channel, "q", "in");
        assertThat(rabbit.refusal(other -> {
                    other.txSelect();
                    other.basicAck(tag(next(consume(other, "q", false))), false);
                    send(other, "out", "fits", "does not");
                    other.txCommit();
                }))
                .isEqualTo(406);

        BlockingQueue<Return> returned = new LinkedBlockingQueue<>();
        channel.addReturnListener(message -> returned.add(message));
        channel.txSelect();
        long tag = tag(next(consume(channel, "q", false)));
        channel.basicAck(tag, false);
        send(channel, "out", "rolled back");
        channel.txRollback();
        channel.basicAck(tag, false);
        send(channel, "out", "result");
        channel.basicPublish("", "nowhere", true, null, new byte[1]);
        channel.txCommit();
        assertThat(next(returned).getRoutingKey()).isEqualTo("nowhere");
        channel.close();
        assertThat(drain(rabbit.channel(), "out")).containsExactly("result");
        assertThat(drain(rabbit.channel(), "q")).isEmpty();
    }

    @Test
    void shortLivedQueuesEndWithTheirConsumerOrConnection() throws Exception {
        Channel owner = rabbit.channel();
        String exclusive = owner.queueDeclare().getQueue();
        owner.queueDeclare("auto", false, false, true, null);
        assertThat(rabbit.refusal(other -> other.queueBind(exclusive, "amq.topic", "#")))
                .isEqualTo(405);
        consume(owner, "auto", true);
        owner.basicCancel("auto");
        assertThat(rabbit.refusal(other -> other.queueDeclarePassive("auto"))).isEqualTo(404);
        owner.getConnection().close();
        assertThat(rabbit.refusal(other -> other.queueDeclarePassive(exclusive)))
                .isEqualTo(404);
    }

    @Test
    void replaysAStreamBesideLiveTraffic() throws Exception {
        declare(channel, "log", Map.of("x-queue-type", "stream"));
        send(channel, "log", "0", "1", "2");
        channel.basicQos(10);
        BlockingQueue<Delivery> replay = new LinkedBlockingQueue<>();
        channel.basicConsume(
                "log", false, Map.of("x-stream-offset", 1), (tag, delivery) -> replay.add(delivery), tag -> {});
        BlockingQueue<Delivery> live = consume(channel, "log", false);
        send(channel, "log", "3");
        assertThat(text(next(live))).isEqualTo("3");
        for (long offset = 1; offset <= 3; offset++) {
            Delivery delivery = next(replay);
            assertThat(text(delivery)).isEqualTo("" + offset);
            assertThat(delivery.getProperties().getHeaders()).containsEntry("x-stream-offset", offset);
        }
    }

    @Test
    void readsMessagesOfSluicesOwnClientOverTls() throws Exception {
        try (var publisher = account.connect().publisher("amqp")) {
            publisher
                    .publish(
                            "q",
                            Message.of("native")
                                    .withHeader("correlation-id", "7")
                                    .withHeader("a", "b"))
                    .get();
        }
        rabbit.factory.setPort(account.port("amqps"));
        rabbit.factory.useSslProtocol(NodeTls.context());
        Delivery delivery = next(consume(rabbit.channel(), "q", true));
        assertThat(text(delivery)).isEqualTo("native");
        assertThat(delivery.getProperties().getCorrelationId()).isEqualTo("7");
        assertThat(delivery.getProperties().getHeaders()).hasToString("{a=b}");
    }

    @Test
    void errorsHaveRabbitsCodes() throws Exception {
        assertThat(rabbit.refusal(other -> declare(other, "amq.mine", Map.of())))
                .isEqualTo(403);
        assertThat(rabbit.refusal(other -> other.basicPublish("missing", "", null, new byte[1])))
                .isEqualTo(404);
        assertThat(rabbit.refusal(other -> declare(other, "q", Map.of("x-message-ttl", 5))))
                .isEqualTo(406);
        assertThat(rabbit.refusal(other -> other.basicAck(9, false))).isEqualTo(406);
        assertThat(rabbit.refusal(other -> other.basicRecover(false))).isEqualTo(540);
        rabbit.factory.setPassword(account.newKey("reader", "consume:amqp/q"));
        declare(rabbit.channel(), "q", Map.of());
        assertThat(rabbit.refusal(other -> send(other, "q", "m"))).isEqualTo(403);
        assertThat(rabbit.refusal(other -> other.queueDelete("q"))).isEqualTo(403);
        rabbit.factory.setVirtualHost("another");
        assertThatThrownBy(rabbit::channel).rootCause().hasMessageContaining("reply-code=530");
        rabbit.factory.setPassword("wrong");
        assertThatThrownBy(rabbit::channel).hasMessageContaining("ACCESS_REFUSED");
    }

    @Test
    void overItsRateAPublisherIsBlockedAndLosesNothing() throws Exception {
        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":2}}");
        BlockingQueue<String> notices = new LinkedBlockingQueue<>();
        channel.getConnection().addBlockedListener(notices::add, () -> notices.add("unblocked"));
        for (int i = 0; i < 650; i++) {
            channel.basicPublish("", "q", null, new byte[300]);
        }
        assertThat(next(notices)).isNotEqualTo("unblocked");
        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":null}}");
        assertThat(next(notices)).isEqualTo("unblocked");
        assertThat(channel.messageCount("q")).isEqualTo(650);
    }

    @Test
    void creditFromBeforeARateDoesNotLeadToRefusals() throws Exception {
        send(channel, "q", "opens the producer");
        channel.confirmSelect();
        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":100}}");
        send(channel, "q", Collections.nCopies(350, "m").toArray(String[]::new));
        assertThat(channel.waitForConfirms(WAIT_MS)).isTrue();
    }

    @Test
    void overAQuotaAPublishIsNackedOrClosesItsChannel() throws Exception {
        account.admin("PATCH", "", "{\"limits\":{\"messageBytes\":2000,\"storageBytes\":1000}}");
        assertThat(rabbit.refusal(other -> other.basicPublish("", "q", null, new byte[500_000])))
                .isEqualTo(406);
        channel.confirmSelect();
        Eventually.gets(() -> {
            channel.basicPublish("", "q", null, new byte[1500]);
            return !channel.waitForConfirms(WAIT_MS);
        });
        assertThat(rabbit.refusal(other -> other.basicPublish("", "q", null, new byte[1500])))
                .isEqualTo(406);
    }
}
