package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Checkpoint;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators do with a queue whose four partitions are in two shards. */
@Timeout(240)
class PartitionOperationsIT {
    private static final String QUEUE = "/groups/g/queues/q";
    private static final int PARTITIONS = 4;
    private static final int EACH = 3;
    private static final int ALL = PARTITIONS * EACH;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "2");

    private static final TestNode node = new TestNode(sluice);

    @TempDir
    Path dir;

    private Tenant shop;

    @BeforeEach
    void take(Tenant tenant) {
        shop = tenant;
    }

    private JsonObject admin(String method, String path, String body) {
        return TestNode.admin(node.local(), method, "/v1/tenants/" + shop.name() + path, body.replace('\'', '"'));
    }

    private String run(String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, shop.name(), shop.key()).call(words);
        TestNode.awaitInForce(node.local(), shop.name());
        return ended.out() + ended.err();
    }

    private String asTenant(String path) throws Exception {
        String login =
                Base64.getEncoder().encodeToString((shop.name() + ":" + shop.key()).getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.local().http() + path))
                .header("Authorization", "Basic " + login)
                .build();
        HttpClient client = HttpClient.newHttpClient();
        HttpResponse<String> answer = Eventually.succeeds(() -> {
            HttpResponse<String> tried = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(tried.statusCode()).isNotIn(429, 503);
            return tried;
        });
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private void fill(String options) {
        admin(
                "PUT",
                "/groups/g",
                "{'queues':[{'name':'dead','partitions':4},{'name':'q','partitions':4" + options + "}]}");
        TestNode.awaitInForce(node.local(), shop.name());
        try (SluiceClient client = shop.connect()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                try (Publisher publisher = client.publisher("g~" + partition)) {
                    for (int i = 0; i < EACH; i++) {
                        publisher
                                .publish("q", Message.of("m" + partition + "_" + i))
                                .join();
                    }
                }
            }
        }
    }

    private long depth(String queue) throws IOException {
        return node.queue(shop.name(), queue).getLong("depth");
    }

    private JsonObject subscription(String group) {
        return admin("GET", "/groups/" + group + "/queues/q/subscriptions", "")
                .getJsonArray("subscriptions")
                .getJsonObject(0);
    }

    @Test
    void listsAndMetricsShowOneQueue() throws Exception {
        fill("");
        assertThat(run("queue get g/q")).contains("depth: 12").containsPattern("3 +[01] +ready +3 ");
        assertThat(run("queue list " + shop.name())).containsPattern("g/q +12 ").doesNotContain("~");
        assertThat(asTenant("/v1/tenants/" + shop.name() + QUEUE))
                .contains("partitionFigures")
                .doesNotContain("shard");
        assertThat(asTenant("/v1/tenants/" + shop.name() + "/metrics"))
                .containsPattern("queue_waiting.*g/q.* 12")
                .doesNotContain("~");
        assertThat(asTenant("/api/queues")).contains("\"messages\":12").doesNotContain("~");
        Eventually.succeeds(() -> assertThat(node.local().admin("GET", "/metrics", ""))
                .contains("sluice_queue_waiting{partition=\"0\",queue=\"g/q\"", "{partition=\"3\",queue=\"g/q\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'form':'stream'", ",'form':'topic','subscriptions':{'s':'#'}"})
    void pagesAndSearchesCrossPartitions(String options) throws Exception {
        fill(options);
        assertThat(bodies("limit=2")).hasSize(ALL).isSorted().doesNotHaveDuplicates();
        assertThat(bodies("limit=1&text=_1")).containsExactly("m0_1", "m1_1", "m2_1", "m3_1");
        assertThat(run("queue peek g~0/q")).contains("PARTITION", "m0_2").doesNotContain("m1_");
    }

    private List<String> bodies(String query) throws Exception {
        List<String> bodies = new ArrayList<>();
        Long after = 0L;
        while (after != null) {
            JsonObject page = new JsonObject(
                    asTenant("/v1/tenants/" + shop.name() + QUEUE + "/messages?" + query + "&after=" + after));
            page.getJsonArray("messages").forEach(each -> bodies.add(((JsonObject) each).getString("body")));
            after = page.getLong("next");
        }
        return bodies;
    }

    @Test
    void dropsAreCountedAndReachWhatTheAddressMeans() throws Exception {
        fill("");
        assertThat(run("queue put g/q --set ttlMs=1 --dry-run")).contains("! g~0/q", "! g~3/q");
        assertThat(run("queue discard g/q --position 1")).contains("g~0/q");
        assertThat(run("queue pause g~1/q")).contains("name the group 'g'");
        assertThat(run("queue purge g~9/q --yes")).contains("has a partition 9");
        long position = admin("GET", QUEUE + "/messages", "")
                .getJsonArray("messages")
                .getJsonObject(ALL - 1)
                .getLong("position");
        assertThat(run("queue discard g~3/q --position " + position)).contains("discarded 1 of 1");
        run("queue purge g~0/q --yes");
        assertThat(depth("g/q")).isEqualTo(8);
        assertThat(run("group delete g --purge --dry-run")).contains("g: is deleted with 8 messages");
        assertThat(run("queue purge g/q --yes")).contains("g/q: the purge drops 8 messages");
        assertThat(depth("g/q")).isZero();
    }

    @Test
    void aSubscriptionIsOne() throws Exception {
        fill(",'form':'stream','subscriptions':{'s':'#'}");
        assertThat(subscription("g").getMap()).containsEntry("lag", ALL).doesNotContainKey("offset");
        run("queue pause g/q --subscription s");
        assertThat(subscription("g~3").getBoolean("paused")).isTrue();
        assertThat(run("queue purge g/q --subscription s --yes"))
                .contains("drops 12 messages", "g~3/q --subscription s --to 1");
        assertThat(run("queue seek g/q --subscription s --to 2")).contains("its own offsets");
        run("queue seek g~0/q --subscription s --to 2");
        assertThat(subscription("g").getLong("lag")).isEqualTo(2);
        run("queue seek g/q --subscription s --to earliest");
        assertThat(subscription("g").getLong("lag")).isEqualTo(ALL);
        assertThat(run("queue seek g/q --subscription s --to latest --dry-run")).contains("skips up to 12 messages");
        run("queue put g/q --subscription t=#");
        run("queue delete g/q --subscription s --yes");
        assertThat(subscription("g").getString("name")).isEqualTo("t");
    }

    @Test
    void aRedriveSharesItsCountAndRate() throws Exception {
        fill(",'deadLetterQueue':'dead','overflow':'dead-letter','maxMessages':1");
        node.awaitHeld(shop.name(), "g/dead", 8);
        run("queue put g/q --set maxMessages=100");
        run("queue put g/single");
        assertThat(run("queue redrive g/dead --to single")).contains("give queue 'single' 4 partitions");
        assertThat(run("queue redrive g/dead --per-second 3")).contains("allow 4");
        assertThat(run("queue redrive g/dead --count 2 --where 'a = 1'")).contains("count of matches");
        assertThat(run("queue redrive g/dead --count 5 --per-second 101")).contains("sent back 5 messages");
        assertThat(node.queue(shop.name(), "g/dead").getJsonObject("redrive").getInteger("messagesPerSecond"))
                .isEqualTo(101);
        assertThat(run("queue redrive g/dead --count 1")).contains("sent back 1 messages");
        assertThat(run("queue redrive g/dead")).contains("sent back 2 messages");
        assertThat(List.of(depth("g/q"), depth("g~3/q"))).containsExactly(12L, 3L);
    }

    @Test
    void aRedriveByPositionRespondsAfterItsMessageHasArrived() throws Exception {
        fill("");
        int count = 0;
        for (Object each : admin("GET", QUEUE + "/messages", "").getJsonArray("messages")) {
            JsonObject message = (JsonObject) each;
            String group = "g~" + message.getInteger("partition");
            admin(
                    "POST",
                    "/groups/" + group + "/queues/q/redrive",
                    "{'to':'dead','positions':[" + message.getLong("position") + "]}");
            assertThat(admin("GET", "/groups/g/queues/dead/messages", "").getJsonArray("messages"))
                    .hasSize(++count);
        }
        assertThat(count).isEqualTo(ALL);
    }

    @Test
    void aHoldOfExpiryReachesEachPartition() throws Exception {
        fill(",'ttlMs':3600000");
        assertThat(admin("POST", "/expiry/hold?queue=g/q", "").getInteger("heldQueues"))
                .isOne();
        run("queue put g/q --set ttlMs=1");
        assertThat(admin("GET", "/expiry", "").encode()).contains("\"queue\":\"g/q\",\"overdue\":12");
        admin("POST", "/expiry/release?queue=g/q", "");
        node.awaitEmpty(shop.name(), "g/q");
    }

    private List<String> policies(String queue, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(number -> admin("GET", "/groups/g~" + number + "/queues/" + queue, ""))
                .map(view -> view.getString("policy", "none"))
                .toList();
    }

    @Test
    void eachPartitionFollowsItsPolicy() throws Exception {
        fill("");
        String policy = "{'name':'p','pattern':'^q','definition':{'max-length':2}}";

        assertThat(admin("POST", "/groups/g/policies?dryRun=true", policy).encode())
                .contains("g~0/q: its new length limit drops 1 of 3", "g~3/q: its new length limit drops 1 of 3");
        admin("POST", "/groups/g/policies", policy);
        node.awaitHeld(shop.name(), "g/q", 8);
        assertThat(admin("GET", QUEUE, "").getJsonObject("policyOptions").getLong("maxMessages"))
                .isEqualTo(2);
        admin(
                "POST",
                "/groups/g/policies",
                "{'name':'strong','pattern':'^q','priority':1,'definition':{'max-length':9}}");
        admin("PUT", "/groups/g", "{'queues':[{'name':'q','partitions':6},{'name':'q2','partitions':2}]}");
        TestNode.awaitInForce(node.local(), shop.name());
        assertThat(policies("q", 6)).containsOnly("strong");
        assertThat(policies("q2", 2)).containsOnly("strong");

        admin("DELETE", QUEUE, "");
        admin("POST", "/groups/g/policies/delete", "{'name':'strong'}");
        run("queue undelete g/q");
        assertThat(policies("q", 6)).containsOnly("p");
        admin("POST", "/groups/g/policies/delete", "{'name':'p'}");
        assertThat(policies("q", 6)).containsOnly("none");
    }

    @Test
    void aDeadLetterExchangeOfAPolicyIsRefusedWithItsRemedy() throws Exception {
        fill("");
        String put = "policy put g/p --pattern ^q --set dead-letter-exchange=x";
        assertThat(run(put)).contains("give the queue a deadLetterQueue");

        admin("PATCH", QUEUE, "{'deadLetterQueue':'dead'}");

        admin("POST", "/groups/g/policies", "{'name':'p','pattern':'^q','definition':{'dead-letter-exchange':'x'}}");
        assertThat(run("queue put g/q2 --set partitions=2")).contains("policy 'p' would change queue g/q2");
        assertThat(run("queue put g/q --set deadLetterQueue=")).contains("cannot have a dead-letter-exchange");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noSubscriptionMissesAMessageWhileItsTopicGrows(int before) throws Exception {
        admin(
                "PUT",
                "/groups/g",
                "{'queues':[{'name':'q','form':'topic','subscriptions':{'declared':'#'},'partitions':" + before
                        + "}]}");
        TestNode.awaitInForce(node.local(), shop.name());
        ConsumerOptions absent =
                ConsumerOptions.DEFAULT.withSubscription("absent").withDurable(true);
        List<String> sent = new ArrayList<>();
        try (SluiceClient client = shop.connect();
                Publisher direct = client.publisher("g");
                Publisher named = client.publisher("g", PublisherOptions.DEFAULT.withProducerName("n"));
                Inbox unnamed = Inbox.of(client, "g/q");
                Inbox filtered = Inbox.of(client, "g/q", ConsumerOptions.DEFAULT.withFilter("odd.*"))) {
            client.consumer("g/q", absent.withFilter("odd.*"), Delivery::ack).close();
            var grown = CompletableFuture.runAsync(() -> admin("PATCH", QUEUE, "{'partitions':5}"));
            for (int left = 40; left > 0; left -= grown.isDone() ? 1 : 0) {
                String key = (sent.size() % 2 == 0 ? "even." : "odd.") + sent.size();
                (sent.size() % 3 == 0 ? named : direct)
                        .publish("q", Message.of(key).withKey(key))
                        .join();
                sent.add(key);
            }
            grown.join();
            List<String> odd =
                    sent.stream().filter(key -> key.startsWith("odd")).toList();

            assertThat(depth("g~4/q")).isPositive();
            assertThat(admin("GET", "/groups/g~4/queues/q/subscriptions", "").encode())
                    .contains("absent");
            assertThat(unnamed.take(sent.size())).hasSameElementsAs(sent);
            assertThat(filtered.take(odd.size())).hasSameElementsAs(odd);
            try (Inbox returned = Inbox.of(client, "g/q", absent);
                    Inbox declared = Inbox.of(client, "g/q", ConsumerOptions.DEFAULT.withSubscription("declared"));
                    Inbox later = Inbox.of(client, "g~4/q")) {
                assertThat(returned.take(odd.size())).hasSameElementsAs(odd);
                assertThat(declared.take(sent.size())).hasSameElementsAs(sent);
                client.publisher("g~4").publish("q", Message.of("new")).join();
                assertThat(later.take(1)).containsExactly("new");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "work"})
    void aChangeThatStopsARunningSinkNeedsForce(String form) throws Exception {
        admin(
                "PUT",
                "/groups/g",
                "{'queues':[{'name':'positions','form':'state'},{'name':'q','form':'" + form + "'}]}");
        TestNode.awaitInForce(node.local(), shop.name());
        ConsumerOptions options = ConsumerOptions.DEFAULT.withExclusive(true);
        String preview = QUEUE + "?dryRun=true";
        try (SluiceClient client = shop.connect();
                Inbox sink =
                        Inbox.of(client, "g/q", form.equals("work") ? options : options.withSubscription("mirror"))) {
            assertThat(admin("PATCH", preview, "{'partitions':2}").encode()).doesNotContain("sink");

            try (Checkpoint held =
                    Checkpoint.open(client, "g/positions", Checkpoint.create(client, "g/positions", "mirror"))) {
                assertThat(admin("PATCH", preview, "{'partitions':2}").encode())
                        .contains("mirror", "a sink cannot read");
                assertThat(admin("PATCH", preview, "{'form':'topic'}").encode()).contains("start it with form 'topic'");
                assertThat(admin("PATCH", "/groups/g/queues/positions?dryRun=true", "{'form':'topic'}")
                                .encode())
                        .contains("keep their positions there (mirror)");
                assertThat(run("queue put g/q --set partitions=2")).contains("--force");
                assertThat(admin("GET", QUEUE, "").getInteger("partitions", 1)).isOne();
            }
        }
    }

    @Test
    void filesSeeNoSiblingsAndGrowthNeedsForce() throws Exception {
        fill(",'orderByKey':true");
        String exported = run("export --definitions " + shop.name());
        assertThat(exported).contains("partitions: 4").doesNotContain("~");
        Path file = Files.writeString(dir.resolve("shop.yaml"), exported.replaceAll(" *partitions: 4\n", ""));
        assertThat(run("apply --prune --confine -f " + file)).contains("nothing to change");
        Files.writeString(file, exported.replace("partitions: 4", "partitions: 8"));
        assertThat(run("apply --dry-run -f " + file))
                .contains("g/q: with 8 partitions in place of 4, about 50 % of the message keys");
        assertThat(run("apply -f " + file)).contains("--force");
        run("apply --force --keep-messages -f " + file);
        assertThat(List.of(depth("g/q"), depth("g~7/q"))).containsExactly(12L, 0L);
    }

    @Test
    void messagesOutlastMoveUndeletionExportRestoreAndRecovery() throws Exception {
        fill("");
        admin("POST", "/groups/g/policies", "{'name':'p','pattern':'^[qr]$','definition':{'max-length':9}}");
        assertThat(run("queue delete g/q --yes")).contains("12 messages");
        TestNode.move(
                node.local(),
                shop.name(),
                "g~3",
                1 - admin("GET", "/groups/g~3", "").getInteger("shard"));
        node.killAndRestart();
        assertThat(run("queue undelete g/q --as r")).contains("messages: 12");
        run("group delete g --yes");
        assertThat(run("group undelete g --as h")).contains("messages: 12");
        Path archive = dir.resolve("shop.sluice");
        run("tenant export " + shop.name() + " --file " + archive);
        assertThat(run("tenant import --as copy --json --file " + archive)).contains("\"groups\":1", "\"messages\":12");
        node.awaitHeld("copy", "h/r", ALL);
        assertThat(node.queue("copy", "h~3/r").getString("policy")).isEqualTo("p");

        run("backup " + dir.resolve("backups"));
        NodeProcess.Ended ended = NodeProcess.run(
                "restore",
                dir.resolve("backups").toString(),
                dir.resolve("restored").toString(),
                "--secret",
                node.local().data().resolve("cluster.secret").toString(),
                "--nodes",
                "n1");
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        ended = NodeProcess.run(
                "recover",
                dir.resolve("restored").toString(),
                dir.resolve("recovered").toString(),
                "--nodes",
                "n1",
                "--accept-loss");
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        sluice.cluster().kill(0);
        try (TestNode restored = TestNode.start(dir.resolve("recovered"), "--log-shards", "2");
                SluiceClient client = restored.connect(shop.name(), shop.key());
                Inbox inbox = Inbox.of(client, "h/r")) {
            assertThat(inbox.take(ALL)).doesNotHaveDuplicates();
            assertThat(restored.queue(shop.name(), "h~3/r").getString("policy")).isEqualTo("p");
        } finally {
            sluice.cluster().start(0);
        }
    }

    @Test
    void aPurgeOfPartitionZeroNeitherCountsNorDropsWhatWaitsForOthers() throws Exception {
        fill(",'maxMessages':3");
        String key = IntStream.range(0, 99)
                .mapToObj(i -> "k" + i)
                .filter(each -> Partitions.ofKey(each, PARTITIONS) == 1)
                .findFirst()
                .orElseThrow();
        try (SluiceClient client = shop.connect();
                Publisher named = client.publisher("g", PublisherOptions.DEFAULT.withProducerName("n"))) {
            named.transaction()
                    .publish("q", Message.of("waits").withKey(key))
                    .commit()
                    .join();
        }

        assertThat(run("queue purge g~0/q --yes")).contains("drops 3 messages");
        assertThat(admin("GET", QUEUE, "").getLong("forwarding")).isEqualTo(1);
    }
}
