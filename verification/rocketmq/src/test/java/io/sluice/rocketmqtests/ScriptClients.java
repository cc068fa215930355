package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.testsupport.Eventually;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.FindBrokerResult;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The topic, the consumer group, the clients and the transcript of one script on one broker. */
@SuppressWarnings("deprecation") // Only the old pull consumer shows the broker's responses as they are.
final class ScriptClients implements AutoCloseable {
    static final int QUEUE_COUNT = 4;
    static final List<String> TAGS = List.of("red", "green", "Aa", "BB");

    /** A cold broker on a loaded machine misses the default of 3 s, and a repeated send would change the offsets. */
    static final int TIMEOUT_MS = 30_000;

    private static final String OWN_PROPERTY = "[a-z].*";

    final String topic;
    final String group;
    final DefaultMQProducer producer;
    final DefaultMQPullConsumer puller;

    private final ScriptedBroker broker;
    private final List<String> notes;
    private final Deque<Runnable> shutdowns = new ArrayDeque<>();

    ScriptClients(ScriptedBroker broker, String script, List<String> notes) throws Exception {
        this.broker = broker;
        this.notes = notes;
        topic = script;
        group = script + "-group";
        broker.topics().create(topic, QUEUE_COUNT);
        producer = start(new DefaultMQProducer(script + "-producers", broker.signer()), "");
        puller = configure(new DefaultMQPullConsumer(script + "-pullers", broker.signer()), "");
        puller.start();
        shutdowns.push(puller::shutdown);
        // This producer sends the dead letters of an ordered consumer.
        producer.getDefaultMQProducerImpl()
                .getMqClientFactory()
                .getDefaultMQProducer()
                .setSendMsgTimeout(TIMEOUT_MS);
        MQClientInstance instance =
                puller.getDefaultMQPullConsumerImpl().getRebalanceImpl().getmQClientFactory();
        // Sluice gives a route early if the creation of its topic is slow.
        awaitDepth(topic, 0);
        // The client refuses SQL until a heartbeat has told it the broker's version.
        Eventually.holds("the first heartbeat", () -> {
            instance.updateTopicRouteInfoFromNameServer(topic);
            instance.sendHeartbeatToAllBrokerWithLock();
            return queues(topic).stream().anyMatch(queue -> hasVersion(instance, queue));
        });
    }

    private static boolean hasVersion(MQClientInstance instance, MessageQueue queue) {
        FindBrokerResult found = instance.findBrokerAddressInSubscribe(queue.getBrokerName(), MixAll.MASTER_ID, true);
        return found != null && found.getBrokerVersion() > 0;
    }

    /** Clients of the same instance share their connection. */
    private <C extends ClientConfig> C configure(C client, String instance) {
        client.setNamesrvAddr(broker.address());
        client.setInstanceName(broker.name() + "-" + topic + instance);
        client.setMqClientApiTimeout(TIMEOUT_MS);
        return client;
    }

    private <P extends DefaultMQProducer> P start(P sender, String instance) throws MQClientException {
        configure(sender, instance).setSendMsgTimeout(TIMEOUT_MS);
        sender.start();
        shutdowns.push(sender::shutdown);
        return sender;
    }

    DefaultMQProducer startProducer(String instance, int queuesOfNewTopics) throws MQClientException {
        DefaultMQProducer sender = new DefaultMQProducer(group + instance, broker.signer());
        sender.setDefaultTopicQueueNums(queuesOfNewTopics);
        return start(sender, instance);
    }

    TransactionMQProducer startTransacting(String instance, TransactionListener listener) throws MQClientException {
        // Without a topic, this client would contact no broker before its first send.
        TransactionMQProducer sender = new TransactionMQProducer(group, broker.signer(), List.of(topic));
        sender.setTransactionListener(listener);
        // RocketMQ asks only producers that have sent a heartbeat.
        sender.setHeartbeatBrokerInterval(2_000);
        return start(sender, instance);
    }

    /** Starts a push consumer of all messages, after {@code settings} has given it a listener. */
    void startConsumer(Consumer<DefaultMQPushConsumer> settings) throws Exception {
        startConsumer(group, settings);
    }

    void startConsumer(String ofGroup, Consumer<DefaultMQPushConsumer> settings) throws Exception {
        // RocketMQ creates it with the first heartbeat, and its client may find it only 20 s later.
        broker.topics().create(MixAll.getRetryTopic(ofGroup), 1);
        DefaultMQPushConsumer consumer = configure(new DefaultMQPushConsumer(ofGroup, broker.signer()), "");
        consumer.subscribe(topic, "*");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        settings.accept(consumer);
        consumer.start();
        shutdowns.push(consumer::shutdown);
    }

    void note(String line) {
        notes.add(line);
    }

    /** Notes the result of a call, or the code with which the broker rejects it. */
    void attempt(String what, Callable<?> call) throws Exception {
        try {
            note(what + ": " + call.call());
        } catch (MQBrokerException e) {
            note(what + ": error " + e.getResponseCode());
        } catch (MQClientException e) {
            note(what + ": error " + e.getResponseCode());
        }
    }

    /** The brokers have different names, so a queue comes from the route. */
    List<MessageQueue> queues(String name) throws MQClientException {
        return puller.fetchSubscribeMessageQueues(name).stream().sorted().toList();
    }

    /** Bodies from 4 KiB are compressed on the wire. */
    Message draw(Random random, String name) {
        int bytes = List.of(0, 0, 100, 4_000, 6_000).get(random.nextInt(5));
        Message message = new Message(topic, (name + " " + "é".repeat(bytes / 2)).getBytes(UTF_8));
        if (random.nextInt(5) > 0) {
            message.setTags(TAGS.get(random.nextInt(TAGS.size())));
        }
        if (random.nextBoolean()) {
            message.setKeys(List.of("order-" + random.nextInt(5), "客户" + random.nextInt(5)));
        }
        if (random.nextBoolean()) {
            message.putUserProperty("note", "a=b, \"c\" ü" + random.nextInt(100));
        }
        message.setFlag(random.nextInt(3) == 0 ? random.nextInt() : 0);
        return message;
    }

    static String nameOf(Message message) {
        return new String(message.getBody(), UTF_8).split(" ", 2)[0];
    }

    /** All that the application has put into a message. */
    static String describe(Message message) {
        Map<String, String> own = new TreeMap<>(message.getProperties());
        own.keySet().removeIf(name -> !name.matches(OWN_PROPERTY));
        return "%s in %s, tag %s, keys %s, flag %d, %s, %d bytes, hash %08x"
                .formatted(
                        nameOf(message),
                        message.getTopic(),
                        message.getTags(),
                        message.getKeys(),
                        message.getFlag(),
                        own,
                        message.getBody().length,
                        Arrays.hashCode(message.getBody()));
    }

    /** Pulls up to the queue's end. Brokers may differ in how far one pull scans for matches. */
    List<MessageExt> drain(MessageQueue queue, MessageSelector filter, long offset) throws Exception {
        List<MessageExt> messages = new ArrayList<>();
        for (PullResult result = puller.pull(queue, filter, offset, 32);
                result.getPullStatus() != PullStatus.NO_NEW_MSG;
                result = puller.pull(queue, filter, result.getNextBeginOffset(), 32)) {
            if (result.getPullStatus() == PullStatus.FOUND) {
                messages.addAll(result.getMsgFoundList());
            }
        }
        return messages;
    }

    /** Waits until a topic has this many messages, and returns all its messages in the order of their names. */
    List<MessageExt> awaitMessages(String name, long count) throws Exception {
        awaitDepth(name, count);
        List<MessageExt> messages = new ArrayList<>();
        for (MessageQueue queue : queues(name)) {
            messages.addAll(drain(queue, MessageSelector.byTag("*"), 0));
        }
        messages.sort(Comparator.comparing(ScriptClients::nameOf));
        return messages;
    }

    /** RocketMQ confirms a message before it can be pulled, and creates a dead-letter topic on first use. */
    void awaitDepth(String name, long count) throws Exception {
        Eventually.holds(count + " messages in " + name, () -> {
            try {
                long depth = 0;
                for (MessageQueue queue : queues(name)) {
                    depth += puller.maxOffset(queue);
                }
                return depth >= count;
            } catch (MQClientException noRoute) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        shutdowns.forEach(Runnable::run);
    }
}
