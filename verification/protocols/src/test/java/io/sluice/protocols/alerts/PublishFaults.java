package io.sluice.protocols.alerts;

import com.rabbitmq.client.Channel;
import io.sluice.client.Delivery;
import io.sluice.client.Receiver;
import io.sluice.protocol.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Causes the faults in which messages do not enter a queue, or leave it unconsumed. */
final class PublishFaults {
    private PublishFaults() {}

    static void fullQueue(FaultyTeam team) throws Exception {
        team.feed("{'maxMessages':2}", 6);
        Receiver receiver = team.client().receiver(FaultyTeam.QUEUE);
        team.repeat(() -> {
            for (var message : receiver.receive(1, 0)) {
                message.receipt().ack().join();
            }
        });
    }

    static void storageQuota(FaultyTeam team) throws Exception {
        team.limits("{'storageBytes':1000}");
        team.feed("{}", 10);
    }

    /** Each key of a state queue takes heap. */
    static void heap(FaultyTeam team) throws Exception {
        team.queue("q", "{'form':'state'}");
        AtomicInteger keys = new AtomicInteger();
        AtomicBoolean full = new AtomicBoolean();
        team.repeat(() -> {
            for (int left = full.get() ? 5 : 20_000; left > 0; left--) {
                Message message = Message.of("v").withKey("k".repeat(200) + keys.incrementAndGet());
                team.publisher().publish("q", message, (sequence, rejection) -> full.set(rejection != null));
            }
        });
    }

    /** A client checks the limit that it got at its login by itself, so the limit falls afterwards. */
    static void messageSize(FaultyTeam team) throws Exception {
        team.feed("{}", 1);
        team.consume(FaultyTeam.QUEUE, Delivery::ack);
        team.limits("{'messageBytes':100}");
    }

    static void permission(FaultyTeam team) throws Exception {
        team.admin("PUT", "/groups/amqp", "{}");
        var connection = team.rabbit(team.account.newKey("reader", "consume:*/*"));
        team.repeat(() -> connection.createChannel().basicPublish("", "q", null, new byte[1]));
    }

    static void missingQueue(FaultyTeam team) throws Exception {
        team.queue("q", "{}");
        team.repeat(() -> team.publish("misspelt", 1));
    }

    static void mandatory(FaultyTeam team) throws Exception {
        publishWithoutBinding(team, true);
    }

    static void noBinding(FaultyTeam team) throws Exception {
        publishWithoutBinding(team, false);
    }

    private static void publishWithoutBinding(FaultyTeam team, boolean mandatory) throws Exception {
        Channel channel = team.rabbit(team.account.key()).createChannel();
        channel.exchangeDeclare("orders", "direct", true);
        team.repeat(() -> channel.basicPublish("orders", "created", mandatory, null, new byte[1]));
    }

    static void throttled(FaultyTeam team) throws Exception {
        team.limits("{'publish.messagesPerSecond':{'rate':5,'burst':5}}");
        team.feed("{}", 50);
        team.consume(FaultyTeam.QUEUE, Delivery::ack);
    }

    static void suspended(FaultyTeam team) throws Exception {
        team.admin("POST", "/suspend", "");
        team.repeat(() -> team.rabbit(team.account.key()));
    }

    static void revokedKey(FaultyTeam team) throws Exception {
        team.admin("DELETE", "/keys/test", "");
        team.repeat(() -> team.rabbit(team.account.key()));
    }

    static void connectionLimit(FaultyTeam team) throws Exception {
        team.limits("{'connections':1}");
        team.repeat(() -> team.rabbit(team.account.key()));
    }

    static void noSubscription(FaultyTeam team) throws Exception {
        team.feed("{'form':'topic'}", 1);
    }

    static void overflow(FaultyTeam team) throws Exception {
        team.feed("{'maxMessages':2,'overflow':'drop-oldest'}", 3);
    }

    static void ttl(FaultyTeam team) throws Exception {
        team.feed("{'ttlMs':1000}", 1);
    }

    static void retention(FaultyTeam team) throws Exception {
        team.feed("{'form':'stream','maxMessages':5,'subscriptions':{'billing':'#'}}", 3);
    }

    static void outbox(FaultyTeam team) throws Exception {
        team.feed("{}", 1);
        int shard = team.account.admin("GET", "/groups/g", "").getInteger("shard");
        team.admin("PUT", "/groups/bills", "{}");
        team.admin("PUT", "/groups/bills/queues/due", "{'maxMessages':1}");
        if (team.account.admin("GET", "/groups/bills", "").getInteger("shard") == shard) {
            team.admin("POST", "/groups/bills/move", "{'shard':" + (1 - shard) + "}");
        }
        Receiver receiver = team.client().receiver(FaultyTeam.QUEUE);
        team.repeat(() -> receiver.receive(1, 0)
                .forEach(order -> team.client()
                        .transaction()
                        .ack(order.receipt())
                        .publish("bills/due", Message.of("bill"))
                        .commit()
                        .join()));
    }
}
