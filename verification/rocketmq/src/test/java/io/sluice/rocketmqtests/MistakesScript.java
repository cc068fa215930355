package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.common.filter.ExpressionType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.producer.RecallMessageHandle;
import org.apache.rocketmq.remoting.protocol.filter.FilterAPI;
import org.apache.rocketmq.remoting.protocol.heartbeat.SubscriptionData;

/** Requests that are wrong, or at a limit. It notes the code of each error, since applications branch on that. */
@SuppressWarnings("deprecation") // See ScriptClients.
final class MistakesScript implements BrokerScript {
    private final ScriptClients clients;

    MistakesScript(ScriptClients clients) {
        this.clients = clients;
    }

    @Override
    public void play() throws Exception {
        MessageQueue queue = clients.queues(clients.topic).get(0);
        MessageQueue missing = new MessageQueue(clients.topic, queue.getBrokerName(), ScriptClients.QUEUE_COUNT);
        send("a send to a missing queue", missing, message -> {});
        send("a body of 1 MB", queue, message -> message.setBody(noise(1_000_000)));

        send("properties of 30 kB", queue, message -> message.putUserProperty("long", "x".repeat(30_000)));
        send("properties of 33 kB", queue, message -> message.putUserProperty("long", "x".repeat(33_000)));
        send("the delay level 99", queue, message -> message.setDelayTimeLevel(99));
        send("the delay level -1", queue, message -> message.setDelayTimeLevel(-1));
        send("a timer of two days", queue, message -> message.setDelayTimeSec(TimeUnit.DAYS.toSeconds(2)));
        send("a timer of four days", queue, message -> message.setDelayTimeSec(TimeUnit.DAYS.toSeconds(4)));
        send("a timer of ten years", queue, message -> message.setDelayTimeSec(TimeUnit.DAYS.toSeconds(3_650)));
        send(
                "a timer that is no number",
                queue,
                message -> MessageAccessor.putProperty(message, MessageConst.PROPERTY_TIMER_DELAY_MS, "soon"));
        clients.awaitDepth(clients.topic, 3);
        clients.attempt("a pull from a missing queue", () -> pull(missing, MessageSelector.byTag("*"), 0));
        clients.attempt("a pull from far ahead", () -> pull(queue, MessageSelector.byTag("*"), Long.MAX_VALUE / 64));
        for (String sql :
                List.of("amount >", "amount BETWEEN 6 AND 2", "region > 'eu'", "region LIKE 'e%'", "amount + 1 > 2")) {
            clients.attempt("the filter " + sql, () -> check(sql));
        }
        send("a price of 2.5", queue, message -> message.putUserProperty("price", "2.5"));
        clients.awaitDepth(clients.topic, 4);
        clients.attempt(
                "matches of price < 3",
                () -> clients.drain(queue, MessageSelector.bySql("price < 3"), 0)
                        .size());
        clients.attempt("the end of a missing queue", () -> clients.puller.maxOffset(missing));
        String handle = RecallMessageHandle.HandleV1.buildHandle(
                clients.topic, queue.getBrokerName(), "" + (System.currentTimeMillis() + 60_000), "ABC123");
        clients.attempt("a recall of an unknown message", () -> clients.producer.recallMessage(clients.topic, handle));
        send("a body of 2 MB", queue, message -> message.setBody(noise(2_000_000)));
    }

    private static byte[] noise(int bytes) {
        byte[] body = new byte[bytes];
        new Random(bytes).nextBytes(body);
        return body;
    }

    private void send(String what, MessageQueue queue, Consumer<Message> change) throws Exception {
        Message message = new Message(clients.topic, what.getBytes(UTF_8));
        change.accept(message);
        clients.attempt(what, () -> clients.producer.send(message, queue).getSendStatus());
    }

    /** A push consumer asks this when it starts. */
    private String check(String sql) throws Exception {
        MQClientInstance instance = clients.producer.getDefaultMQProducerImpl().getMqClientFactory();
        SubscriptionData filter = FilterAPI.build(clients.topic, sql, ExpressionType.SQL92);
        instance.getMQClientAPIImpl()
                .checkClientInBroker(
                        instance.findBrokerAddrByTopic(clients.topic),
                        clients.group,
                        instance.getClientId(),
                        filter,
                        ScriptClients.TIMEOUT_MS);
        return "accepted";
    }

    private String pull(MessageQueue queue, MessageSelector filter, long offset) throws Exception {
        return clients.puller.pull(queue, filter, offset, 1).getPullStatus() == PullStatus.OFFSET_ILLEGAL
                ? "the offset has moved"
                : "accepted";
    }
}
