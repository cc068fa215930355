package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.InCluster;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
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
        private final AtomicBoolean failed = new AtomicBoolean();

        @JmsListener(destination = "orders", concurrency = "2")
        @SendTo("bills")
        public String bill(String order) {
            if (failed.compareAndSet(false, true)) {
                throw new IllegalArgumentException("the first attempt fails");
            }
            return "bill " + order;
        }
    }

    private static AnnotationConfigApplicationContext listen(ConnectionFactory connections) {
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

    @Test
    @InCluster
    void eachOrderGetsOneBillAndScriptsContinueWhenTheirNodeAndLeaderIsKilled(Account account) throws Exception {
        Eventually.gets(() -> account.admin("PUT", "/groups/amqp", "{}"));
        int leader = account.leaderOf("amqp");
        String nodes = IntStream.range(0, 3)
                .mapToObj(i -> "amqp://" + Account.HOST + ":" + account.port("amqp", (leader + i) % 3))
                .collect(Collectors.joining(","));
        JmsConnectionFactory factory = new JmsConnectionFactory(
                account.name(), account.key(), "failover:(" + nodes + ")?failover.maxReconnectDelay=500");
        String[] orders = IntStream.range(0, 200).mapToObj(Integer::toString).toArray(String[]::new);
        try (JmsApp app = new JmsApp(account);
                ClientScript rhea = AmqpScriptsIT.start(account, "rhea", "failover", nodes);
                ClientScript proton = AmqpScriptsIT.start(account, "proton", "failover", nodes)) {
            Session session = app.connect(factory).createSession();
            JmsApp.send(session, session.createQueue("orders"), orders);
            MessageConsumer bills = session.createConsumer(session.createQueue("bills"));
            rhea.await("running");
            proton.await("running");
            Map<String, String> billById = new HashMap<>();
            try (AnnotationConfigApplicationContext context = listen(factory)) {
                for (int i = 0; billById.size() < orders.length; i++) {
                    Message bill = Eventually.gets(() -> bills.receive(1000));
                    billById.put(bill.getJMSMessageID(), bill.getBody(String.class));
                    if (i == 10) {
                        account.kill(leader);
                    }
                }
                assertThat(context.getBean(Billing.class).failed).isTrue();
            }
            assertThat(billById.values()).doesNotHaveDuplicates();
            assertThat(rhea.finish()).contains("passed");
            assertThat(proton.finish()).contains("passed");
        }
    }
}
