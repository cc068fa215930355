package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.testsupport.Eventually;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;

/** New groups of push consumers begin in a queue that has messages. One more is sent as soon as they have started. */
final class StartScript implements BrokerScript {
    private static final List<ConsumeFromWhere> STARTS = List.of(
            ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
            ConsumeFromWhere.CONSUME_FROM_TIMESTAMP,
            ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);

    private final ScriptClients clients;

    StartScript(ScriptClients clients) {
        this.clients = clients;
    }

    @Override
    public void play() throws Exception {
        MessageQueue queue = clients.queues(clients.topic).getFirst();
        send("old", queue);
        // The client's setting has whole seconds.
        Instant time = Instant.now().plusMillis(1_200).truncatedTo(ChronoUnit.SECONDS);
        Eventually.holds("the next second", () -> Instant.now().isAfter(time.plusMillis(200)));
        send("later", queue);
        clients.awaitDepth(clients.topic, 2);
        List<Received> inboxes = new ArrayList<>();
        for (ConsumeFromWhere start : STARTS) {
            Received inbox = new Received();
            inboxes.add(inbox);
            clients.startConsumer(clients.group + "-" + start.ordinal(), consumer -> {
                consumer.setInstanceName(consumer.getInstanceName() + "-" + start.ordinal());
                consumer.setConsumeFromWhere(start);
                consumer.setConsumeTimestamp(UtilAll.timeMillisToHumanString3(time.toEpochMilli()));
                consumer.setConsumeThreadMin(1);
                consumer.setConsumeThreadMax(1);
                consumer.registerMessageListener(inbox);
            });
        }
        send("new", queue);
        for (int i = 0; i < STARTS.size(); i++) {
            clients.note("the first message from " + STARTS.get(i) + ": "
                    + Received.text(inboxes.get(i).next()));
        }
    }

    private void send(String body, MessageQueue queue) throws Exception {
        clients.producer.send(new Message(clients.topic, body.getBytes(UTF_8)), queue);
    }
}
