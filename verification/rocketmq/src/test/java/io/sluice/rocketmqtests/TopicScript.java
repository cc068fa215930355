package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** A producer creates and resizes topics, and looks up its messages. */
@SuppressWarnings("deprecation") // The producer's administrative methods are deprecated, but have no successors.
final class TopicScript implements BrokerScript {
    private final ScriptClients clients;
    private final DefaultMQProducer producer;

    TopicScript(ScriptClients clients) {
        this.clients = clients;
        this.producer = clients.producer;
    }

    @Override
    public void play() throws Exception {
        for (int count : List.of(3, 8, 2)) {
            producer.createTopic(producer.getCreateTopicKey(), "created", count, null);
            noteQueues("createTopic with " + count, "created", count);
        }
        for (int count : List.of(8, 1)) {
            String topic = "sent-" + count;
            SendResult sent = clients.startProducer("-" + count, count).send(message(topic, "first", "key"));
            clients.note("the first send is within the queues: "
                    + (sent.getMessageQueue().getQueueId() < count));
            noteQueues("a send with " + count, topic, count);
        }
        lookUp(clients.topic);
    }

    /** RocketMQ's name server hears of a change a moment later. */
    private void noteQueues(String after, String topic, int count) throws Exception {
        awaitSuccess(
                count + " queues after " + after,
                () -> producer.fetchPublishMessageQueues(topic).size() == count);
        clients.note("queues to write after " + after + ": "
                + producer.fetchPublishMessageQueues(topic).size());
        List<MessageQueue> readable = List.copyOf(producer.getDefaultMQProducerImpl()
                .getMqClientFactory()
                .getMQAdminImpl()
                .fetchSubscribeMessageQueues(topic));
        clients.note("queues to read after " + after + ": " + readable.size());
    }

    private void lookUp(String topic) throws Exception {
        SendResult first = producer.send(message(topic, "a", "order-1 paid"));
        producer.send(message(topic, "b", "order-12"));
        producer.send(message(topic, "c", "order-1"));
        // RocketMQ indexes a message after it has confirmed it.
        awaitSuccess("the index", () -> byKey(topic, "order-1").size() == 2);
        for (String key : List.of("order-1", "paid", "order")) {
            clients.attempt("messages with the key " + key, () -> byKey(topic, key));
        }
        clients.note("by offset id: " + ScriptClients.describe(producer.viewMessage(topic, first.getOffsetMsgId())));
        // viewMessage would first connect to the address that it reads from such an id.
        MessageExt byId = producer.getDefaultMQProducerImpl().queryMessageByUniqKey(topic, first.getMsgId());
        clients.note("by id: " + ScriptClients.describe(byId));
    }

    private List<String> byKey(String topic, String key) throws Exception {
        return producer.queryMessage(topic, key, 32, 0, Long.MAX_VALUE).getMessageList().stream()
                .map(ScriptClients::describe)
                .sorted()
                .toList();
    }

    private static void awaitSuccess(String what, Callable<Boolean> condition) throws Exception {
        Eventually.holds(what, () -> {
            try {
                return condition.call();
            } catch (MQClientException notYet) {
                return false;
            }
        });
    }

    private static Message message(String topic, String body, String keys) {
        return new Message(topic, "", keys, body.getBytes(UTF_8));
    }
}
