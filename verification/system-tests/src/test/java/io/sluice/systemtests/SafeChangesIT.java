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
import io.vertx.core.json.JsonArray;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    private static final String FILE = """
            plan: gold
            limits: {connections: 100, storageBytes: 1GB}
            ---
            tenant: shop
            plan: gold
            limits: {queues: 50}
            limitRules: []
            keys:
              - {name: test, permissions: ['publish:*/*', 'consume:*/*']}
              - {name: managing, permissions: ['publish:*/*', 'consume:*/*', 'manage:*/*']}
            groups:
              - name: cache
                queues: [{name: hits}]
              - name: spare
                queues: [{name: none}]
              - name: amqp
                queues:
                  - {name: orders, maxDeliveries: 10, deadLetterQueue: dead}
                  - {name: backlog, maxMessages: 100000}
                  - {name: ledger, orderByKey: true, dedupeHeader: id}
                  - {name: jobs, deadLetterExchange: dlx}
                  - {name: mail, labels: {team: a}}
                  - {name: marked, labels: {amqp.queue: x}}
                  - {name: log, form: stream, maxAgeMs: 7d}
                  - {name: idle, orderByKey: true}
                  - {name: dead}
                exchanges: [{name: events, type: topic}, {name: dlx, type: fanout}]
                bindings:
                  - {source: events, destination: jobs, key: order.created}
                  - {source: events, destination: mail, key: 'order.*'}
                  - {source: amq.headers, destination: orders, arguments: {zone: eu, kind: new}}
                  - {source: amq.direct, destination: orders, key: order.paid}
                  - {source: dlx, destination: dead}
                policies:
                  - {name: retry, pattern: ^mail$, definition: {dead-letter-exchange: dlx}}
            """;

    private static final String POLICIES = "policies:\n";
    private static final String OWN = "{queues: 50}";
    private static final String RULES = "limitRules: []";
    private static final String[] LATE = {"exchanges: [", "exchanges: [{name: late, type: fanout}, "};
    private static final String[] BOUND_LATE =
            both(LATE, "bindings:\n", "bindings:\n      - {source: late, destination: dead}\n");

    @TempDir
    Path dir;

    private Cli cli;

    /**
     * One edit of {@link #FILE}.
     *
     * @param item what the refusal names; empty for a harmless change
     * @param says a part of the output
     * @param edits pairs of an old and a new text
     */
    private record Change(String item, String says, List<String> edits) {
        String applyTo(String file) {
            String text = file;
            for (int i = 0; i < edits.size(); i += 2) {
                assertThat(text).containsOnlyOnce(edits.get(i));
                text = text.replace(edits.get(i), edits.get(i + 1));
            }
            return text;
        }
    }

    private static Change harmful(String item, String says, String... edits) {
        return new Change(item, says, List.of(edits));
    }

    private static Change harmless(String says, String... edits) {
        return new Change("", says, List.of(edits));
    }

    private static String[] both(String[] edits, String... more) {
        return Stream.concat(Stream.of(edits), Stream.of(more)).toArray(String[]::new);
    }

    private static String[] option(String queue, String option) {
        return new String[] {"{name: " + queue + ",", "{name: " + queue + ", " + option + ","};
    }

    private static String[] limit(String limit) {
        return new String[] {OWN, "{queues: 50, " + limit + "}"};
    }

    private static String[] rule(String scope, String rest) {
        return new String[] {
            RULES, "limitRules: [{scope: '" + scope + "', limit: publish.messagesPerSecond, " + rest + "}]"
        };
    }

    private static String[] policy(String pattern, String definition) {
        return new String[] {
            POLICIES, POLICIES + "      - {name: more, pattern: " + pattern + ", definition: {" + definition + "}}\n"
        };
    }

    private static List<Change> harmfulLimits() {
        String rate = "limit:shop/publish.messagesPerSecond";
        return List.of(
                harmful("limit:shop/storageBytes", "use reached", limit("storageBytes: 10")),
                harmful("limit:shop/connections", "use reached 2", limit("connections: 1")),
                harmful("limit:shop/messageBytes", "an average of", limit("messageBytes: 64")),
                harmful("limit:shop/unackedMessages", "use reached", limit("unackedMessages: 1")),
                harmful(rate, "rate reached", limit("publish.messagesPerSecond: 5")),
                harmful("limit:shop/publish.bytesPerSecond", "rate reached", limit("publish.bytesPerSecond: 20")),
                harmful("limit:shop/deliver.messagesPerSecond", "rate reached", limit("deliver.messagesPerSecond: 2")),
                harmful("limit:shop/operations.perSecond", "to reconnect", limit("operations.perSecond: 1")),
                harmful("limit:shop/queues", "the tenant has 11", OWN, "{queues: 3}"),
                harmful("limit:shop/groups", "the tenant has 3", limit("groups: 2")),
                harmful("plan:gold/storageBytes", "tenant shop: limit storageBytes", "1GB", "1"),
                harmful(
                        "limit:shop/connections",
                        "from 100 to 1",
                        "plan: gold\nlimits: {c",
                        "plan: tiny\nlimits: {connections: 1}\n---\nplan: gold\nlimits: {c",
                        "shop\nplan: gold",
                        "shop\nplan: tiny"),
                harmful(rate + "/queue:amqp/backlog", "rate reached", rule("queue:amqp/backlog", "value: 1")),
                harmful(rate + "/group:amqp", "rate reached", rule("group:amqp", "value: 2")),
                harmful(
                        "limit:shop/deliver.messagesPerSecond/queue:amqp/log",
                        "rate reached",
                        RULES,
                        "limitRules: [{scope: 'queue:amqp/log', limit: deliver.messagesPerSecond, value: 1}]"));
    }

    private static List<Change> harmfulOptions() {
        String orders = "queue:shop/amqp/orders";
        String backlog = "queue:shop/amqp/backlog";
        String ledger = "queue:shop/amqp/ledger";
        return List.of(
                harmful(
                        "group:shop/cache",
                        "it has 100 messages",
                        "name: cache\n",
                        "name: cache\n    storage: memory\n"),
                harmful("group:shop/cache", "disk to memory", "name: cache\n", "name: cache\n    form: transient\n"),
                harmful(orders, "after only 60 ms", option("orders", "ttlMs: 60")),
                harmful(orders, "ttlMs from 0 to 3600", policy("^orders$", "message-ttl: 3600")),
                harmful(orders, "maxMessages from 0 to 5", policy("^orders$", "max-length: 5")),
                harmful(orders, "maxMessages from 0 to 10", option("orders", "maxMessages: 10")),
                harmful(orders, "maxBytes from 0 to 100", option("orders", "maxBytes: 100")),
                harmful(orders, "only 30 ms to ack", option("orders", "ackTimeoutMs: 30")),
                harmful(orders, "first failure", "maxDeliveries: 10", "maxDeliveries: 1"),
                harmful(orders, "dead-letter route", ", deadLetterQueue: dead", ""),
                harmful(orders, "stop or delay", option("orders", "paused: true")),
                harmful(orders, "stop or delay", option("orders", "delayMs: 1h")),
                harmful(backlog, "backlog reached 100", "maxMessages: 100000", "maxMessages: 100"),
                harmful(ledger, "order of deliveries", "ledger, orderByKey: true", "ledger"),
                harmful(ledger, "duplicate detection", ", dedupeHeader: id", ""),
                harmful(ledger, "duplicate detection", option("ledger", "dedupeWindowMs: 300")),
                harmful(ledger, "leads to no queue", option("ledger", "deadLetterExchange: dxl")),
                harmful(ledger, "leads to no queue", policy("^ledger$", "dead-letter-exchange: dxl")),
                harmful(ledger, "leads to no queue", both(option("ledger", "deadLetterExchange: late"), LATE)),
                harmful("queue:shop/amqp/jobs", "has 2 consumers", option("jobs", "consumerMode: single")),
                harmful("queue:shop/amqp/log", "maxAgeMs from 604800000 to 30000", "7d", "30s"),
                harmful("queue:shop/amqp/marked", "removing the label", "{amqp.queue: x}", "{amqp.form: x}"),
                harmful("binding:shop/amqp/events/mail/order.*", "queue mail", "'order.*'", "order.created"),
                harmful("queue:shop/amqp/mail", "dead-letter route", option("mail", "deadLetterExchange: events")),
                harmful("policy:shop/amqp/retry", "queue mail", "^mail$", "^mial$"),
                harmful(
                        "queue:shop/amqp/jobs",
                        "dead-letter route",
                        ", deadLetterExchange: dlx",
                        "",
                        "^mail$",
                        "^(mail|job)$"));
    }

    private static List<Change> harmlessChanges() {
        String viaTopic = "{source: amq.direct, destination: hub, toExchange: true, key: order.paid}\n"
                + "      - {source: hub, destination: orders, key: 'order.#'}";
        return List.of(
                harmless("100 -> 500", "connections: 100", "connections: 500"),
                harmless("100 -> 50", "connections: 100", "connections: 50"),
                harmless("storageBytes", limit("storageBytes: 100MB")),
                harmless("messagesPerSecond", limit("publish.messagesPerSecond: 50000")),
                harmless("largest message is not recorded", limit("messageBytes: 256KB")),
                harmless("storageBytes", "1GB", "1", OWN, "{queues: 50, storageBytes: 1GB}"),
                harmless("gold -> standard", "shop\nplan: gold", "shop\nplan: standard", "1GB", "1"),
                harmless("observed", rule("queue:amqp/backlog", "value: 1, observe: true")),
                harmless("queue:amqp/idle", rule("queue:amqp/idle", "value: 1")),
                harmless("ttlMs", option("orders", "ttlMs: 7d")),
                harmless("expire if its consumers stop for 3600 s", option("orders", "ttlMs: 1h")),
                harmless("maxMessages", "maxMessages: 100000", "maxMessages: 50000"),
                harmless("maxDeliveries", "maxDeliveries: 10", "maxDeliveries: 5"),
                harmless("ackTimeoutMs", option("orders", "ackTimeoutMs: 30m")),
                harmless("maxAgeMs", "7d", "30d"),
                harmless("ttlMs", "idle, orderByKey: true", "idle, ttlMs: 60, maxMessages: 1"),
                harmless("team", "team: a", "team: b"),
                harmless("order.#", "key: order.created", "key: 'order.#'"),
                harmless("zone=eu", "zone: eu, kind: new", "zone: eu"),
                harmless(
                        "hub",
                        "{source: amq.direct, destination: orders, key: order.paid}",
                        viaTopic,
                        "exchanges: [",
                        "exchanges: [{name: hub, type: topic}, "),
                harmless("policy amqp/second-try", "name: retry", "name: second-try"),
                harmless("deadLetterExchange", ", deadLetterExchange: dlx", "", "^mail$", "^(mail|jobs)$"),
                harmless(
                        "deadLetterExchange",
                        "mail, labels",
                        "mail, deadLetterExchange: dlx, labels",
                        "^mail$",
                        "^none$"),
                harmless("disk -> memory", "name: spare\n", "name: spare\n    storage: memory\n"));
    }

    private static List<Change> harmlessMoves() {
        return List.of(
                harmless("deadLetterExchange", option("ledger", "deadLetterExchange: dlx")),
                harmless("deadLetterExchange", both(option("ledger", "deadLetterExchange: late"), BOUND_LATE)),
                harmless("policy amqp/more", both(policy("^ledger$", "dead-letter-exchange: late"), BOUND_LATE)),
                harmless("maxMessages", both(policy("^backlog$", "max-length: 100000"), ", maxMessages: 100000", "")));
    }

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

    /** Leaves {@code orders} empty, and {@code jobs} with two consumers that ack nothing. */
    private void use(Tenant shop, SluiceClient client, Channel channel) throws Exception {
        for (String address : List.of(
                "cache/hits",
                "amqp/orders",
                "amqp/backlog",
                "amqp/ledger",
                "amqp/jobs",
                "amqp/mail",
                "amqp/marked",
                "amqp/log")) {
            try (Publisher publisher = client.publisher(address.split("/")[0])) {
                IntStream.range(0, SENT)
                        .mapToObj(i -> publisher.publish(address.split("/")[1], Message.of("x".repeat(200))))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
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
                Stream.of(harmfulLimits(), harmfulOptions(), harmlessChanges(), harmlessMoves())
                        .flatMap(List::stream)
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

    private void check(Change change) throws Exception {
        String text = change.applyTo(FILE);
        if (change.item.isEmpty()) {
            try {
                assertThat(apply(0, text, "--safe --prune --allow policy:shop/amqp/retry"))
                        .contains(change.says)
                        .doesNotContain("! ");
                TestNode.awaitInForce(node.local(), "shop");
                assertThat(apply(0, text, "--prune --dry-run")).contains("nothing to change");
            } finally {
                apply(0, FILE, "--prune");
            }
            return;
        }
        try {
            assertThat(apply(1, text, "--safe --prune")).contains(change.says, change.item, "nothing was changed");
        } finally {
            assertThat(apply(0, FILE, "--prune")).contains("nothing to change");
        }
        assertThat(apply(0, text, "--prune --dry-run").lines())
                .anyMatch(line -> line.startsWith("! ") && line.contains(change.says));
        apply(0, text, "--safe --prune --dry-run --allow '" + change.item + "'");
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
