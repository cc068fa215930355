package io.sluice.systemtests;

import static io.sluice.systemtests.SafeChangeTable.FILE;
import static io.sluice.systemtests.SafeChangeTable.harmless;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code apply --safe} judges changes by how a tenant is used. {@link SafeChangeTableIT} has the single edits. */
@Timeout(180)
class SafeChangesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--amqp-port", "0");

    private static final TestNode node = new TestNode(sluice);
    private static final int SENT = 100;

    @TempDir
    Path dir;

    private Cli cli;

    static Connection connect(Tenant tenant) throws Exception {
        ConnectionFactory factory = RabbitLogin.factory(tenant.amqpUrl());
        return factory.newConnection();
    }

    @Test
    void temporaryQueuesAreJudged(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name()
                + "\nplan: unlimited\nlimitRules: [%s]\ngroups: [{name: amqp, queues: [%s], policies: [%s]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        cli.apply(0, file.formatted("", "", ""), "");
        try (Connection connection = connect(tenant)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("replies", false, false, true, null);
            channel.basicConsume("replies", true, (tag, message) -> {}, tag -> {});
            for (int i = 0; i < SENT; i++) {
                channel.basicPublish("", "replies", null, new byte[1]);
            }
            String rule = "{scope: 'group:amqp', limit: publish.messagesPerSecond, value: 1}";
            for (String queues : List.of("", "{name: idle}")) {
                cli.apply(0, file.formatted("", queues, ""), "");
                Eventually.holds(
                        () -> cli.apply(0, file.formatted(rule, queues, ""), "--dry-run")
                                .contains("! "),
                        () -> "the rule passes");
            }
            assertThat(cli.apply(1, file.formatted("", "{name: replies, ttlMs: 60}", ""), "--safe"))
                    .contains("after only 60 ms");
            String policy = "{name: short, pattern: ^replies$, definition: {message-ttl: 60}}";
            assertThat(cli.apply(1, file.formatted("", "", policy), "--safe"))
                    .contains("after only 60 ms", "--allow policy:" + tenant.name() + "/amqp/short");
            String expiry = "{name: idle, pattern: ^replies$, definition: {expires: %d}}";
            assertThat(cli.apply(1, file.formatted("", "", expiry.formatted(2)), "--safe"))
                    .contains("expires from none to 2 ms can drop stored messages", "after only 2 ms");
            cli.apply(0, file.formatted("", "", expiry.formatted(60_000)), "--safe");
            Map<String, Object> delay =
                    Map.of("x-message-ttl", 65_000, "x-dead-letter-exchange", "", "x-expires", 600_000);
            channel.queueDeclare("retry", false, false, false, delay);
            String early = "{name: idle, pattern: ^re, definition: {expires: 60000}}";
            assertThat(cli.apply(1, file.formatted("", "", early), "--safe")).contains("deleted before it passes");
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
        cli.apply(0, file.formatted("plan: unlimited\n" + keys, ""), "");
        publish(tenant, "q");
        cli = new Cli(dir, node.local(), tenant.name(), secret).withoutAdminToken();
        String rule = "{scope: 'queue:g/%s', limit: publish.messagesPerSecond, value: 1}";
        String text = file.formatted(
                "limitRules: [" + rule.formatted("q") + ", " + rule.formatted("new") + "]", ", {name: new}");
        Eventually.holds(() -> cli.apply(0, text, "--dry-run").contains("! "), () -> "the rule is not judged");
        assertThat(cli.apply(1, text, "--safe")).contains("queue:g/q", "nothing was changed");
    }

    @Test
    void aQueueThatLosesItsPolicyToAnUnsupportedKeyGetsAWarning(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name() + "\nplan: unlimited\ngroups: [{name: g, queues: [{name: q}],"
                + " policies: [{name: cap, pattern: q, definition: {max-length: 100000%s}}]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        cli.apply(0, file.formatted(""), "");
        assertThat(cli.apply(0, file.formatted(", max-age: 7D"), "--safe --dry-run"))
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
        cli.apply(0, file.formatted("150KB", "a.*"), "");
        publish(tenant, "t");
        String wider = file.formatted("150KB", "a.#");
        Eventually.holds(() -> cli.apply(0, wider, "--dry-run").contains("! "), () -> "the copy is not judged");
        assertThat(cli.apply(1, wider, "--safe"))
                .contains("would count twice", "--allow subscription:" + tenant.name() + "/g/t/one");
        cli.apply(0, file.formatted("1MB", "a.#"), "--safe");
    }

    @Test
    void aDryRunWarnsOfAChangeThatNeedsForce(Tenant tenant) throws Exception {
        String file = "tenant: " + tenant.name()
                + "\ngroups: [{name: g, queues: [{name: t, form: stream, compact: true, partitions: %d}]}]";
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        cli.apply(0, file.formatted(2), "");
        publish(tenant, "t");
        String cause = "the changes need --force (" + tenant.name() + ": g/t: ";
        assertThat(cli.apply(0, file.formatted(5), "--dry-run")).contains("warning: " + cause);
        assertThat(cli.apply(0, file.formatted(5), "--safe --dry-run")).contains("warning: " + cause);
        assertThat(cli.apply(1, file.formatted(5), "--safe"))
                .contains(cause, "their order breaks")
                .doesNotContain("temporary queue");
        cli.apply(0, file.formatted(5), "--safe --dry-run --force");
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
            cli.apply(0, file, "");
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
                    cli.apply(0, replaced, "--safe --prune");
                    cli.apply(
                            0, file, "--safe --prune --allow 'binding:" + tenant.name() + "/amqp/events/jobs/order.#'");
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
        cli.apply(0, file.formatted("{name: q}, {name: old}", "", "old", "x"), "");
        assertOrder(file.formatted(own.formatted("b") + ", {name: old}", "", "old", "b"), "'b'", "deadLetterExchange");
        assertOrder(file.formatted(own.formatted("c"), "", "dead", "c"), "'c'", "deadLetterKey", "queue g/old");

        // Queue q takes its exchange over from a policy, while queue r hands its TTL over to another policy.
        cli.apply(0, file.formatted("{name: q}, {name: r, ttlMs: 7d}", policy, "dead", "c"), "--safe --prune");
        String moved = file.formatted(own.formatted("d") + ", {name: r}", ttl, "dead", "d");
        assertOrder(moved, "'d'", "deadLetterExchange", "policy g/t", "policy g/p", "ttlMs");
    }

    private void assertOrder(String file, String... changes) throws Exception {
        String output = cli.apply(0, file, "--safe --prune");
        assertThat(output).contains(changes);
        assertThat(Stream.of(changes).map(output::indexOf).toList()).as(output).isSorted();
        assertThat(cli.apply(0, file, "--safe --prune --dry-run")).contains("nothing to change");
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
        assertThat(cli.apply(1, file.formatted("connections: 500"), "--safe"))
                .contains("recorded the tenant's use only for");
        assertThat(cli.apply(1, file.formatted("storageBytes: 10"), "--safe")).contains("use reached");
        assertThat(cli.apply(0, file.formatted("storageBytes: 1GB"), "--safe")).contains("warning");
    }

    @Test
    void aRunThatWouldGenerateASecretCanBeRefusedAndLimitRulesAreInTheHistory(Tenant tenant) throws Exception {
        cli = new Cli(dir, node.local(), tenant.name(), tenant.key());
        String file =
                "tenant: " + tenant.name() + "\ngroups: [{name: g}]\nkeys: [{name: test, permissions: ['publish:*/*']},"
                        + " {name: app, permissions: ['publish:*/*']%s}]";
        for (String more : List.of("", ", signing: {group: g}")) {
            assertThat(cli.apply(1, file.formatted(more), "--no-generated-secrets"))
                    .contains("secret of " + tenant.name() + "/app: ", "secretEnv", "secretFile");
        }
        String path = "/v1/tenants/" + tenant.name();
        assertThat(TestNode.admin(node.local(), "GET", path, "").getJsonArray("groups"))
                .isEmpty();
        Files.writeString(dir.resolve("app"), UUID.randomUUID().toString() + UUID.randomUUID());
        assertThat(cli.apply(0, file.formatted(", secretFile: app"), "--no-generated-secrets"))
                .doesNotContain("secret of");
        assertThat(cli.call("limits set " + tenant.name() + " --group g publish.messagesPerSecond=5")
                        .exitCode())
                .isZero();
        assertThat(TestNode.admin(node.local(), "GET", path + "/audit", "").encode())
                .contains("patch limit rules");
    }
}
