package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocols.kafka.KafkaClients;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Changes meet the same guards through each route and protocol. */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class ChangeGuardsIT {
    private static final String QUEUES = "/groups/kafka/queues/";

    private final HttpClient http = HttpClient.newHttpClient();
    private Account account;
    private Connection connection;
    private Channel rabbit;

    @BeforeEach
    void connect(Account fresh) throws Exception {
        account = fresh;
        account.admin("PUT", "/groups/kafka", "{\"queues\":[{\"name\":\"secret\"},{\"name\":\"mine\"}]}");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp") + "/" + account.name() + "%2Fkafka");
        connection = factory.newConnection();
        rabbit = connection.createChannel();
        rabbit.confirmSelect();
    }

    @AfterEach
    void close() {
        connection.abort();
    }

    private void fill(String queue, int count, int bytes) throws Exception {
        for (int i = 0; i < count; i++) {
            rabbit.basicPublish("", queue, null, new byte[bytes]);
        }
        rabbit.waitForConfirmsOrDie();
    }

    /** The status and the body of the answer. */
    private String call(String key, String method, String path, String body) throws Exception {
        String url = path.startsWith("/api/") ? path : "/v1/tenants/" + account.name() + path;
        String login = Base64.getEncoder().encodeToString((account.name() + ":" + key).getBytes(UTF_8));
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(URI.create(account.node().http() + url))
                        .header("Authorization", "Basic " + login)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }

    private List<String> recorded() throws Exception {
        return account.admin("GET", "/audit", "").getJsonArray("audit").stream()
                .map(row -> ((JsonObject) row).getString("action"))
                .toList();
    }

    @Test
    void aTopicOfKafkaLeavesTheLocalQueueOfItsNameAlone() throws Exception {
        rabbit.queueDeclare("orders", true, false, false, Map.of("x-expires", 600_000));
        fill("orders", 5, 1);
        try (Admin admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account, "max.block.ms=1000")) {
            assertThatThrownBy(() -> admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("a temporary queue has this name");
            assertThatThrownBy(() -> producer.partitionsFor("orders"))
                    .isInstanceOf(org.apache.kafka.common.KafkaException.class);
        }
        assertThat(rabbit.queueDeclarePassive("orders").getMessageCount()).isEqualTo(5);

        account.admin("PUT", QUEUES + "orders?force=true", "{\"form\":\"stream\"}");
        assertThat(rabbit.queueDeclarePassive("amq.replaced.orders").getMessageCount())
                .isEqualTo(5);
    }

    @Test
    void aKeyCannotBringTheMessagesOfAnotherQueueIntoItsOwn() throws Exception {
        String key = account.newKey("narrow", "manage:*/*", "consume:kafka/mine*", "consume:other/*");
        fill("secret", 3, 1);
        String policy = "{'pattern':'secret','definition':{'dead-letter-exchange':'amq.fanout'}}";
        List<String> answers = new ArrayList<>(List.of(
                call(key, "POST", QUEUES + "secret/redrive", "{'to':'mine'}"),
                call(key, "PATCH", QUEUES + "secret", "{'deadLetterQueue':'mine'}"),
                call(key, "PUT", "/groups/kafka", "{'queues':[{'name':'secret','deadLetterQueue':'mine'}]}"),
                call(
                        key,
                        "PUT",
                        "/definition",
                        "{'groups':[{'name':'kafka','queues':[{'name':'secret','deadLetterQueue':'mine'}]}]}"),
                call(key, "PUT", "/api/policies/" + account.name() + "%2Fkafka/p", policy)));
        assertThat(call(account.key(), "POST", "/groups/kafka/policies", "{'name':'p'," + policy.substring(1)))
                .startsWith("200");
        answers.add(call(key, "PATCH", QUEUES + "secret", "{'ttlMs':1}"));
        answers.add(call(key, "PATCH", QUEUES + "secret", "{'maxDeliveries':1}"));
        assertThat(call(key, "PUT", QUEUES + "plain", "{'ttlMs':1}")).startsWith("201");
        String reader = account.newKey("reader", "manage:*/*", "consume:kafka/amq.*");
        answers.add(call(reader, "PUT", QUEUES + "local?force=true", "{'form':'stream'}"));
        answers.add(call(reader, "PATCH", QUEUES + "secret", "{'poison':'dead-letter'}"));
        assertThat(call(key, "DELETE", QUEUES + "secret", "")).startsWith("200");
        answers.add(call(key, "POST", QUEUES + "secret/undelete?as=mine-too", ""));
        assertThat(call(key, "POST", QUEUES + "secret/undelete", "")).startsWith("200");
        assertThat(call(key, "DELETE", "/groups/kafka", "")).startsWith("200");
        answers.add(call(key, "POST", "/groups/kafka/undelete?as=other", ""));

        assertThat(answers)
                .allSatisfy(answer -> assertThat(answer).startsWith("403").contains("could then read"));
    }

    @Test
    void aKeyThatOnlyManagesCannotProbeMessagesWithASelector() throws Exception {
        String key = account.newKey("manager", "manage:kafka/*");
        String path = QUEUES + "secret/redrive";
        assertThat(call(key, "POST", path, "{'to':'mine','where':'card = 42'}"))
                .startsWith("403")
                .contains("consume:kafka/secret");
        assertThat(call(key, "POST", path, "{'to':'mine'}")).startsWith("20");
    }

    @Test
    void aDeletionNamesTheEarlierOneThatGivesWayToIt() throws Exception {
        account.admin("PUT", QUEUES + "third", "{}");
        for (String queue : List.of("secret", "mine", "third")) {
            fill(queue, 6, 10_000);
        }
        account.admin("PATCH", "", "{\"limits\":{\"storageBytes\":100000}}");
        assertThat(call(account.key(), "DELETE", QUEUES + "secret", "")).startsWith("200");
        assertThat(call(account.key(), "DELETE", QUEUES + "mine", ""))
                .startsWith("200")
                .doesNotContain("erased");

        assertThat(List.of(
                        call(account.key(), "DELETE", QUEUES + "third?dryRun=true", ""),
                        call(account.key(), "DELETE", QUEUES + "third", "")))
                .allSatisfy(answer ->
                        assertThat(answer).startsWith("200").contains("kafka/secret: is erased with 6 messages"));
    }

    @Test
    void aKeyCannotChooseWhichPolicyOfOthersHolds() throws Exception {
        String key = account.newKey("narrow", "manage:kafka/*", "consume:kafka/mine");
        String policies = "/groups/kafka/policies";
        for (String policy : List.of(
                "{'name':'weak','pattern':'.','definition':{'dead-letter-exchange':'amq.fanout','message-ttl':1}}",
                "{'name':'spare','pattern':'secret','priority':5,'definition':{'expires':600000}}",
                "{'name':'keep','pattern':'other','priority':7,'definition':{'overflow':'reject-publish'}}")) {
            assertThat(call(account.key(), "POST", policies, policy)).startsWith("200");
        }
        String plain = "'pattern':'x','definition':{'expires':600000}}";

        assertThat(List.of(
                        call(key, "POST", policies + "/delete", "{'name':'spare'}"),
                        call(key, "DELETE", "/api/policies/" + account.name() + "%2Fkafka/spare", ""),
                        call(key, "POST", policies, "{'name':'spare','priority':5," + plain)))
                .allSatisfy(answer -> assertThat(answer).startsWith("403").contains("'weak' may then apply"));
        assertThat(call(key, "POST", policies, "{'name':'new','priority':9," + plain))
                .startsWith("403")
                .contains("'keep' may then no longer");
        assertThat(List.of(
                        call(key, "POST", policies, "{'name':'new','priority':6," + plain),
                        call(key, "POST", policies + "/delete", "{'name':'weak'}"),
                        call(key, "POST", policies + "/delete", "{'name':'spare'}")))
                .allSatisfy(answer -> assertThat(answer).startsWith("200"));
        assertThat(call(key, "POST", policies + "/delete", "{'name':'keep'}")).startsWith("403");
    }

    @Test
    void aKeyRepeatsAndDeletesRoutesThatItMayNotMake() throws Exception {
        Map<String, Object> arguments = Map.of("x-expires", 600_000, "x-dead-letter-exchange", "amq.fanout");
        rabbit.queueDeclare("work", true, false, false, arguments);
        rabbit.queueBind("secret", "amq.topic", "old");
        fill("work", 2, 1);
        String key = account.newKey("narrow", "manage:kafka/*", "consume:kafka/amq.topic", "publish:kafka/amq.topic");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp") + "/" + account.name() + "%2Fkafka");
        factory.setPassword(key);
        try (Connection narrow = factory.newConnection()) {
            assertThat(narrow.createChannel()
                            .queueDeclare("work", true, false, false, arguments)
                            .getMessageCount())
                    .isEqualTo(2);
            narrow.createChannel().queueBind("secret", "amq.topic", "old");
            assertThatThrownBy(() -> narrow.createChannel().queueDeclare("new", true, false, false, arguments))
                    .rootCause()
                    .hasMessageContaining("could then read");
            assertThatThrownBy(() -> narrow.createChannel().queueBind("secret", "amq.topic", "new"))
                    .rootCause()
                    .hasMessageContaining("could then write");
        }
        assertThat(call(key, "POST", "/groups/kafka/bindings", "{'source':'amq.topic','destination':'secret'}"))
                .startsWith("403");

        assertThat(call(key, "DELETE", "/groups/kafka/local-queues/work", "")).startsWith("200");
        assertThat(call(key, "POST", QUEUES + "work/undelete", "")).startsWith("200");
        assertThat(rabbit.queueDeclarePassive("work").getMessageCount()).isEqualTo(2);
    }

    @Test
    void onlyAnOperatorUndeletesBeyondTheStorageQuota() throws Exception {
        account.admin("PATCH", "", "{\"limits\":{\"storageBytes\":1000000}}");
        fill("secret", 6, 100_000);
        assertThat(call(account.key(), "DELETE", QUEUES + "secret", "")).startsWith("200");
        assertThat(call(account.key(), "POST", QUEUES + "secret/undelete", "")).startsWith("200");
        assertThat(call(account.key(), "DELETE", QUEUES + "secret", "")).startsWith("200");
        Eventually.gets(() -> stores(0));
        fill("mine", 6, 100_000);
        Eventually.gets(() -> stores(6));

        assertThat(call(account.key(), "POST", QUEUES + "secret/undelete", ""))
                .startsWith("409")
                .contains("QUOTA_EXCEEDED", "storageBytes", "ask the operator");
        account.admin("POST", QUEUES + "secret/undelete", "");
        assertThat(rabbit.queueDeclarePassive("secret").getMessageCount()).isEqualTo(6);
    }

    @Test
    void aKeyUndeletesASubscriptionOnlyWithItsPermissionAndWithinTheQuota() throws Exception {
        account.admin("PUT", QUEUES + "events", "{\"form\":\"topic\",\"subscriptions\":{\"s\":\"#\"}}");
        fill("events", 2, 100_000);
        account.admin("PATCH", QUEUES + "events", "{\"subscriptions\":{}}");
        String path = QUEUES + "events/subscriptions/s";
        assertThat(call(account.key(), "DELETE", path, "")).startsWith("200");
        account.admin("PATCH", "", "{\"limits\":{\"storageBytes\":150000}}");

        assertThat(call(account.newKey("other", "manage:kafka/mine"), "POST", path + "/undelete", ""))
                .startsWith("403");
        assertThat(call(account.key(), "POST", path + "/undelete", ""))
                .startsWith("409")
                .contains("storageBytes");
        account.admin("PATCH", "", "{\"limits\":{\"storageBytes\":1000000}}");
        assertThat(call(account.key(), "POST", path + "/undelete", "")).startsWith("200");
        assertThat(account.admin("GET", QUEUES + "events", "").getLong("depth")).isEqualTo(2);
    }

    private boolean stores(int messages) throws Exception {
        JsonObject usage = account.admin("GET", "/usage", "").getJsonObject("usage");
        return usage.getJsonObject("storageBytes").getLong("used") / 100_000 == messages;
    }

    @Test
    void onlyAnOperatorUndeletesBeyondTheQuotaOfQueues() throws Exception {
        for (int i = 0; i < 3; i++) {
            rabbit.queueDeclare("local-" + i, true, false, false, Map.of("x-expires", 600_000));
        }
        account.admin("DELETE", "/groups/kafka", "");
        account.admin("PATCH", "", "{\"limits\":{\"queues\":4}}");
        assertThat(call(account.key(), "POST", "/groups/kafka/undelete", ""))
                .startsWith("409")
                .contains("has 5");

        account.admin("PATCH", "", "{\"limits\":{\"queues\":5}}");
        assertThat(call(account.key(), "POST", "/groups/kafka/undelete", "")).startsWith("200");

        account.admin("DELETE", QUEUES + "mine", "");
        account.admin("PATCH", "", "{\"limits\":{\"queues\":1}}");
        for (String query : List.of("?dryRun=true", "")) {
            assertThat(call(account.key(), "POST", QUEUES + "mine/undelete" + query, ""))
                    .startsWith("409");
        }
        account.admin("POST", QUEUES + "mine/undelete", "");
    }

    @Test
    void theAuditLogHasWhatAClientChangesAndNotWhatItRepeats() throws Exception {
        String temporary = rabbit.queueDeclare().getQueue();
        for (int start = 0; start < 3; start++) {
            rabbit.exchangeDeclare("events", "topic", true);
            rabbit.queueBind("mine", "events", "#");
            rabbit.queueBind(temporary, "events", "#");
            assertThat(call(
                            account.key(),
                            "POST",
                            "/groups/kafka/bindings",
                            "{'source':'events','destination':'mine','key':'#'}"))
                    .startsWith("200");
        }
        rabbit.exchangeDelete("events");
        rabbit.exchangeDelete("events");
        fill("mine", 1, 1);
        for (int i = 0; i < 3; i++) {
            assertThat(call(account.key(), "POST", QUEUES + "mine/purge", "")).startsWith("200");
        }

        Eventually.passes(() ->
                assertThat(recorded()).containsOnlyOnce("declare exchange", "bind", "delete exchange", "purge queue"));
    }

    @Test
    void policiesAndParametersWithoutEffectAreReportedOnceTheyAreAccepted() throws Exception {
        String policies = "/groups/kafka/policies";
        String sized = "{'name':'p','pattern':'x','definition':{'target-group-size':5,'queue-version':2}}";
        assertThat(call(account.key(), "POST", policies + "?dryRun=true", sized))
                .contains("'target-group-size' has no effect");
        assertThat(call(account.newKey("reader", "consume:*/*"), "POST", policies, sized))
                .startsWith("403");
        assertThat(call(account.key(), "GET", "/api/queues?page=1&columns=name&sort=name", ""))
                .startsWith("200");
        assertThat(account.admin("GET", "/events", "").encode()).doesNotContain("has no effect");

        String managed = "/api/policies/" + account.name() + "%2Fkafka/";
        call(account.key(), "POST", policies, sized);
        call(account.key(), "PUT", managed + "q", "{'pattern':'mine','applyTo':'all','definition':{'expires':9000}}");
        call(account.key(), "PUT", managed + "r", "{'pattern':'x','apply-to':'streams','definition':{'max-length':1}}");
        call(account.key(), "GET", "/api/queues?sort=messages&odd=1", "");
        assertThat(account.admin("GET", "/events", "").encode())
                .contains("'target-group-size'", "'applyTo'", "'expires for an existing queue'", "kafka/mine")
                .contains("'max-length'", "'sort'", "'odd'")
                .doesNotContain("queue-version", "'pattern'");
    }

    @Test
    void theManagementApiRefusesAPolicyThatTheAdminApiRefuses() throws Exception {
        JsonObject labels = JsonObject.of(RabbitArguments.LABEL, "x-overflow=reject-publish");
        account.admin("PATCH", QUEUES + "mine", JsonObject.of("labels", labels).encode());
        String policy = "'pattern':'mine','definition':{'max-length':1}}";

        assertThat(List.of(
                        call(account.key(), "POST", "/groups/kafka/policies", "{'name':'p'," + policy),
                        call(account.key(), "PUT", "/api/policies/" + account.name() + "%2Fkafka/p", "{" + policy)))
                .allSatisfy(answer -> assertThat(answer).startsWith("400").contains("could drop messages"));
        assertThat(call(
                        account.key(),
                        "POST",
                        "/groups/kafka/policies",
                        "{'name':'p','pattern':'','definition':{'max-lenght':5}}"))
                .startsWith("400")
                .contains("max-lenght");
    }
}
