package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedKill;
import io.sluice.testsupport.Eventually;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Each order gets one bill from Spring JMS, and rhea and Proton continue, when their node and leader is killed. */
public final class JmsFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        Eventually.gets(() -> account.admin("PUT", "/groups/amqp", "{}"));
        int leader = shared.victim();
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
            shared.awaitTurn();
            Map<String, String> billById = new HashMap<>();
            try (AnnotationConfigApplicationContext context = SpringJmsIT.listen(factory)) {
                for (int i = 0; billById.size() < orders.length; i++) {
                    Message bill = Eventually.gets(() -> bills.receive(1000));
                    billById.put(bill.getJMSMessageID(), bill.getBody(String.class));
                    if (i == 10) {
                        shared.kill();
                    }
                }
                assertThat(context.getBean(SpringJmsIT.Billing.class).failed).isTrue();
            }
            assertThat(billById.values()).doesNotHaveDuplicates();
            assertThat(rhea.finish()).contains("passed");
            assertThat(proton.finish()).contains("passed");
        }
    }
}
