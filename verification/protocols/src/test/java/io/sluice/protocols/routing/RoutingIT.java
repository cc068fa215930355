package io.sluice.protocols.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Exchanges on real nodes: permissions, the admin API, and dead letters while a leader dies. */
@ExtendWith(SharedNodes.class)
class RoutingIT {
    private static final long PATIENCE_MS = 60_000;

    static Connection connect(Account account) throws Exception {
        return SameAsRabbitIT.connect(account.url("amqp"));
    }

    static void publish(Channel channel, String exchange, String key, int count) throws Exception {
        channel.confirmSelect();
        for (int i = 0; i < count; i++) {
            channel.basicPublish(
                    exchange, key, null, ByteBuffer.allocate(4).putInt(i).array());
        }
        channel.waitForConfirmsOrDie(PATIENCE_MS);
    }

    @Test
    void noRouteLeadsAKeyBeyondItsPermissions(Account account) throws Exception {
        String key = account.newKey("narrow", "publish:amqp/mine*", "consume:amqp/mine*", "manage:amqp/mine*");
        account.admin("PUT", "/groups/amqp", "{\"queues\":[{\"name\":\"other\"}]}");
        try (Connection narrow = SameAsRabbitIT.connect(account.url("amqp").replace(account.key(), key))) {
            Channel allowed = narrow.createChannel();
            allowed.exchangeDeclare("mine", "fanout");
            allowed.queueBind(
                    allowed.queueDeclare("mine", true, false, false, Map.of("x-dead-letter-exchange", "mine"))
                            .getQueue(),
                    "mine",
                    "");
            publish(allowed, "mine", "other", 1);
            Map<String, Object> toOther = Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "other");
            List<ThrowingConsumer<Channel>> refused = List.of(
                    channel -> publish(channel, "", "other", 1),
                    channel -> publish(channel, "amq.direct", "mine", 1),
                    channel -> channel.queueBind("other", "mine", ""),
                    channel -> channel.queueBind("mine", "amq.topic", "#"),
                    channel -> channel.exchangeDelete("other"),
                    channel -> channel.exchangeDeclare(
                            "mine2", "direct", true, false, Map.of("alternate-exchange", "amq.default")),
                    channel -> channel.queueDeclare("mine2", true, false, false, toOther),
                    channel -> channel.queueDeclare("mine3", false, true, false, toOther));
            for (ThrowingConsumer<Channel> request : refused) {
                assertThatThrownBy(() -> request.accept(narrow.createChannel()))
                        .hasStackTraceContaining("reply-code=403");
            }
        }
    }

    @Test
    void aPolicyMatchesTheClientsNamesAndLeavesTheirDeclarationsValid(Account account) throws Exception {
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("old@host", true, false, false, null);
            account.admin(
                    "POST",
                    "/groups/amqp/policies",
                    JsonObject.of("name", "short", "pattern", "@host$", "definition", JsonObject.of("max-length", 2))
                            .encode());
            for (String queue : List.of("old@host", "new@host", "local@host")) {
                boolean exclusive = queue.startsWith("local");
                channel.queueDeclare(queue, true, exclusive, false, null);
                publish(channel, "", queue, 5);
                assertThat(channel.queueDeclare(queue, true, exclusive, false, null)
                                .getMessageCount())
                        .isEqualTo(2);
            }
            JsonObject view = account.admin("GET", "/groups/amqp/queues/" + MappedNames.queue("old@host"), "");
            assertThat(view.getMap()).containsEntry("policy", "short").containsEntry("maxMessages", 0);
            assertThat(view.getJsonObject("policyOptions").getMap()).containsEntry("maxMessages", 2);
            assertThat(account.admin("GET", "/groups/amqp/local-queues", "").encode())
                    .contains("short");
        }
    }

    @Test
    void aDelayedExchangeNegatesTheHeaderAndCountsWhatWaits(Account account) throws Exception {
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "topic"));
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "later", "copy.*");
            for (int delayMs : List.of(3_600_000, 100)) {
                Map<String, Object> headers = Map.of("x-delay", delayMs, "CC", List.of("copy.a"));
                channel.basicPublish(
                        "later",
                        "key",
                        new AMQP.BasicProperties.Builder().headers(headers).build(),
                        new byte[1]);
            }
            GetResponse got = Eventually.gets(() -> channel.basicGet(queue, true));
            assertThat(got.getEnvelope().getExchange()).isEqualTo("later");
            assertThat(got.getProps().getHeaders())
                    .containsEntry("x-delay", -100)
                    .doesNotContainKey("x-death");
            assertThat(account.admin("GET", "/groups/amqp/exchanges", "")
                            .getJsonArray("exchanges")
                            .getJsonObject(0)
                            .getMap())
                    .containsEntry("delayed", 1);
        }
    }

    @Test
    void aHashExchangeSpreadsByAHeaderOrProperty(Account account) throws Exception {
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (String by : List.of("customer", "message_id", "correlation_id", "timestamp")) {
                channel.exchangeDeclare(
                        by,
                        "x-consistent-hash",
                        true,
                        false,
                        Map.of(by.equals("customer") ? "hash-header" : "hash-property", by));
                for (String queue : List.of(by + 1, by + 2)) {
                    channel.queueBind(
                            channel.queueDeclare(queue, false, true, false, null)
                                    .getQueue(),
                            by,
                            "1");
                }
                for (int i = 0; i < 40; i++) {
                    Map<String, Integer> value = Map.of(by, i);
                    AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                            .deliveryMode(2)
                            .headers(Map.of("customer", value.getOrDefault("customer", 0)))
                            .messageId("m" + value.get("message_id"))
                            .correlationId("c" + value.get("correlation_id"))
                            .timestamp(Date.from(Instant.ofEpochSecond(value.getOrDefault("timestamp", 0))))
                            .build();
                    channel.basicPublish(by, "same", properties, new byte[1]);
                }
                channel.waitForConfirmsOrDie(PATIENCE_MS);
                assertThat(channel.messageCount(by + 1))
                        .as(by)
                        .isBetween(8L, 32L)
                        .isEqualTo(40 - channel.messageCount(by + 2));
            }
        }
    }

    @Test
    void onlyAKeyThatManagesTheWholeGroupSetsPoliciesAndOnlyOnDisk(Account account) throws Exception {
        account.admin("PUT", "/groups/amqp", "{}");
        account.admin("PUT", "/groups/live", JsonObject.of("storage", "memory").encode());
        String wide = account.newKey("wide", "manage:*/*");
        assertThat(putPolicy(account, wide, "amqp")).isEqualTo(200);
        assertThat(putPolicy(account, wide, "live")).isEqualTo(400);
        assertThat(putPolicy(account, account.newKey("some", "manage:amqp/mine*"), "amqp"))
                .isEqualTo(403);
    }

    @Test
    void aLengthPolicyIsRefusedWhileItWouldOverruleTheOverflowOfFormat3(Account account) throws Exception {
        String key = account.newKey("wide", "manage:*/*");
        String note = RabbitArguments.of(Map.of("x-overflow", "reject-publish")).note(true, false);
        account.admin("PUT", "/groups/amqp", "{}");
        for (String queue : List.of("mine", "other")) {
            account.admin(
                    "PUT",
                    "/groups/amqp/queues/" + queue,
                    JsonObject.of("labels", JsonObject.of(RabbitArguments.LABEL, note))
                            .encode());
        }
        assertThat(putPolicy(account, key, "amqp")).isEqualTo(400);
        account.admin(
                "PATCH",
                "/groups/amqp/queues/mine",
                JsonObject.of("bounds", "ready").encode());
        assertThat(putPolicy(account, key, "amqp")).isEqualTo(200);
    }

    @Test
    void aDurableQueueExpiresByThePolicyUnderWhichItWasDeclared(Account account) throws Exception {
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            JsonObject policy =
                    JsonObject.of("name", "p", "pattern", "^tmp@", "definition", JsonObject.of("expires", 3_600_000));
            account.admin("POST", "/groups/amqp/policies", policy.encode());
            for (String queue : List.of("tmp@host", "tmp@host", "lasting")) {
                channel.queueDeclare(queue, true, false, false, null);
            }
            channel.queueDeclare("tmp@stream", true, false, false, Map.of("x-queue-type", "stream"));
            assertThat(account.admin("GET", "/groups/amqp/local-queues", "").encode())
                    .contains("tmp@host")
                    .doesNotContain("lasting", "tmp@stream");
            account.admin(
                    "POST",
                    "/groups/amqp/policies",
                    policy.put("definition", JsonObject.of("expires", 1)).encode());
            Eventually.gets(() -> !account.admin("GET", "/groups/amqp/local-queues", "")
                    .encode()
                    .contains("tmp@host"));
        }
    }

    private static int putPolicy(Account account, String key, String group) throws Exception {
        byte[] login = (account.name() + ":" + key).getBytes(StandardCharsets.UTF_8);
        JsonObject policy =
                JsonObject.of("name", "p", "pattern", "^mine", "definition", JsonObject.of("max-length", 1));
        URI route = URI.create(account.cluster().nodes().get(0).http() + "/v1/tenants/" + account.name() + "/groups/"
                + group + "/policies");
        HttpRequest request = HttpRequest.newBuilder(route)
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(policy.encode()))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void aBurstToManyQueuesArrivesInEach(Account account) throws Exception {
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < 150; i++) {
                channel.queueBind(
                        channel.queueDeclare("q" + i, false, true, false, null).getQueue(), "amq.fanout", "");
            }
            publish(channel, "amq.fanout", "", 3_000);
            assertThat(List.of(channel.messageCount("q0"), channel.messageCount("q149")))
                    .containsOnly(3_000L);
            JsonObject page = account.admin("GET", "/groups/amqp/bindings", "");
            assertThat(account.admin("GET", "/groups/amqp/bindings?after=" + page.getLong("next"), "")
                            .getJsonArray("bindings"))
                    .hasSize(50);
        }
        Eventually.gets(() -> account.admin("GET", "/groups/amqp/bindings", "")
                .getJsonArray("bindings")
                .isEmpty());
    }
}
