package io.sluice.protocols.rabbit;

import io.sluice.protocols.Account;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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
final class SpringRabbitApp implements AutoCloseable {
    final Listeners listeners = new Listeners();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** What the application does with messages. */
    @EnableRabbit
    static final class Listeners {
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        final BlockingQueue<String> retried = new LinkedBlockingQueue<>();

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

    RabbitTemplate start(Account account, String addresses) {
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

    @Override
    public void close() {
        context.close();
    }
}
