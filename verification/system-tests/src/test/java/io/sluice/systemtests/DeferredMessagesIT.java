package io.sluice.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.DeferredMessage;
import io.sluice.client.Delivery;
import io.sluice.client.PreparedChecker.Verdict;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testkit.Tenant;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled and prepared messages with Sluice's three clients and with HTTP. */
@Timeout(90)
class DeferredMessagesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String ODD_ID = "a/b %2F ü?#";

    private static BlockingQueue<Delivery> consume(SluiceClient client, String queue) {
        BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        client.consumer(queue, ConsumerOptions.DEFAULT, delivery -> {
            deliveries.add(delivery);
            delivery.ack();
        });
        return deliveries;
    }

    private static String next(BlockingQueue<Delivery> deliveries) throws InterruptedException {
        return new String(deliveries.take().body(), UTF_8);
    }

    private static Message keyed(String text) {
        return Message.of(text).withKey(text);
    }

    private static void refused(CompletableFuture<?> outcome, String text) {
        assertThatThrownBy(outcome::get).hasMessageContaining(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic", "stream", "state"})
    void onlyDueAndCommittedMessagesEnterAQueueOfAnyType(String form, Tenant tenant) throws Exception {
        tenant.createQueue("g/q", JsonObject.of("form", form).encode());
        SluiceClient client = tenant.connect();
        BlockingQueue<Delivery> deliveries = consume(client, "g/q");
        Publisher publisher = client.publisher("g");
        String cancelled = publisher.schedule("q", keyed("cancelled"), HOUR).get();
        String dropped = publisher.prepare("q", keyed("dropped"), "shop").get();
        String committed = publisher.prepare("q", keyed("committed"), "shop").get();
        assertThat(client.cancel("g/q", cancelled).get()).isEqualTo(DeferralOutcome.CANCELLED);
        assertThat(client.rollBack("g/q", dropped).get()).isEqualTo(DeferralOutcome.ROLLED_BACK);
        assertThat(client.commit("g/q", dropped).get()).isEqualTo(DeferralOutcome.ROLLED_BACK);

        long dueMs = System.currentTimeMillis() + 200;
        String due = publisher
                .schedule("q", keyed("due"), Instant.ofEpochMilli(dueMs))
                .get();
        assertThat(next(deliveries)).isEqualTo("due");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(dueMs);
        assertThat(client.cancel("g/q", due).get()).isEqualTo(DeferralOutcome.TOO_LATE);
        assertThat(client.commit("g/q", committed).get()).isEqualTo(DeferralOutcome.COMMITTED);
        assertThat(next(deliveries)).isEqualTo("committed");
    }

    @Test
    void aMessageReachesThePartitionOfItsKeyOrTheNamedOne(Tenant tenant) throws Exception {
        tenant.createQueue("g/q", "{\"partitions\": 4}");
        SluiceClient client = tenant.connect();
        BlockingQueue<Delivery> deliveries = consume(client, "g/q");
        Publisher publisher = client.publisher("g");
        for (String key : List.of("a", "b", "c", "d", "e", "f")) {
            publisher.publish("q", keyed(key)).get();
            publisher.schedule("q", keyed(key), Duration.ZERO).get();
            assertThat(post(
                            tenant,
                            "schedule",
                            "{'queue':'g/q','body':'','key':'%s','messageId':'%1$s','afterMs':0}".formatted(key)))
                    .isEqualTo(JsonObject.of("confirmed", true));
            for (int i = 0; i < 3; i++) {
                assertThat(deliveries.take().partition()).isEqualTo(Partitions.ofKey(key, 4));
            }
        }
        for (int partition = 0; partition < 4; partition++) {
            publisher
                    .defer("q", keyed("a"), Deferral.afterDelay(ODD_ID, 0).inPartition(partition))
                    .get();
            assertThat(deliveries.take().partition()).isEqualTo(partition);
        }
    }

    @Test
    void aListHasWholeMessagesInPages(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        SluiceClient client = tenant.connect();
        Publisher publisher = client.publisher("g", PublisherOptions.DEFAULT.withCompressAboveBytes(100));
        Message message = Message.of("x".repeat(100_000)).withKey("k").withHeader("h", "v");
        for (int i = 3; i > 0; i--) {
            publisher
                    .defer("q", message, Deferral.afterDelay(ODD_ID + i, i * HOUR.toMillis()))
                    .get();
        }
        CompletableFuture<DeferredMessage.Page> beside = client.listPrepared("g/q", "", 1);
        DeferredMessage.Page first = client.listScheduled("g/q", "", 2).get();
        List<DeferredMessage> all = new ArrayList<>(first.messages());
        all.addAll(client.listScheduled("g/q", first.next(), 2).get().messages());

        assertThat(beside.get()).isEqualTo(new DeferredMessage.Page(List.of(), ""));
        assertThat(all).extracting(DeferredMessage::id).containsExactly(ODD_ID + 1, ODD_ID + 2, ODD_ID + 3);
        assertThat(all.get(0).body()).isEqualTo(message.body());
        assertThat(all.get(0))
                .extracting(DeferredMessage::queue, DeferredMessage::key, DeferredMessage::headers)
                .containsExactly("g/q", "k", Map.of("h", "v"));
    }

    @Test
    void anotherInstanceDecidesWhatAProducerHasLeft(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        try (SluiceClient producer = tenant.connect()) {
            Publisher publisher = producer.publisher("g");
            for (String id : List.of("throws", "UNKNOWN", "ROLL_BACK", "COMMIT")) {
                publisher
                        .defer("q", Message.of(id), Deferral.prepared(id, "shop", 0))
                        .get();
            }
        }
        SluiceClient client = tenant.connect();
        client.checker("g", "shop", message -> Verdict.valueOf(message.id()));

        assertThat(next(consume(client, "g/q"))).isEqualTo("COMMIT");
        assertThat(client.listPrepared("g/q", "", 10).get().messages())
                .extracting(each -> each.id() + each.checkCount())
                .containsExactly("throws1", "UNKNOWN1");
    }

    private static String key(Tenant tenant, String name, String permission) throws IOException {
        String request =
                JsonObject.of("name", name, "permissions", List.of(permission)).encode();
        return new JsonObject(node.local().admin("POST", "/v1/tenants/" + tenant.name() + "/keys", request))
                .getString("key");
    }

    @Test
    void aKeyNeedsItsPermissionsAndChecksOnlyItsOwnMessages(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        tenant.connect()
                .publisher("g")
                .defer("q", keyed("a"), Deferral.prepared("a", "shop", 0))
                .get();
        try (SluiceClient reader = node.connect(tenant.name(), key(tenant, "reader", "consume:g/*"));
                SluiceClient writer = node.connect(tenant.name(), key(tenant, "writer", "publish:g/*"))) {
            refused(reader.commit("g/q", "a"), "FORBIDDEN");
            refused(writer.listPrepared("g/q", "", 1), "FORBIDDEN");
            assertThatThrownBy(() -> writer.checker("other", "shop", any -> Verdict.COMMIT))
                    .hasMessageContaining("FORBIDDEN");

            writer.publisher("g")
                    .defer("q", keyed("b"), Deferral.prepared("b", "shop", 0))
                    .get();
            writer.checker("g", "shop", any -> Verdict.COMMIT);
            assertThat(next(consume(reader, "g/q"))).isEqualTo("b");
            assertThat(writer.rollBack("g/q", "a").get()).isEqualTo(DeferralOutcome.ROLLED_BACK);
        }
    }

    @Test
    void aCheckNeedsThePermissionForTheQueueOfTheMessage(Tenant tenant) throws Exception {
        tenant.createQueue("g/secret");
        tenant.createQueue("g/q");
        try (SluiceClient wide = node.connect(tenant.name(), key(tenant, "app", "publish:g/*"))) {
            // More forbidden messages are overdue than one poll takes.
            Publisher publisher = wide.publisher("g");
            for (int i = 0; i < 12; i++) {
                publisher
                        .defer("secret", keyed("s"), Deferral.prepared("s" + i, "shop", 0))
                        .get();
            }
            publisher.defer("q", keyed("q"), Deferral.prepared("q", "shop", 0)).get();
        }
        node.local().admin("DELETE", "/v1/tenants/" + tenant.name() + "/keys/app", "");
        try (SluiceClient narrow = node.connect(tenant.name(), key(tenant, "app", "publish:g/q"))) {
            BlockingQueue<String> asked = new LinkedBlockingQueue<>();
            narrow.checker("g", "shop", message -> {
                asked.add(message.id());
                return Verdict.COMMIT;
            });
            assertThat(asked.take()).isEqualTo("q");
        }
    }

    @Test
    void badInputIsRefusedAlone(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        SluiceClient client = tenant.connect();
        Publisher publisher = client.publisher("g");
        publisher
                .defer("q", keyed("a"), Deferral.afterDelay("a", HOUR.toMillis()))
                .get();

        refused(publisher.defer("q", keyed("a"), Deferral.afterDelay("a", 1)), "ALREADY_EXISTS");
        refused(publisher.defer("q", keyed("a"), Deferral.afterDelay("ü".repeat(128), 1)), "256 bytes");
        refused(publisher.schedule("q", keyed("a"), Instant.ofEpochMilli(1_800_000_000)), "not seconds");
        refused(publisher.schedule("q", keyed("a"), Instant.now().plus(Duration.ofDays(4_000))), "ten years");
        refused(publisher.schedule("none", keyed("a"), HOUR), "NOT_FOUND");
        refused(client.cancel("g/none", "a"), "NOT_FOUND");
        refused(client.listScheduled("g/q", "page 2", 1), "cursor");
        assertThatThrownBy(() -> client.cancel("g/q", "")).isInstanceOf(IllegalArgumentException.class);

        assertThat(client.commit("g/q", "a").get()).isEqualTo(DeferralOutcome.UNKNOWN);
        assertThat(client.cancel("g/q", "a").get()).isEqualTo(DeferralOutcome.CANCELLED);
    }

    @Test
    void aVerticleSchedulesPreparesAndChecks(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        BlockingQueue<Delivery> deliveries = consume(tenant.connect(), "g/q");
        Vertx vertx = Vertx.vertx();
        try {
            VertxClient client =
                    VertxSluice.connectAsync(vertx, tenant.options().build()).await();
            VertxPublisher<Object> publisher = client.publisher("g/q").await();
            String id = publisher.schedule(keyed("cancelled"), HOUR).await();
            assertThat(client.listScheduled("g/q", "", 5).await().messages()).hasSize(1);
            assertThat(client.cancel("g/q", id).await()).isEqualTo(DeferralOutcome.CANCELLED);
            publisher.defer(keyed("checked"), Deferral.prepared("a", "shop", 0)).await();
            client.checker("g", "shop", message -> Future.succeededFuture(Verdict.COMMIT))
                    .await();

            assertThat(next(deliveries)).isEqualTo("checked");
        } finally {
            vertx.close().await();
        }
    }

    private static JsonObject post(Tenant tenant, String op, String json) throws Exception {
        String login = Base64.getEncoder().encodeToString((tenant.name() + ":" + tenant.key()).getBytes(UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.local().http() + "/messages/" + op))
                .header("Authorization", "Basic " + login)
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return new JsonObject(
                HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    @Test
    void httpCallsSchedulePrepareCheckAndDecide(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        String named = "{'queue':'g/q','messageId':'" + ODD_ID + "'";
        post(tenant, "schedule", named + ",'body':'later','afterMs':3600000}");
        String prepare = named + ",'body':'now','owner':'shop','checkAfterMs':0,'producer':'p','seq':1}";
        post(tenant, "prepare", prepare);
        assertThat(post(tenant, "prepare", prepare)).as("a repeat").isEqualTo(JsonObject.of("confirmed", true));

        assertThat(post(tenant, "listScheduled", "{'queue':'g/q'}").encode()).contains(ODD_ID, "later");
        assertThat(post(tenant, "checkPrepared", "{'group':'g','owner':'shop'}").encode())
                .contains(ODD_ID, "g/q", "now");
        assertThat(post(tenant, "listPrepared", "{'queue':'g/q'}").encode()).contains("\"checkCount\":1");
        assertThat(post(tenant, "cancel", named + "}")).isEqualTo(JsonObject.of("outcome", "cancelled"));
        assertThat(post(tenant, "commit", named + "}")).isEqualTo(JsonObject.of("outcome", "committed"));
        assertThat(post(tenant, "rollBack", named + "}")).isEqualTo(JsonObject.of("outcome", "committed"));
        assertThat(post(tenant, "receive", "{'queue':'g/q','waitMs':60000}").encode())
                .contains("\"body\":\"now\"");

        for (String wrong :
                List.of("", ",'afterMs':1,'atMs':1", ",'atMs':1800000000", ",'afterMs':-1", ",'afterMs':1,'ack':[]")) {
            assertThat(post(tenant, "schedule", named + ",'body':''" + wrong + "}")
                            .getInteger("status"))
                    .as(wrong)
                    .isEqualTo(400);
        }
        assertThat(post(tenant, "prepare", named + ",'body':'','owner':'shop','afterMs':1}")
                        .getString("detail"))
                .contains("afterMs does not apply to prepare");
        assertThat(post(tenant, "cancel", "{'queue':'g/q','messageId':''}").getInteger("status"))
                .isEqualTo(400);
        assertThat(post(tenant, "listPrepared", "{'queue':'q'}").getInteger("status"))
                .isEqualTo(404);
    }

    @Test
    void httpCallsReplaceAndRepeat(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        String replace = "{'queue':'g/q','messageId':'a','body':'','afterMs':3600000,'producer':'p','seq':%d}";
        List<String> outcomes = new ArrayList<>();
        for (int seq : new int[] {1, 2, 1}) {
            outcomes.add(post(tenant, "replace", replace.formatted(seq)).getString("outcome"));
        }
        assertThat(outcomes).containsExactly("scheduled", "replaced", "scheduled");
        String yearly = "{'queue':'g/q','messageId':'r','body':'','cron':'@yearly'";
        assertThat(post(tenant, "repeat", yearly + ",'timezone':'Asia/Tokyo'}").getString("detail"))
                .contains("no field timezone");
        assertThat(post(tenant, "schedule", yearly.replace("'r'", "'once'") + ",'afterMs':0}")
                        .encode())
                .contains("Use the operation repeat");
        post(tenant, "repeat", yearly + "}");
        assertThat(post(tenant, "listSchedules", "{'queue':'g/q'}").encode()).contains("\"zone\":\"UTC\"");
    }

    @Test
    void aLateRepeatOfACancelSparesTheNextMessageWithItsId(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        SluiceClient client = tenant.connect();
        Publisher publisher = client.publisher("g");
        Deferral later = Deferral.afterDelay("a", HOUR.toMillis());
        String cancel = "{'queue':'g/q','messageId':'a','token':%s}";
        for (int i = 0; i < 2; i++) {
            publisher.defer("q", keyed("a"), later).get();
            assertThat(post(tenant, "cancel", cancel.formatted((1L << 53) - 1)))
                    .isEqualTo(JsonObject.of("outcome", "cancelled"));
        }
        assertThat(client.listScheduled("g/q", "", 1).get().messages()).hasSize(1);
        assertThat(post(tenant, "cancel", cancel.formatted(1L << 53)).getString("detail"))
                .contains("token must be");

        // Each new decision has a token of its own.
        for (int i = 0; i < 2; i++) {
            client.cancel("g/q", "a").get();
            publisher.defer("q", keyed("a"), later).get();
        }
    }

    @Test
    void aPageAboveTheClientsFrameLimitFailsItsCall(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        byte[] body = new byte[5_000];
        new Random(1).nextBytes(body);
        tenant.connect()
                .publisher("g")
                .defer("q", Message.of(body), Deferral.prepared("a", "shop", 0))
                .get();
        try (SluiceClient small =
                SluiceClient.connect(tenant.options().maxFrameBytes(4_096).build())) {
            refused(small.listPrepared("g/q", "", 1), "maxFrameBytes, which is 4096: raise it");
            assertThatThrownBy(() -> small.checker("g", "shop", any -> Verdict.COMMIT))
                    .hasMessageContaining("maxFrameBytes");
            assertThat(small.rollBack("g/q", "a").get()).isEqualTo(DeferralOutcome.ROLLED_BACK);
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void theScriptOfAClientPasses(Language language, Tenant tenant) throws Exception {
        language.assumeInstalled();
        tenant.createQueue("g/work");
        tenant.createQueue("g/split", "{\"partitions\": 4}");
        try (ClientScript script = new ClientScript(language, "deferred", Map.of("SLUICE_URL", tenant.url()))) {
            assertThat(script.awaitEnd()).containsExactly("closed");
            assertThat(script.exitCode()).isZero();
        }
    }

    @Test
    void messagesOutcomesAndCheckersOutlastARestart(@TempDir Path data) throws Exception {
        try (TestNode own = TestNode.start(data, "--cluster-name", "restarting");
                SluiceClient client = own.connect("acme", own.onboard("acme", new JsonObject(), "g/q"))) {
            Publisher publisher = client.publisher("g");
            String waiting = publisher.schedule("q", keyed("waiting"), HOUR).get();
            String dropped = publisher.prepare("q", keyed("dropped"), "nobody").get();
            client.rollBack("g/q", dropped).get();
            client.checker("g", "shop", any -> Verdict.COMMIT);

            own.restart();

            assertThat(client.cancel("g/q", waiting).get()).isEqualTo(DeferralOutcome.CANCELLED);
            assertThat(client.commit("g/q", dropped).get()).isEqualTo(DeferralOutcome.ROLLED_BACK);
            publisher
                    .defer("q", keyed("checked"), Deferral.prepared("a", "shop", 0))
                    .get();
            assertThat(next(consume(client, "g/q"))).isEqualTo("checked");
        }
    }
}
