package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A slip in a file breaks nothing that is in use. */
@Timeout(180)
class SafeApplyIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--amqp-port", "0");

    private static final TestNode node = new TestNode(sluice);

    @TempDir
    Path dir;

    private Tenant shop;
    private Cli cli;

    @BeforeEach
    void take(Tenant tenant) throws IOException {
        shop = tenant;
        cli = new Cli(dir, node.local(), shop.name(), shop.key());
    }

    private JsonObject admin(String method, String path, String body) throws IOException {
        return new JsonObject(node.local().admin(method, "/v1/tenants/" + shop.name() + path, body.replace('\'', '"')));
    }

    /** In the flags and in the result, T stands for the tenant's name. */
    private String apply(int exitCode, String text, String flags) throws Exception {
        Path file = Files.writeString(dir.resolve("t.yaml"), "tenant: " + shop.name() + "\nplan: unlimited\n" + text);
        Cli.Ended ended = cli.call(
                "apply --safe --prune --confine -f " + file + " " + flags.replace(":T/", ":" + shop.name() + "/"));
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isEqualTo(exitCode);
        return (ended.out() + ended.err()).replace(shop.name(), "T");
    }

    @Test
    void whatAConsumerWaitsOnIsPrunedOnlyWithItsAllowance() throws Exception {
        String routes = "groups: [{name: amqp, queues: [{name: orders}, {name: idle}], bindings: [%s]}]";
        String both = routes.formatted("{source: amq.topic, destination: orders, key: 'order.#'},"
                + " {source: amq.topic, destination: idle, key: other}");
        apply(0, both, "");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(shop.amqpUrl());
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.basicConsume("orders", (tag, message) -> {}, tag -> {});
            channel.queueDeclare("own", false, false, true, Map.of());
            channel.basicConsume("own", (tag, message) -> {}, tag -> {});

            assertThat(apply(1, both.replace("order.#", "ordre.#"), ""))
                    .contains(
                            "it leads to queue orders, 1 consumer",
                            "--allow 'binding:T/amqp/amq.topic/orders/order.#'");
            String misspelt = "groups: [{name: amqp, queues: [{name: ordres}], bindings: []}]";
            assertThat(apply(1, misspelt, "--dry-run"))
                    .contains("! T: queue amqp/orders is in use: 1 consumer (needs --allow queue:T/amqp/orders)")
                    .doesNotContain("amqp/idle is in use");
            assertThat(apply(1, misspelt, "--json --allow queue:T/amqp/order"))
                    .contains("{\"refused\":[{\"tenant\":\"T\",\"item\":\"queue:T/amqp/orders\"")
                    .contains("\"unusedAllowances\":[\"queue:T/amqp/order\"]", "matches nothing");
            assertThat(apply(1, "groups: []", "--yes")).contains("--allow group:T/amqp ");
            assertThat(admin("GET", "/definition?full=true", "").encode()).doesNotContain("ordre");

            for (String path :
                    List.of("", "/groups/amqp", "/groups/amqp/queues/orders", "/groups/amqp/local-queues/own")) {
                assertThatThrownBy(() -> admin("DELETE", path + "?safe=true", ""))
                        .hasMessageContaining("1 consumer");
            }
            assertThat(admin("DELETE", "/groups/amqp/queues/orders?dryRun=true", "")
                            .getBoolean("drops"))
                    .isFalse();
            assertThat(apply(0, misspelt, "--allow queue:T/amqp/orders"))
                    .contains("- T: queue amqp/idle", "- T: queue amqp/orders", "1 consumer (allowed)");
            misspellADeadLetterRoute(channel);
        }
    }

    private void misspellADeadLetterRoute(Channel channel) throws Exception {
        String dead = "groups: [{name: amqp, queues: [{name: ordres, deadLetterExchange: %s}, {name: %s}],"
                + " exchanges: [{name: %3$s, type: topic}],"
                + " bindings: [{source: %3$s, destination: %2$s, key: %4$s}]}]";
        apply(0, dead.formatted("dlx", "dead", "dlx", "k"), "");
        channel.basicConsume("ordres", (tag, message) -> {}, tag -> {});
        assertThat(apply(1, dead.formatted("dxl", "dead", "dlx", "k"), ""))
                .contains("the dead-letter route that queue amqp/ordres loses is in use: 1 consumer");
        assertThat(apply(1, dead.formatted("dlx", "daed", "dxl", "k"), "--dry-run"))
                .contains("exchange amqp/dlx is in use: it may take the dead letters of queue ordres, 1 consumer")
                .contains("queue amqp/dead is in use: it may take the dead letters of queue ordres");
        assertThat(apply(1, dead.formatted("dlx", "dead", "dlx", "slip"), ""))
                .contains("--allow binding:T/amqp/dlx/dead/k");
    }

    @Test
    void routesToAQueueAreInUseByItsLastPartition() throws Exception {
        String file = "groups: [{name: g, queues: [{name: q, partitions: 2}], exchanges: [{name: x, type: direct}],"
                + " bindings: [{source: amq.direct, destination: q, key: %s}],"
                + " policies: [{name: p, pattern: '%s', definition: {alternate-exchange: amq.direct}}]}]";
        apply(0, file.formatted("k", "^x"), "");
        apply(0, file.formatted("slip", "^y"), "--dry-run");
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g~1")) {
            publisher.publish("q", Message.of("m")).join();
        }
        assertThat(apply(1, file.formatted("slip", "^y"), ""))
                .contains("it leads to queue q, last used", "binding:T/g/amq.direct/q/k", "--allow policy:T/g/p");
        apply(0, file.formatted("k", "^y"), "--allow policy:T/g/p");
        admin("POST", "/suspend", "");
        assertThat(admin("DELETE", "/groups/g?dryRun=true", "").encode()).contains("s before the tenant's suspension");
    }

    @Test
    void anAllowanceCoversTheMessagesOfOneQueueAndKeepMessagesIgnoresUse() throws Exception {
        String queues = "groups: [{name: g, queues: [{name: a, %1$s}, {name: b, %1$s, partitions: 2},"
                + " {name: dead, partitions: 2}]}]";
        String before = queues.formatted("deadLetterQueue: dead");
        JsonObject team = admin("POST", "/keys", "{'name':'team','permissions':['manage:*/*']}");
        cli = new Cli(dir, node.local(), shop.name(), team.getString("key")).withoutAdminToken();
        apply(0, before, "");
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            for (String queue : List.of("a", "b", "dead")) {
                publisher.publish(queue, Message.of("m")).join();
            }
        }
        admin("POST", "/groups/g/queues/dead/purge", "");
        assertThat(apply(1, "groups: [{name: g, queues: [{name: a}, {name: b, partitions: 2}]}]", ""))
                .contains("queue g/dead is in use: last used", "route that queue g/a loses is in use");

        String brief = queues.formatted("ttlMs: 1");
        assertThat(apply(1, brief, "--allow queue:T/g/a")).contains("add --allow queue:T/g/b (");
        apply(0, brief, "--allow queue:T/g/a --allow queue:T/g/b");
        assertThat(admin("DELETE", "/groups/g/queues/dead?keepMessages=true", "")
                        .fieldNames())
                .doesNotContain("inUse");
    }

    @Test
    void aKeyThatOnlyCalledTheAdminApiIsInUseAlsoAfterARestart() throws Exception {
        String own =
                admin("GET", "/keys", "").getJsonArray("keys").getJsonObject(0).getString("name");
        admin("POST", "/keys", "{'name':'spare','permissions':['publish:g/q']}");
        String secret = admin("POST", "/keys", "{'name':'ci','permissions':['publish:g/*']}")
                .getString("key");
        Cli ci = new Cli(dir, node.local(), shop.name(), secret).withoutAdminToken();
        assertThat(ci.call("tenant get").exitCode()).isZero();
        assertThat(apply(0, "groups: [{name: g, queues: [{name: old}]}]", "")).doesNotContain("key");
        node.restart();
        cli = new Cli(dir, node.local(), shop.name(), shop.key());

        String keys = "groups: [{name: g}]\nkeys: [{name: %s, permissions: ['%s']}]";
        assertThat(apply(1, keys.formatted("ic", "publish:g/*"), "")).contains("key ci is in use: last used");
        assertThat(apply(1, keys.formatted("ci", "publish:g/q"), ""))
                .contains("key ci, which loses publish:g/*, is in use", "--allow key:T/ci");
        assertThatThrownBy(() -> admin("DELETE", "/keys/ci?safe=true", "")).hasMessageContaining("is in use");
        try (SluiceClient connected = shop.connect()) {
            assertThat(apply(0, keys.formatted("ci", "publish:*/*"), "--allow key:T/" + own))
                    .contains("- T: key spare", "- T: queue g/old", own + " is in use: 1 connection (allowed)");
        }
    }
}
