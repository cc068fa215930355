package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The setting {@code groups.expiry.retryTopicMs}, with RocketMQ's Java client. */
class RetryTopicExpiryIT {
    @RegisterExtension
    static final SluiceExtension SLUICE =
            SluiceExtension.nodes(1, "--rocketmq-port=0", "--groups-expiry-retry-topic-ms=1s");

    private static final String QUEUES = "/v1/tenants/expiring/groups/rocket/queues";

    @Test
    void onlyAnEmptyRetryTopicExpiresAndItsConsumerCanReturn(LocalCluster cluster) throws Exception {
        LocalNode node = cluster.node(0);
        RocketAccess access = RocketAccess.make(cluster, "expiring");
        node.admin("PUT", QUEUES + "/retry.declared", "{\"form\": \"stream\"}");
        DefaultMQProducer producer = access.producer("writers");
        producer.setSendMsgTimeout(20_000);
        producer.setMqClientApiTimeout(20_000);
        producer.start();
        try {
            Message scheduled = new Message("%RETRY%waiting", "in two hours".getBytes(UTF_8));
            scheduled.setDelayTimeLevel(18);
            producer.send(scheduled);
            failOnce(access, producer, "first");
            node.admin("PATCH", QUEUES + "/retry.billing", "{\"maxAgeMs\": 1000}");

            Eventually.passes(() -> assertThat(queues(node)).doesNotContain("retry.billing"));

            assertThat(queues(node)).contains("Orders", "retry.declared", "retry.waiting");
            failOnce(access, producer, "second");
        } finally {
            producer.shutdown();
        }
    }

    /** Sends a message, and runs a consumer until it has got the message's retry. */
    private static void failOnce(RocketAccess access, DefaultMQProducer producer, String text) throws Exception {
        producer.send(new Message("Orders", text.getBytes(UTF_8)));
        Received retries = new Received();
        DefaultMQPushConsumer consumer = access.pushConsumer("billing");
        consumer.setMqClientApiTimeout(20_000);
        consumer.setAwaitTerminationMillisWhenShutdown(5_000);
        consumer.subscribe("Orders", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (batch, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return batch.get(0).getReconsumeTimes() == 0
                    ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                    : retries.consumeMessage(batch, context);
        });
        consumer.start();
        try {
            // The consumer commits without waiting for a response, so it may get an earlier message again.
            Eventually.passes(() ->
                    assertThat(retries.messages).extracting(Received::text).contains(text));
        } finally {
            consumer.shutdown();
        }
    }

    private static List<String> queues(LocalNode node) throws IOException {
        return new JsonObject(node.admin("GET", QUEUES, ""))
                .getJsonArray("queues").stream()
                        .map(queue -> ((JsonObject) queue).getString("name"))
                        .toList();
    }
}
