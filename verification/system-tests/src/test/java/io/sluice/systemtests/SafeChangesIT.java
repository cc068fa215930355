package io.sluice.systemtests;

import static io.sluice.systemtests.SafeChangeTable.FILE;
import static io.sluice.systemtests.SafeChangeTable.OWN;
import static io.sluice.systemtests.SafeChangeTable.harmless;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.systemtests.SafeChangeTable.Change;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonArray;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code apply --safe} refuses the harmful changes that operators make, and passes the harmless ones. */
@Timeout(180)
class SafeChangesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--amqp-port", "0");

    private static final TestNode node = new TestNode(sluice);
    private static final int SENT = 100;

    @TempDir
    Path dir;

    private Cli cli;

    private String apply(int exitCode, String text, String flags) throws Exception {
        Path file = Files.writeString(dir.resolve("shop.yaml"), text);
        Cli.Ended ended = cli.call("apply --confine -f " + file + " " + flags);
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isEqualTo(exitCode);
        return ended.out() + ended.err();
    }

    private static Connection connect(Tenant tenant) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(tenant.amqpUrl());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    /** Leaves {@code orders} and {@code pause} empty, and {@code jobs} with two consumers that ack nothing. */
    private void use(Tenant shop, SluiceClient client, Channel channel) throws Exception {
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

    @Test
    void refusesEachHarmfulChangeAndPassesEachHarmlessOne() throws Exception {
        try (Tenant shop = Tenant.make(sluice.cluster(), "shop")) {
            cli = new Cli(dir, node.local(), shop.name(), shop.key());
            // This creates the API key "managing", which the file declares.
            shop.amqpUrl();
            apply(0, FILE, "--safe");
            try (SluiceClient client = shop.connect();
                    Connection connection = connect(shop)) {
                Channel channel = connection.createChannel();
                use(shop, client, channel);
                SoftAssertions softly = new SoftAssertions();
                SafeChangeTable.all()
                        .forEach(change -> softly.assertThatCode(() -> {
                                    check(change);
                                    assertThat(channel.consumerCount("jobs")).isEqualTo(2);
                                })
                                .as("%s", change)
                                .doesNotThrowAnyException());
                softly.assertAll();
                assertThatOnlyAnOptInRefusesSettings();
                assertThatAPlanRisesWhileATenantKeepsItsLimit();
            }
        }
    }

    private static void assertThatOnlyAnOptInRefusesSettings() throws Exception {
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
                .hasMessageContaining("disk to memory");
        String override = "{\"deadLetterExchange\": \"events\"}";
        assertThat(node.local().admin("PATCH", groups + "amqp/queues/mail?dryRun=true", override))
                .contains("dead-letter route")
                .doesNotContain("inUse");
        assertThatThrownBy(() -> node.local().admin("PUT", "/v1/tenants/shop", "{\"assume\": {}}"))
                .hasMessageContaining("only a dry run");
    }

    private void assertThatAPlanRisesWhileATenantKeepsItsLimit() throws Exception {
        apply(0, FILE.replace("1GB", "10"), "--prune");
        assertThat(apply(0, FILE.replace(OWN, "{queues: 50, storageBytes: 10}"), "--safe"))
                .contains("changes made: 2");
    }

    @Test
    void temporaryQueuesAreJudged(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name()
                + "\nplan: unlimited\nlimitRules: [%s]\ngroups: [{name: amqp, queues: [%s], policies: [%s]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        apply(0, file.formatted("", "", ""), "");
        try (Connection connection = connect(tenant)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("replies", false, false, true, null);
            channel.basicConsume("replies", true, (tag, message) -> {}, tag -> {});
            for (int i = 0; i < SENT; i++) {
                channel.basicPublish("", "replies", null, new byte[1]);
            }
            String rule = "{scope: 'group:amqp', limit: publish.messagesPerSecond, value: 1}";
            for (String queues : List.of("", "{name: idle}")) {
                apply(0, file.formatted("", queues, ""), "");
                Eventually.holds(
                        () -> apply(0, file.formatted(rule, queues, ""), "--dry-run")
                                .contains("! "),
                        () -> "the rule passes");
            }
            assertThat(apply(1, file.formatted("", "{name: replies, ttlMs: 60}", ""), "--safe"))
                    .contains("after only 60 ms");
            String policy = "{name: short, pattern: ^replies$, definition: {message-ttl: 60}}";
            assertThat(apply(1, file.formatted("", "", policy), "--safe"))
                    .contains("after only 60 ms", "--allow policy:" + tenant.name() + "/amqp/short");
            String expiry = "{name: idle, pattern: ^replies$, definition: {expires: %d}}";
            assertThat(apply(1, file.formatted("", "", expiry.formatted(2)), "--safe"))
                    .contains("expires from none to 2 ms can drop stored messages", "after only 2 ms");
            apply(0, file.formatted("", "", expiry.formatted(60_000)), "--safe");
            Map<String, Object> delay =
                    Map.of("x-message-ttl", 65_000, "x-dead-letter-exchange", "", "x-expires", 600_000);
            channel.queueDeclare("retry", false, false, false, delay);
            String early = "{name: idle, pattern: ^re, definition: {expires: 60000}}";
            assertThat(apply(1, file.formatted("", "", early), "--safe")).contains("deleted before it passes");
        }
    }

    @Test
    void aRuleForANewQueueDoesNotHideATenantsOtherRules(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name() + "\n%s\ngroups: [{name: g, queues: [{name: q}%s]}]";
        String keys = "keys: [{name: test, permissions: ['publish:*/*', 'consume:*/*']},"
                + " {name: team, secretFile: team, permissions: ['manage:*/*']}]";
        String secret = UUID.randomUUID().toString() + UUID.randomUUID();
        Files.writeString(dir.resolve("team"), secret);
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        apply(0, file.formatted("plan: unlimited\n" + keys, ""), "");
        publish(tenant, "q");
        cli = new Cli(dir, node.local(), tenant.name(), secret).withoutAdminToken();
        String rule = "{scope: 'queue:g/%s', limit: publish.messagesPerSecond, value: 1}";
        String text = file.formatted(
                "limitRules: [" + rule.formatted("q") + ", " + rule.formatted("new") + "]", ", {name: new}");
        Eventually.holds(() -> apply(0, text, "--dry-run").contains("! "), () -> "the rule is not judged");
        assertThat(apply(1, text, "--safe")).contains("queue:g/q", "nothing was changed");
    }

    @Test
    void aQueueThatLosesItsPolicyToAnUnsupportedKeyGetsAWarning(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name() + "\nplan: unlimited\ngroups: [{name: g, queues: [{name: q}],"
                + " policies: [{name: cap, pattern: q, definition: {max-length: 100000%s}}]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        apply(0, file.formatted(""), "");
        assertThat(apply(0, file.formatted(", max-age: 7D"), "--safe --dry-run"))
                .contains("the loss of policy cap", "check max-age");
    }

    private static void publish(Tenant tenant, String queue) throws Exception {
        try (SluiceClient client = tenant.connect();
                Publisher publisher = client.publisher("g")) {
            IntStream.range(0, SENT)
                    .mapToObj(i -> publisher.publish(
                            queue, Message.of("x".repeat(1_000)).withKey("a.b")))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Test
    void aBacklogThatAWiderFilterStoresTwiceMustFitTheQuota(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name() + "\nplan: unlimited\nlimits: {storageBytes: %s}\n"
                + "groups: [{name: g, queues: [{name: t, form: topic, subscriptions: {one: '%s', two: 'a.*'}}]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        apply(0, file.formatted("150KB", "a.*"), "");
        publish(tenant, "t");
        String wider = file.formatted("150KB", "a.#");
        Eventually.holds(() -> apply(0, wider, "--dry-run").contains("! "), () -> "the copy is not judged");
        assertThat(apply(1, wider, "--safe"))
                .contains("would count twice", "--allow subscription:" + tenant.name() + "/g/t/one");
        apply(0, file.formatted("1MB", "a.#"), "--safe");
    }

    @Test
    void aDryRunWarnsOfAChangeThatNeedsForce(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name()
                + "\ngroups: [{name: g, queues: [{name: t, form: stream, compact: true, partitions: %d}]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        apply(0, file.formatted(2), "");
        publish(tenant, "t");
        String cause = "the changes need --force (" + tenant.name() + ": g/t: ";
        assertThat(apply(0, file.formatted(5), "--dry-run")).contains("warning: " + cause);
        assertThat(apply(0, file.formatted(5), "--safe --dry-run")).contains("warning: " + cause);
        assertThat(apply(1, file.formatted(5), "--safe"))
                .contains(cause, "their order breaks")
                .doesNotContain("local queue");
        apply(0, file.formatted(5), "--safe --dry-run --force");
    }

    private void check(Change change) throws Exception {
        String text = change.applyTo(FILE);
        if (change.item().isEmpty()) {
            try {
                assertThat(apply(0, text, "--safe --prune --allow policy:shop/amqp/retry"))
                        .contains(change.says())
                        .doesNotContain("! ");
                TestNode.awaitInForce(node.local(), "shop");
                assertThat(apply(0, text, "--prune --dry-run")).contains("nothing to change");
            } finally {
                apply(0, FILE, "--prune");
            }
            return;
        }
        try {
            assertThat(apply(1, text, "--safe --prune")).contains(change.says(), change.item(), "nothing was changed");
        } finally {
            assertThat(apply(0, FILE, "--prune")).contains("nothing to change");
        }
        assertThat(apply(0, text, "--prune --dry-run").lines())
                .anyMatch(line -> line.startsWith("! ") && line.contains(change.says()));
        apply(0, text, "--safe --prune --dry-run --allow '" + change.item() + "'");
    }

    /** Every message reaches two queues, whose consumer rejects it. So each must become two dead letters. */
    @Test
    void routesAreReplacedWithoutLosingAMessage(Tenant tenant) throws Exception {
        String file = FILE.replace("shop", tenant.name()).replace("gold", "silver");
        String replaced = harmless("", "key: order.created", "key: 'order.#'", "name: retry", "name: second-try")
                .applyTo(file)
                .replace(", deadLetterExchange: dlx", "")
                .replace("^mail$", "^(mail|jobs)$");
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        try (Connection connection = connect(tenant)) {
            apply(0, file, "");
            Channel worker = connection.createChannel();
            for (String queue : List.of("jobs", "mail")) {
                worker.basicConsume(
                        queue,
                        (tag, message) ->
                                worker.basicReject(message.getEnvelope().getDeliveryTag(), false),
                        tag -> {});
            }
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            AtomicBoolean ends = new AtomicBoolean();
            FutureTask<Long> publisher = new FutureTask<>(() -> {
                long count = 0;
                for (; !ends.get(); count++) {
                    channel.basicPublish("events", "order.created", null, new byte[1]);
                    channel.waitForConfirmsOrDie(30_000);
                }
                return count;
            });
            new Thread(publisher).start();
            try {
                for (int round = 0; round < 3; round++) {
                    apply(0, replaced, "--safe --prune");
                    apply(0, file, "--safe --prune --allow 'binding:" + tenant.name() + "/amqp/events/jobs/order.#'");
                }
            } finally {
                ends.set(true);
            }
            assertThat(publisher.get()).isPositive();
            node.awaitHeld(tenant.name(), "amqp/dead", 2 * publisher.get());
        }
    }

    @Test
    void aSharedDeadLetterExchangeIsBoundBeforeAQueueUsesItAndItsOldTargetIsPrunedAfterwards(Tenant tenant)
            throws Exception {
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        String file = "tenant: " + tenant.name() + "\nplan: unlimited\ngroups: [{name: g, queues: [{name: dead}, %s],"
                + " exchanges: [{name: dlx, type: direct}], policies: [%s],"
                + " bindings: [{source: dlx, destination: dead, key: a}, {source: dlx, destination: %s, key: %s}]}]";
        String own = "{name: q, deadLetterExchange: dlx, deadLetterKey: %s}";
        String policy = "{name: p, pattern: ^q$, definition: {dead-letter-exchange: dlx}}";
        String ttl = "{name: t, pattern: ^r$, definition: {message-ttl: 604800000}}";
        apply(0, file.formatted("{name: q}, {name: old}", "", "old", "x"), "");
        assertOrder(file.formatted(own.formatted("b") + ", {name: old}", "", "old", "b"), "'b'", "deadLetterExchange");
        assertOrder(file.formatted(own.formatted("c"), "", "dead", "c"), "'c'", "deadLetterKey", "queue g/old");

        // Queue q takes its exchange over from a policy, while queue r hands its TTL over to another policy.
        apply(0, file.formatted("{name: q}, {name: r, ttlMs: 7d}", policy, "dead", "c"), "--safe --prune");
        String moved = file.formatted(own.formatted("d") + ", {name: r}", ttl, "dead", "d");
        assertOrder(moved, "'d'", "deadLetterExchange", "policy g/t", "policy g/p", "ttlMs");
    }

    private void assertOrder(String file, String... changes) throws Exception {
        String output = apply(0, file, "--safe --prune");
        assertThat(output).contains(changes);
        assertThat(Stream.of(changes).map(output::indexOf).toList()).as(output).isSorted();
        assertThat(apply(0, file, "--safe --prune --dry-run")).contains("nothing to change");
    }

    @Test
    void afterARestartALowerLimitNeedsAnAllowanceUnlessItsUseIsKnown(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name()
                + "\nplan: unlimited\nlimits: {%s}\ngroups: [{name: g, queues: [{name: q}]}]";
        tenant.createQueue("g/q");
        try (SluiceClient client = tenant.connect();
                Publisher publisher = client.publisher("g")) {
            publisher.publish("q", Message.of("x".repeat(200))).join();
        }
        node.restart();
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        assertThat(apply(1, file.formatted("connections: 500"), "--safe"))
                .contains("recorded the tenant's use only for");
        assertThat(apply(1, file.formatted("storageBytes: 10"), "--safe")).contains("use reached");
        assertThat(apply(0, file.formatted("storageBytes: 1GB"), "--safe")).contains("warning");
    }

    @Test
    void aRunThatWouldGenerateASecretCanBeRefusedAndLimitRulesAreInTheHistory(Tenant tenant) throws Exception {
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        String file =
                "tenant: " + tenant.name() + "\ngroups: [{name: g}]\nkeys: [{name: test, permissions: ['publish:*/*']},"
                        + " {name: app, permissions: ['publish:*/*']%s}]";
        for (String more : List.of("", ", signing: {group: g}")) {
            assertThat(apply(1, file.formatted(more), "--no-generated-secrets"))
                    .contains("secret of " + tenant.name() + "/app: ", "secretEnv", "secretFile");
        }
        String path = "/v1/tenants/" + tenant.name();
        assertThat(TestNode.admin(node.local(), "GET", path, "").getJsonArray("groups"))
                .isEmpty();
        Files.writeString(dir.resolve("app"), UUID.randomUUID().toString() + UUID.randomUUID());
        assertThat(apply(0, file.formatted(", secretFile: app"), "--no-generated-secrets"))
                .doesNotContain("secret of");
        assertThat(cli.call("limits set " + tenant.name() + " --group g publish.messagesPerSecond=5")
                        .exitCode())
                .isZero();
        assertThat(TestNode.admin(node.local(), "GET", path + "/audit", "").encode())
                .contains("patch limit rules");
    }
}
