package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import jakarta.jms.ConnectionFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.messaging.handler.annotation.SendTo;

@ExtendWith(SharedNodes.class)
@Timeout(300)
class SpringJmsIT {
    /** Fails once, and answers each order in the transaction that consumes it. */
    @EnableJms
    static final class Billing {
        final AtomicBoolean failed = new AtomicBoolean();

        @JmsListener(destination = "orders", concurrency = "2")
        @SendTo("bills")
        public String bill(String order) {
            if (failed.compareAndSet(false, true)) {
                throw new IllegalArgumentException("the first attempt fails");
            }
            return "bill " + order;
        }
    }

    static AnnotationConfigApplicationContext listen(ConnectionFactory connections) {
        DefaultJmsListenerContainerFactory containers = new DefaultJmsListenerContainerFactory();
        containers.setConnectionFactory(connections);
        containers.setSessionTransacted(true);
        containers.setReceiveTimeout(200L);
        containers.setRecoveryInterval(200L);
        containers.setErrorHandler(expected -> {});
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean("jmsListenerContainerFactory", DefaultJmsListenerContainerFactory.class, () -> containers);
        context.register(Billing.class);
        context.refresh();
        return context;
    }

    @Test
    void templateAndTransactedListenerWorkOnTheSmallestPlan(Account account) throws Exception {
        account.admin("PATCH", "", "{\"plan\":\"free\"}");
        JmsTemplate template = new JmsTemplate(JmsApp.factory(account, ""));
        template.setReceiveTimeout(JmsApp.PATIENCE_MS);
        try (AnnotationConfigApplicationContext context = listen(template.getConnectionFactory())) {
            template.convertAndSend("orders", "1");
            assertThat(template.receiveAndConvert("bills")).isEqualTo("bill 1");
            assertThat(context.getBean(Billing.class).failed).isTrue();
            assertThat(template.sendAndReceive("orders", session -> session.createTextMessage("2"))
                            .getBody(String.class))
                    .isEqualTo("bill 2");
            assertThatThrownBy(() -> template.convertAndSend("orders", new byte[300_000]))
                    .hasStackTraceContaining("message-size-exceeded");
        }
    }
}
