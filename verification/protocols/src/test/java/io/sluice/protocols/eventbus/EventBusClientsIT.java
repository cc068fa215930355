package io.sluice.protocols.eventbus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.CuttingProxy;
import io.sluice.protocols.SharedNodes;
import io.sluice.protocols.eventbus.BridgeSocket.Wire;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Vert.x's own clients for Node.js, of the TCP bridge and of the SockJS bridge, work unchanged. */
@Timeout(120)
@ExtendWith(SharedNodes.class)
class EventBusClientsIT {
    private Account account;

    @BeforeEach
    void makeQueues(Account made) throws IOException {
        account = made;
        account.admin("PUT", "", """
                {"plan": "unlimited", "groups": [
                  {"name": "work", "queues": [{"name": "jobs"}]},
                  {"name": "eventbus", "queues": [{"name": "news", "form": "topic"}]}]}""");
    }

    private ClientScript scene(String name, Wire wire, int port) throws IOException {
        return ClientScript.node(
                account, "eventbus/official.mjs", name, wire.name().toLowerCase(Locale.ROOT), "" + port);
    }

    /** Returns the script's output. */
    private String finishWithAcks(ClientScript script, int count) throws Exception {
        script.await("done");
        Eventually.gets(
                () -> account.admin("GET", "/groups/work/queues/jobs", "").getLong("out") == count);
        return script.finish();
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "SOCKJS"})
    void aRequestGetsItsReplyOrItsFailure(Wire wire) throws Exception {
        // The TCP client warns of each pong, also of those of Vert.x.
        assertThat(scene("requests", wire, wire.port(account)).finish().lines())
                .filteredOn(line -> wire != Wire.TCP || !line.contains("pong"))
                .containsExactly("done");
        assertThat(account.admin("GET", "/events", "").encode()).doesNotContain("setting-ignored");
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "SOCKJS"})
    void aMessageComesUntilAReplyAcksItAndUsageCountsThat(Wire wire) throws Exception {
        try (ClientScript script = scene("acks", wire, wire.port(account))) {
            finishWithAcks(script, 3);
        }
        JsonArray records = account.admin("GET", "/usage-records", "").getJsonArray("records");
        Map.of("published", 3, "delivered", 6, "acked", 3)
                .forEach((figure, count) -> assertThat(records.stream()
                                .mapToLong(each -> ((JsonObject) each).getLong(figure))
                                .sum())
                        .as("%s of %s", figure, records)
                        .isEqualTo((long) count));
    }

    @Test
    void aClientThatReconnectsGetsWhatItHeld() throws Exception {
        try (CuttingProxy proxy = new CuttingProxy(account.httpPort(), Long.MAX_VALUE);
                ClientScript script = scene("reconnect", Wire.SOCKJS, proxy.port())) {
            script.await("holding");
            proxy.cut();
            finishWithAcks(script, 1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "SOCKJS"})
    void aSenderOverItsRateIsSlowedAndLosesNothing(Wire wire) throws Exception {
        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":{\"rate\":80,\"burst\":10}}}");
        try (ClientScript script = scene("flood", wire, wire.port(account))) {
            String tookMs = finishWithAcks(script, 100).replaceAll("(?s).*took (\\d+) ms.*", "$1");
            // The 90 messages beyond the burst need 1.1 s, and the node may lend some tokens.
            assertThat(Integer.parseInt(tookMs)).isGreaterThan(700);
        }
    }
}
