package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.sluice.local.LocalCluster;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedKill;
import io.sluice.testsupport.Eventually;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

/** A Spring application on the leader, and a plain Java client on another node, continue and lose nothing. */
public final class SpringRabbitFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        try (JavaRabbit rabbit = new JavaRabbit(account);
                SpringRabbitApp app = new SpringRabbitApp()) {
            Eventually.gets(() -> rabbit.channel().queueDeclare("q", true, false, false, null));
            rabbit.close();
            int leader = shared.victim();
            int other = (leader + 1) % 3;
            RabbitTemplate template = app.start(
                    account,
                    account.cluster().node(leader).address("amqp") + ","
                            + account.cluster().node(other).address("amqp"));
            rabbit.factory.setPort(account.port("amqp", other));
            Channel consumer = Eventually.gets(rabbit::channel);
            Set<String> received = ConcurrentHashMap.newKeySet();
            consumer.basicConsume("q", (tag, delivery) -> received.add(JavaRabbit.text(delivery)), tag -> {});
            shared.awaitTurn();
            publishAcrossTheKill(rabbit, account.cluster(), shared);
            Eventually.gets(() -> received.size() == 1_000);
            assertThat(Eventually.gets(() -> template.convertSendAndReceive("rpc", "ping")))
                    .isEqualTo("PING");
            Eventually.gets(() -> {
                template.convertAndSend("events", "order.created", "after");
                return app.listeners.events.poll(1, TimeUnit.SECONDS);
            });
            template.destroy();
        }
    }

    /** The leader dies while a batch is unconfirmed. */
    private static void publishAcrossTheKill(JavaRabbit rabbit, LocalCluster cluster, SharedKill shared) {
        for (int batch = 0; batch < 5; batch++) {
            String prefix = batch + "/";
            Eventually.gets(() -> {
                Channel channel = rabbit.channel();
                channel.confirmSelect();
                // The result of waitForConfirms can miss the last nack. A listener hears it in time.
                AtomicBoolean nacked = new AtomicBoolean();
                channel.addConfirmListener((tag, multiple) -> {}, (tag, multiple) -> nacked.set(true));
                for (int i = 0; i < 200; i++) {
                    JavaRabbit.send(channel, "q", prefix + i);
                }
                if (prefix.equals("2/") && cluster.node(shared.victim()).alive()) {
                    shared.kill();
                }
                return channel.waitForConfirms(JavaRabbit.WAIT_MS) && !nacked.get();
            });
        }
    }
}
