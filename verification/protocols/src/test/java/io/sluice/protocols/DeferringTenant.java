package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A tenant with one queue of two partitions, to which it sends scheduled and prepared messages. */
final class DeferringTenant {
    static final String QUEUE = "/groups/g/queues/q";
    static final long HOUR_MS = 3_600_000;

    private final Account account;
    private final SluiceClient client;
    private Publisher publisher;

    DeferringTenant(Account account) {
        this.account = account;
        admin("PUT", "/groups/g", "{'queues':[{'name':'q','partitions':2}]}");
        client = account.connect();
        reopenPublisher();
    }

    void reopenPublisher() {
        publisher = Eventually.gets(() -> client.publisher("g"));
    }

    Publisher publisher() {
        return publisher;
    }

    JsonObject admin(String method, String path, String body) {
        return Eventually.gets(() -> account.admin(method, path, body.replace('\'', '"')));
    }

    void defer(Deferral deferral) {
        Eventually.gets(() -> publisher
                .defer("q", Message.of("body of " + deferral.id()).withHeader("h", "v"), deferral)
                .join());
    }

    /** Two scheduled messages, and a prepared one. */
    void deferBothKinds() {
        defer(Deferral.afterDelay("s1", HOUR_MS));
        defer(Deferral.afterDelay("s2", 2 * HOUR_MS).inPartition(1));
        defer(Deferral.prepared("p", "shop", HOUR_MS).inPartition(1));
    }

    List<JsonObject> lists() {
        return List.of(admin("GET", QUEUE + "/scheduled", ""), admin("GET", QUEUE + "/prepared", ""));
    }

    void assertCommitDelivers() {
        assertThat(Eventually.gets(() -> client.commit("g/q", "p").join())).isEqualTo(DeferralOutcome.COMMITTED);
        ReceivedMessage received =
                Eventually.gets(() -> client.receiver("g/q").receive(1, 1_000).get(0));
        assertThat(received.body()).asString(StandardCharsets.UTF_8).isEqualTo("body of p");
    }
}
