package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.sluice.client.Publisher;
import io.sluice.protocol.Message;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Real clients at a rate of one byte a second: the first message leaves a debt that outlasts the test. */
@ExtendWith(SharedNodes.class)
final class LimitedQueuesIT {
    private static final String LARGE = "x".repeat(2_000);
    private static final String SLOW = "queue:amqp/slow";

    private static void limit(Account account, String scope, Object value) {
        JsonObject rule = JsonObject.of("scope", scope, "limit", "publish.bytesPerSecond", "value", value);
        Eventually.gets(() -> account.admin(
                "PATCH",
                "/limit-rules",
                JsonObject.of("limitRules", List.of(rule)).encode()));
    }

    private static void makeQueues(Account account) {
        Eventually.gets(
                () -> account.admin("PUT", "/groups/amqp", "{\"queues\":[{\"name\":\"slow\"},{\"name\":\"fast\"}]}")
                        .getString("status")
                        .equals("ready"));
        limit(account, SLOW, 1);
    }

    private static int depth(Account account, String queue) throws IOException {
        return account.admin("GET", "/groups/amqp/queues/" + queue, "").getInteger("depth");
    }

    private static void awaitReached(Account account, String scope) {
        Eventually.gets(() ->
                account.admin("GET", "/events?kind=rate-reached", "").encode().contains(scope));
    }

    private static void oneOfThreePassesUntilTheRuleEnds(Account account) throws IOException {
        Eventually.gets(() -> depth(account, "fast") == 1 && depth(account, "slow") > 0);
        awaitReached(account, SLOW);
        assertThat(depth(account, "slow")).isEqualTo(1);
        limit(account, SLOW, "unlimited");
        Eventually.gets(() -> depth(account, "slow") == 3);
    }

    @Test
    void anotherQueueOfAnAmqpChannelPasses(Account account) throws Exception {
        makeQueues(account);
        try (JavaRabbit rabbit = new JavaRabbit(account)) {
            Channel channel = rabbit.channel();
            JavaRabbit.send(channel, "slow", LARGE, "b", "c");
            JavaRabbit.send(channel, "fast", "d");
            oneOfThreePassesUntilTheRuleEnds(account);
            assertThat(JavaRabbit.drain(channel, "slow")).containsExactly(LARGE, "b", "c");
        }
    }

    @Test
    void theJavaClientIsPacedWithoutARefusal(Account account) {
        makeQueues(account);
        Publisher publisher = account.connect().publisher("amqp");
        var confirms = IntStream.range(0, 300)
                .mapToObj(i -> publisher.publish("slow", Message.of(LARGE)))
                .toList();
        awaitReached(account, SLOW);
        assertThat(confirms.get(1)).isNotDone();
        limit(account, SLOW, 1_000_000);
        confirms.forEach(confirm -> assertThat(confirm).succeedsWithin(Duration.ofMillis(JavaRabbit.WAIT_MS)));
        Eventually.gets(() -> depth(account, "slow") == confirms.size());
    }

    @Test
    void anotherQueueOfAJmsSessionPasses(Account account) throws Exception {
        makeQueues(account);
        String url = "amqp://" + account.node().address("amqp") + "?jms.forceAsyncSend=true";
        try (JMSContext jms = new JmsConnectionFactory(account.name(), account.key(), url).createContext()) {
            for (String queue : List.of("slow", "slow", "slow", "fast")) {
                jms.createProducer().send(jms.createQueue("amqp/" + queue), LARGE);
            }
            oneOfThreePassesUntilTheRuleEnds(account);
        }
    }

    @Test
    void anMqttClientWaitsForTheRateOfItsKey(Account account) throws Exception {
        limit(account, "key:test", 1);
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(account.name());
        options.setPassword(account.key().toCharArray());
        try (MqttAsyncClient device =
                new MqttAsyncClient("tcp://" + account.node().address("mqtt"), "d", new MemoryPersistence())) {
            device.connect(options).waitForCompletion(JavaRabbit.WAIT_MS);
            device.publish("t", new byte[2_000], 1, false).waitForCompletion(JavaRabbit.WAIT_MS);
            var second = device.publish("t", new byte[1], 1, false);
            awaitReached(account, "key:test");
            assertThat(second.isComplete()).isFalse();
            limit(account, "key:test", "unlimited");
            second.waitForCompletion(JavaRabbit.WAIT_MS);
            device.disconnect().waitForCompletion(JavaRabbit.WAIT_MS);
        }
    }
}
