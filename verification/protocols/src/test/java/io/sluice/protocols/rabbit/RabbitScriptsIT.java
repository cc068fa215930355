package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sampled;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** amqplib, pika and Celery. The scripts hold the assertions. */
@ExtendWith(SharedNodes.class)
class RabbitScriptsIT {
    static ClientScript start(Account account, String client, String... arguments) throws IOException {
        return client.equals("amqplib")
                ? ClientScript.node(account, "rabbit/amqplib.mjs", arguments)
                : ClientScript.python(account, client, "rabbit/with_" + client + ".py", arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {"amqplib", "pika", "celery"})
    @Sampled(oneIn = 3)
    void worksWithItsDefaults(String client, Account account) throws Exception {
        account.admin("PATCH", "", JsonObject.of("plan", "standard").encode());
        assertThat(start(account, client, "features").finish()).contains("passed");
        assertThat(account.admin("GET", "/events", "").encode()).doesNotContain("has no effect");
        Eventually.gets(() -> account.admin("GET", "/groups/amqp/presences", "").getInteger("total") == 0);
    }

    @ParameterizedTest
    @CsvSource({"amqplib, 3", "pika, 3", "celery, 10"})
    @Sampled(oneIn = 3)
    void waitsForRatesAndIsToldOfQuotas(String client, int queues, Account account) throws Exception {
        JsonObject limits = JsonObject.of(
                "publish.messagesPerSecond", 100, "operations.perSecond", 30, "queues", queues, "messageBytes", 10_000);
        account.admin(
                "PATCH", "", JsonObject.of("plan", "free", "limits", limits).encode());
        assertThat(start(account, client, "limits").finish()).contains("passed");
    }

    @Test
    void aRestartedCeleryWorkerRunsTasksBesideOneWithACountdown(Account account) throws Exception {
        account.admin("PATCH", "", JsonObject.of("plan", "standard").encode());
        assertThat(start(account, "celery", "crash").finish()).contains("passed");
    }
}
