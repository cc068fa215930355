package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the programs in {@code examples}, with the queue and the key that their README creates. */
@ExtendWith(SharedNodes.class)
class ExamplesIT {
    private Account account;
    private String http;
    private String key;
    private String accessKeyId;

    @BeforeEach
    void onboard(Account account) throws IOException {
        this.account = account;
        http = Account.HOST + ":" + account.httpPort();
        account.admin("PUT", "", """
                {"groups": [{"name": "orders", "queues": [{"name": "created"}]}]}""");
        JsonObject made = account.admin("POST", "/keys", """
                {"name": "examples", "permissions": ["publish:*/*", "consume:*/*", "manage:mqtt/*", "manage:kafka/*"],
                 "signing": {"group": "orders"}}""");
        key = made.getString("key");
        accessKeyId = made.getJsonObject("signing").getString("accessKeyId");
    }

    @Test
    void binaryExampleRuns() throws Exception {
        String classPath = System.getProperty("java.class.path");
        receivesAndAcks(ClientScript.java(
                account,
                List.of("-cp", classPath, file("Binary.java"), account.node().tcp(), account.name(), key)));
    }

    @Test
    void jsonExampleRuns() throws Exception {
        receivesAndAcks(python("websockets", "json_websocket.py", http));
    }

    @Test
    void preparedMessagesFollowTheirTransactions() throws Exception {
        assertThat(python("websockets", "prepared_sqlite.py", http).finish().lines())
                .contains("order 4713 is rolled-back and not stored", "received order 4711", "received order 4712");
    }

    @Test
    void httpExampleRuns() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/curl")), "not tested: install curl");
        receivesAndAcks(ClientScript.program(account, "env", "sh", file("http.sh"), http, account.name(), key));
    }

    @Test
    void amqp091ExampleRuns() throws Exception {
        receivesAndAcks(python("pika", "amqp_091.py", account.node().address("amqp")));
    }

    @Test
    void amqp10ExampleRuns() throws Exception {
        receivesAndAcks(python("proton", "amqp_10.py", account.node().address("amqp")));
    }

    @Test
    void mqttExampleRuns() throws Exception {
        receives(python("paho", "mqtt.py", account.node().address("mqtt")));
    }

    @Test
    void kafkaExampleRuns() throws Exception {
        receives(python("confluent_kafka", "kafka_group.py", account.node().address("kafka")));
    }

    @Test
    void sqsExampleRuns() throws Exception {
        receivesAndAcks(ClientScript.python(account, "boto3", file("sqs.py"), http, accessKeyId, key));
    }

    private ClientScript python(String module, String name, String address) throws IOException {
        return ClientScript.python(account, module, file(name), address, account.name(), key);
    }

    private static String file(String name) throws IOException {
        return Path.of("..", "..", "examples", name).toRealPath().toString();
    }

    private static void receives(ClientScript example) throws Exception {
        assertThat(example.finish().lines()).contains("received order 4711");
    }

    private void receivesAndAcks(ClientScript example) throws Exception {
        receives(example);
        Eventually.gets(
                () -> account.admin("GET", "/groups/orders/queues/created", "").getLong("out") == 1);
    }
}
