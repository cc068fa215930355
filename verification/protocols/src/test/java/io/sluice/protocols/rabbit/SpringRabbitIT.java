package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

/** An application of Spring AMQP on one node. */
@ExtendWith(SharedNodes.class)
final class SpringRabbitIT {
    private final SpringRabbitApp app = new SpringRabbitApp();

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void listensRetriesAndAnswersAlsoOverItsRate(Account account) throws Exception {
        RabbitTemplate template = app.start(account, account.node().address("amqp"));
        template.setReplyTimeout(JavaRabbit.WAIT_MS);
        assertThat(template.convertSendAndReceive("rpc", "ping")).isEqualTo("PING");
        template.convertAndSend("work", "job");
        assertThat(JavaRabbit.next(app.listeners.retried)).isEqualTo("[expired, rejected]");

        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":100}}");
        for (int i = 0; i < 250; i++) {
            template.convertAndSend("events", "order.created", "e" + i);
        }
        for (int i = 0; i < 250; i++) {
            assertThat(JavaRabbit.next(app.listeners.events)).isEqualTo("e" + i);
        }
        template.destroy();
        assertThat(account.admin("GET", "/events", "").encode()).doesNotContain("has no effect");
    }
}
