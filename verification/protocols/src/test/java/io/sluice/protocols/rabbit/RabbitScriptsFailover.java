package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedKill;
import io.sluice.testsupport.Eventually;
import java.util.List;

/** amqplib, pika and Celery continue when their node, which is the leader, is killed. */
public final class RabbitScriptsFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        Eventually.gets(() -> account.admin("PUT", "/groups/amqp", "{}"));
        String leader = Integer.toString(shared.victim());
        // The tasks that Celery's worker holds are due within ten seconds.
        shared.awaitTurn();
        try (ClientScript amqplib = RabbitScriptsIT.start(account, "amqplib", "failover");
                ClientScript pika = RabbitScriptsIT.start(account, "pika", "failover", leader);
                ClientScript celery = RabbitScriptsIT.start(account, "celery", "failover", leader)) {
            List<ClientScript> clients = List.of(amqplib, pika, celery);
            for (ClientScript client : clients) {
                client.await("running");
            }
            shared.kill();
            for (ClientScript client : clients) {
                assertThat(client.finish()).contains("passed");
            }
        }
    }
}
