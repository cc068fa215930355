package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A stream with {@code keepUnacked} on a whole node: its quota, its reports, and added partitions. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class KeepUnackedIT {
    private static final String QUEUE = "/groups/g/queues/q";
    private static final int COUNT = 40;

    private Account account;
    private Publisher publisher;
    private Receiver audit;

    @BeforeEach
    void define(Account fresh) {
        account = fresh;
        admin("PUT", "/groups/g", "{'queues':[{'name':'q','form':'stream','keepUnacked':true,'maxMessages':2}]}");
        SluiceClient client = account.connect();
        publisher = Eventually.gets(() -> client.publisher("g"));
        audit = client.receiver("g/q").withSubscription("audit").withFilter("#");
        assertThat(Eventually.gets(() -> audit.receive(1, 0))).isEmpty();
    }

    private JsonObject admin(String method, String path, String body) {
        return Eventually.gets(() -> account.admin(method, path, body.replace('\'', '"')));
    }

    private void publishAll() {
        for (int i = 0; i < COUNT; i++) {
            publisher
                    .publish("q", Message.of(i + " ".repeat(1_000)).withKey("k" + i))
                    .join();
        }
    }

    private void assertAuditGetsAll() {
        Set<String> bodies = new TreeSet<>();
        Eventually.gets(() -> {
            for (ReceivedMessage message : audit.receive(COUNT, 100)) {
                bodies.add(new String(message.body(), StandardCharsets.UTF_8));
                message.receipt().ack().join();
            }
            return bodies.size() == COUNT;
        });
        // An added partition also waits for the subscription of its growth, for half a minute.
        Eventually.gets(() -> !"audit".equals(admin("GET", QUEUE, "").getString("heldBy")));
    }

    private String tenantMetrics() throws Exception {
        byte[] login = (account.name() + ":" + account.key()).getBytes(StandardCharsets.UTF_8);
        URI uri = URI.create(account.node().http() + "/v1/tenants/" + account.name() + "/metrics");
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String refusalOfAPublish() {
        return publisher
                .publish("q", Message.of(""))
                .handle((done, failure) -> failure == null ? "" : failure.getMessage())
                .join();
    }

    @Test
    void theQuotaRefusesPublishersUntilTheNamedSubscriptionHasAcked() throws Exception {
        publishAll();
        JsonObject queue = admin("GET", QUEUE, "");
        assertThat(queue.getMap()).containsEntry("heldBy", "audit").containsEntry("heldMessages", COUNT - 2);
        assertThat(queue.getLong("heldBytes")).isBetween(38_000L, 40_000L);
        assertThat(queue.fieldNames()).noneMatch(name -> name.contains(":"));
        Eventually.passes(() ->
                assertThat(tenantMetrics()).containsPattern("sluice_subscription_held_messages\\{.*\"audit\"} 38\\b"));
        Eventually.gets(
                () -> admin("GET", "/events?kind=retention-held", "").encode().contains("Subscription audit of g/q"));

        admin("PATCH", "", "{'limits':{'storageBytes':15000}}");
        Eventually.gets(
                () -> admin("GET", "/now", "").encode().contains("storageBytes of " + account.name() + " is exceeded"));
        assertThat(refusalOfAPublish()).contains("storageBytes", "retention", "heldBy");
        assertAuditGetsAll();
        Eventually.gets(() -> refusalOfAPublish().isEmpty());
    }

    @Test
    void aRequeuedMessageCountsOnceInTheDepthAndTheBytes() {
        publishAll();
        long storedBytes = admin("GET", QUEUE, "").getLong("bytes");
        List<ReceivedMessage> received = audit.receive(COUNT, 1_000);
        received.get(0).receipt().nack(true, 60_000).join();

        JsonObject queue = admin("GET", QUEUE, "");
        assertThat(queue.getMap()).containsEntry("depth", COUNT).containsEntry("delayed", 1);
        assertThat(queue.getLong("bytes")).isEqualTo(storedBytes);
    }

    @Test
    void anAddedPartitionKeepsItsMessagesForAnAbsentSubscription() {
        admin("PATCH", QUEUE + "?force=true", "{'partitions':3}");
        Eventually.gets(() ->
                admin("GET", "/groups/g~2/queues/q/subscriptions", "").encode().contains("\"audit\""));
        publishAll();

        JsonObject queue = admin("GET", QUEUE, "");
        assertThat(queue.getMap()).containsEntry("heldMessages", COUNT - 3 * 2);
        assertAuditGetsAll();
    }

    @Test
    void aWorkQueueWithABacklogBecomesSuchAStreamAndReturnsWithoutForce() {
        String path = "/groups/g/queues/jobs";
        admin("PUT", path, "{'form':'work'}");
        for (int i = 0; i < 6; i++) {
            Eventually.gets(() -> publisher
                    .publish("jobs", Message.of("job"))
                    .thenApply(done -> true)
                    .join());
        }
        Receiver worker = account.connect().receiver("g/jobs");
        worker.receive(2, 10_000).forEach(message -> message.receipt().release().join());

        JsonObject changed = admin("PATCH", path, "{'form':'stream','keepUnacked':true,'maxMessages':2}");
        assertThat(changed.encode()).contains("with 6 messages").doesNotContain("oldest messages");
        assertThat(admin("PATCH", path, "{'form':'work','maxMessages':0}").encode())
                .contains("with 6 messages");

        assertThat(admin("GET", path, "").getLong("ready")).isEqualTo(6);
    }

    @Test
    void aTtlNeedsTheOptionAndAnotherTypeEndsBoth() {
        publishAll();
        assertThat(admin("PATCH", QUEUE + "?dryRun=true", "{'ttlMs':1000}").encode())
                .contains(COUNT + " messages", "time to live of 1000 ms");
        admin("DELETE", QUEUE + "/subscriptions/audit", "");
        admin("PATCH", QUEUE + "?force=true", "{'ttlMs':1,'maxMessages':1000}");
        Eventually.passes(() -> assertThat(admin("POST", QUEUE + "/subscriptions/audit/undelete?dryRun=true", "")
                        .encode())
                .contains("loses up to " + COUNT + " messages"));
        assertThatThrownBy(() -> account.admin("PATCH", QUEUE + "?force=true", "{\"keepUnacked\":false}"))
                .hasMessageContaining("cannot have ttlMs without keepUnacked");
        admin("PATCH", QUEUE + "?force=true", "{'form':'topic'}");
        assertThat(admin("GET", QUEUE, "").getBoolean("keepUnacked", false)).isFalse();
    }
}
