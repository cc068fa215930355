package io.sluice.systemtests;

import static io.sluice.systemtests.SafeChangeTable.FILE;
import static io.sluice.systemtests.SafeChangeTable.OWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.systemtests.SafeChangeTable.Change;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code apply --safe} refuses the harmful changes that operators make, and passes the harmless ones. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SafeChangeTableIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--amqp-port", "0");

    private static final TestNode node = new TestNode(sluice);
    private static final int SENT = 100;

    private static Tenant shop;
    private static Cli cli;
    private static Connection connection;
    private static SluiceClient client;
    private static Channel channel;

    @BeforeAll
    @Timeout(180)
    static void start(@TempDir Path dir) throws Exception {
        shop = Tenant.make(sluice.cluster(), "shop");
        cli = new Cli(dir, node.local(), shop.name(), shop.key());
        // This creates the API key "managing", which the file declares.
        shop.amqpUrl();
        cli.apply(0, FILE, "--safe");
        client = shop.connect();
        connection = SafeChangesIT.connect(shop);
        channel = connection.createChannel();
        use();
    }

    @AfterAll
    @Timeout(180)
    static void stop() throws Exception {
        connection.close();
        client.close();
        shop.close();
    }

    /** Leaves {@code orders} and {@code pause} empty, and {@code jobs} with two consumers that ack nothing. */
    private static void use() throws Exception {
        for (String address : List.of(
                "cache/hits",
                "amqp/orders",
                "amqp/backlog",
                "amqp/full",
                "amqp/latest",
                "amqp/ledger",
                "amqp/jobs",
                "amqp/mail",
                "amqp/marked",
                "amqp/wait",
                "amqp/pause",
                "amqp/spill",
                "amqp/fifo",
                "amqp/records",
                "amqp/news",
                "amqp/log")) {
            try (Publisher publisher = client.publisher(address.split("/")[0])) {
                IntStream.range(0, SENT)
                        .mapToObj(i -> publisher.publish(address.split("/")[1], Message.of("x".repeat(200))))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
        channel.queuePurge("pause");
        channel.basicConsume("orders", true, (tag, message) -> {}, tag -> {});
        channel.basicConsume("jobs", (tag, message) -> {}, tag -> {});
        channel.basicConsume("jobs", (tag, message) -> {}, tag -> {});
        node.awaitEmpty(shop.name(), "amqp/orders");
        String lowest =
                "{\"limits\": {\"deliver.messagesPerSecond\": 10, \"storageBytes\": 10, \"unackedMessages\": 1}}";
        Eventually.holds(
                () -> TestNode.admin(node.local(), "PATCH", "/v1/tenants/shop?dryRun=true&safeSettings=true", lowest)
                                .getJsonArray("inUse", new JsonArray())
                                .size()
                        == 3,
                () -> "the node has not sampled the traffic");
    }

    @Order(1)
    @ParameterizedTest
    @MethodSource("io.sluice.systemtests.SafeChangeTable#all")
    void refusesEachHarmfulChangeAndPassesEachHarmlessOne(Change change) throws Exception {
        check(change);
        assertThat(channel.consumerCount("jobs")).isEqualTo(2);
    }

    private void check(Change change) throws Exception {
        String text = change.applyTo(FILE);
        if (change.item().isEmpty()) {
            try {
                assertThat(cli.apply(0, text, "--safe --prune --allow policy:shop/amqp/retry"))
                        .contains(change.says())
                        .doesNotContain("! ");
                TestNode.awaitInForce(node.local(), "shop");
                assertThat(cli.apply(0, text, "--prune --dry-run")).contains("nothing to change");
            } finally {
                cli.apply(0, FILE, "--prune");
            }
            return;
        }
        try {
            assertThat(cli.apply(1, text, "--safe --prune"))
                    .contains(change.says(), change.item(), "nothing was changed");
        } finally {
            assertThat(cli.apply(0, FILE, "--prune")).contains("nothing to change");
        }
        assertThat(cli.apply(0, text, "--prune --dry-run").lines())
                .anyMatch(line -> line.startsWith("! ") && line.contains(change.says()));
        cli.apply(0, text, "--safe --prune --dry-run --allow '" + change.item() + "'");
    }

    /** This test and the next one leave the tenant changed, so they follow the table. */
    @Order(2)
    @Test
    void onlyAnOptInRefusesSettings() throws Exception {
        String tiny = "{\"limits\": {\"storageBytes\": 10}}";
        for (String request : List.of("PUT /v1/plans/gold", "PATCH /v1/tenants/shop")) {
            String[] words = request.split(" ");
            assertThatThrownBy(() -> node.local().admin(words[0], words[1] + "?safe=true&safeSettings=true", tiny))
                    .hasMessageContaining("the change is not safe");
            assertThat(node.local().admin(words[0], words[1] + "?dryRun=true", tiny))
                    .contains("warnings", "use reached")
                    .doesNotContain("inUse");
        }
        String groups = "/v1/tenants/shop/groups/";
        String policy = "{\"name\": \"ttl\", \"pattern\": \"^orders$\", \"definition\": {\"message-ttl\": 30000}}";
        assertThat(node.local().admin("POST", groups + "amqp/policies?safe=true", policy))
                .contains("warnings", "after only 30000 ms");
        assertThatThrownBy(() -> node.local().admin("PATCH", groups + "cache?safe=true", "{\"storage\": \"memory\"}"))
                .hasMessageContainingAll("loses all its messages, and it has", "name 'group:shop/cache'");
        String override = "{\"deadLetterExchange\": \"events\"}";
        assertThat(node.local().admin("PATCH", groups + "amqp/queues/mail?dryRun=true", override))
                .contains("dead-letter route")
                .doesNotContain("inUse");
        assertThatThrownBy(() -> node.local().admin("PUT", "/v1/tenants/shop", "{\"assume\": {}}"))
                .hasMessageContaining("only a dry run");
    }

    @Order(3)
    @Test
    void aPlanRisesWhileATenantKeepsItsLimit() throws Exception {
        cli.apply(0, FILE.replace("1GB", "10"), "--prune");
        assertThat(cli.apply(0, FILE.replace(OWN, "{queues: 50, storageBytes: 10}"), "--safe"))
                .contains("changes made: 2");
    }
}
