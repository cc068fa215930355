package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import io.sluice.protocols.Account;
import io.sluice.protocols.InCluster;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.annotation.Exchange;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.QueueBinding;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.AbstractConnectionFactory.AddressShuffleMode;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** An application of Spring AMQP with its default settings. */
@ExtendWith(SharedNodes.class)
final class SpringRabbitIT {
    private final Listeners listeners = new Listeners();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** What the application does with messages. */
    @EnableRabbit
    static final class Listeners {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final BlockingQueue<String> retried = new LinkedBlockingQueue<>();

        @RabbitListener(
                bindings =
                        @QueueBinding(
                                value = @Queue,
                                exchange = @Exchange(name = "events", type = "topic"),
                                key = "order.*"))
        public void event(String text) {
            events.add(text);
        }

        @RabbitListener(queues = "rpc")
        public String answer(String text) {
            return text.toUpperCase(Locale.ROOT);
        }

        @RabbitListener(queues = "work")
        public void failOnce(Message message) {
            List<Map<String, ?>> deaths = message.getMessageProperties().getXDeathHeader();
            if (deaths == null) {
                throw new AmqpRejectAndDontRequeueException("the test rejects the first attempt");
            }
            retried.add(deaths.stream()
                    .map(death -> String.valueOf(death.get("reason")))
                    .toList()
                    .toString());
        }
    }

    private RabbitTemplate start(Account account, String addresses) {
        CachingConnectionFactory connections = new CachingConnectionFactory(Account.HOST, account.port("amqp"));
        connections.setAddresses(addresses);
        connections.setAddressShuffleMode(AddressShuffleMode.NONE);
        connections.setUsername(account.name());
        connections.setPassword(account.key());
        SimpleRabbitListenerContainerFactory containers = new SimpleRabbitListenerContainerFactory();
        containers.setConnectionFactory(connections);
        context.registerBean(CachingConnectionFactory.class, () -> connections);
        context.registerBean(
                "rabbitListenerContainerFactory", SimpleRabbitListenerContainerFactory.class, () -> containers);
        context.registerBean(RabbitAdmin.class, () -> new RabbitAdmin(connections));
        context.registerBean(
                Declarables.class,
                () -> new Declarables(
                        QueueBuilder.durable("rpc").build(),
                        QueueBuilder.durable("work")
                                .deadLetterExchange("")
                                .deadLetterRoutingKey("wait")
                                .build(),
                        QueueBuilder.durable("wait")
                                .ttl(50)
                                .deadLetterExchange("")
                                .deadLetterRoutingKey("work")
                                .build()));
        context.registerBean(Listeners.class, () -> listeners);
        context.refresh();
        return new RabbitTemplate(connections);
    }

    @AfterEach
    void stop() {
        context.close();
    }

    @Test
    void listensRetriesAndAnswersAlsoOverItsRate(Account account) throws Exception {
        RabbitTemplate template = start(account, account.node().address("amqp"));
        template.setReplyTimeout(JavaRabbit.WAIT_MS);
        assertThat(template.convertSendAndReceive("rpc", "ping")).isEqualTo("PING");
        template.convertAndSend("work", "job");
        assertThat(JavaRabbit.next(listeners.retried)).isEqualTo("[expired, rejected]");

        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":100}}");
        for (int i = 0; i < 250; i++) {
            template.convertAndSend("events", "order.created", "e" + i);
        }
        for (int i = 0; i < 250; i++) {
            assertThat(JavaRabbit.next(listeners.events)).isEqualTo("e" + i);
        }
        template.destroy();
    }

    /** The application is connected to the node that dies, and a plain Java client to another one. */
    @Test
    @InCluster
    void clientsContinueAndLoseNothingWhenTheLeaderIsKilled(Account account) throws Exception {
        try (JavaRabbit rabbit = new JavaRabbit(account)) {
            Eventually.gets(() -> rabbit.channel().queueDeclare("q", true, false, false, null));
            rabbit.close();
            int leader = account.leaderOf("amqp");
            int other = (leader + 1) % 3;
            RabbitTemplate template = start(
                    account,
                    account.cluster().node(leader).address("amqp") + ","
                            + account.cluster().node(other).address("amqp"));
            rabbit.factory.setPort(account.port("amqp", other));
            Channel consumer = Eventually.gets(rabbit::channel);
            Set<String> received = ConcurrentHashMap.newKeySet();
            consumer.basicConsume("q", (tag, delivery) -> received.add(JavaRabbit.text(delivery)), tag -> {});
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
                    if (prefix.equals("2/") && account.cluster().node(leader).alive()) {
                        account.kill(leader);
                    }
                    return channel.waitForConfirms(JavaRabbit.WAIT_MS) && !nacked.get();
                });
            }
            Eventually.gets(() -> received.size() == 1_000);
            assertThat(Eventually.gets(() -> template.convertSendAndReceive("rpc", "ping")))
                    .isEqualTo("PING");
            Eventually.gets(() -> {
                template.convertAndSend("events", "order.created", "after");
                return listeners.events.poll(1, TimeUnit.SECONDS);
            });
            template.destroy();
        }
    }
}
