package io.sluice.rocketmqtests;

import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.TransactionSendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A producer commits, rolls back or leaves open its transactions, and ends. Its successor sends nothing, and answers
 * the checks.
 */
final class TransactionScript implements BrokerScript {
    private static final int MESSAGE_COUNT = 16;
    private static final List<LocalTransactionState> STATES = List.of(LocalTransactionState.values());

    private final ScriptClients clients;
    private final Random random;
    private final Map<String, Plan> plans = new ConcurrentHashMap<>();
    private final Map<String, String> transactionIds = new ConcurrentHashMap<>();
    private final Map<String, Integer> flags = new ConcurrentHashMap<>();
    /** By name. RocketMQ may repeat a check. */
    private final Map<String, String> checks = new ConcurrentSkipListMap<>();

    private record Plan(LocalTransactionState first, boolean commitsWhenChecked) {
        boolean staysOpen() {
            return first == LocalTransactionState.UNKNOW;
        }

        boolean commits() {
            return staysOpen() ? commitsWhenChecked : first == LocalTransactionState.COMMIT_MESSAGE;
        }
    }

    TransactionScript(ScriptClients clients, Random random) {
        this.clients = clients;
        this.random = random;
    }

    @Override
    public void play() throws Exception {
        TransactionMQProducer first = clients.startTransacting("-first", new Decider());
        for (int number = 0; number < MESSAGE_COUNT; number++) {
            send(first, "m%02d".formatted(number), new Plan(STATES.get(random.nextInt(3)), random.nextBoolean()));
        }
        send(first, "open", new Plan(LocalTransactionState.UNKNOW, true));
        // A decision has no response, so the producer ends only when its commits have arrived.
        clients.awaitDepth(clients.topic, count(plan -> plan.commits() && !plan.staysOpen()));
        first.shutdown();
        clients.startTransacting("-second", new Decider());
        Eventually.holds("the checks", () -> checks.size() >= count(Plan::staysOpen));
        boolean flagsStay = true;
        for (MessageExt message : clients.awaitMessages(clients.topic, count(Plan::commits))) {
            String name = ScriptClients.nameOf(message);
            if (plans.get(name).staysOpen()) {
                flagsStay &= message.getFlag() == flags.get(name);
                message.setFlag(flags.get(name));
            }
            clients.note("delivered: " + describe(message));
        }
        clients.note("checked messages keep their flags: " + flagsStay);
        checks.values().forEach(clients::note);
    }

    private long count(Predicate<Plan> condition) {
        return plans.values().stream().filter(condition).count();
    }

    private void send(TransactionMQProducer producer, String name, Plan plan) throws MQClientException {
        plans.put(name, plan);
        Message message = clients.draw(random, name);
        flags.put(name, message.getFlag());
        TransactionSendResult sent = producer.sendMessageInTransaction(message, name);
        clients.note("%s: %s, %s, the transaction has the message's id: %s"
                .formatted(
                        name,
                        sent.getSendStatus(),
                        sent.getLocalTransactionState(),
                        sent.getMsgId().equals(sent.getTransactionId())));
    }

    private String describe(MessageExt message) {
        return "%s, group %s, the producer's transaction id: %s"
                .formatted(
                        ScriptClients.describe(message),
                        message.getProperty(MessageConst.PROPERTY_PRODUCER_GROUP),
                        transactionIds.get(ScriptClients.nameOf(message)).equals(message.getTransactionId()));
    }

    private final class Decider implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object name) {
            transactionIds.put((String) name, message.getTransactionId());
            return plans.get((String) name).first;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            Plan plan = plans.get(ScriptClients.nameOf(message));
            String note = "checked: " + describe(message) + ", check "
                    + message.getProperty(MessageConst.PROPERTY_TRANSACTION_CHECK_TIMES);
            // A slow RocketMQ asks again after a decision, and would deliver the message once for each commit.
            if (!plan.staysOpen() || checks.putIfAbsent(ScriptClients.nameOf(message), note) != null) {
                return LocalTransactionState.UNKNOW;
            }
            return plan.commits() ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
        }
    }
}
