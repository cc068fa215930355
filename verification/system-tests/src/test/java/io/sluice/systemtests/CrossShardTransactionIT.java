package io.sluice.systemtests;

import static io.sluice.systemtests.Billing.BILLS;
import static io.sluice.systemtests.Billing.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Confirmation;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.Receipt;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions whose acks and results are in different shards, through each kind of client. */
@Timeout(180)
@VertxTest
class CrossShardTransactionIT {

    @TempDir
    static Path dir;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "2");

    private static final TestNode node = new TestNode(sluice);
    private static int tenantCount;

    private final BlockingQueue<Delivery> orders = new LinkedBlockingQueue<>();
    private Billing billing;
    private SluiceClient client;

    @BeforeEach
    void connect() throws IOException {
        billing = Billing.onboard(node.local(), "billing-" + ++tenantCount);
        client = node.connect(billing.tenant(), billing.key());
        Billing.order(client, 2);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    /** It may not publish in the group of the orders. */
    private String workerKey() throws IOException {
        JsonObject key = new JsonObject()
                .put("name", "worker")
                .put("permissions", List.of("consume:" + ORDERS, "publish:bills/*"));
        return new JsonObject(node.local().admin("POST", billing.path("keys"), key.encode())).getString("key");
    }

    private void assertBilled(int count) {
        node.awaitEmpty(billing.tenant(), ORDERS);
        assertThat(Billing.drain(client)).containsExactlyInAnyOrderElementsOf(Billing.expected(count));
    }

    private static void assertRefused(Transaction transaction, ErrorCode code, String text) {
        assertThatThrownBy(transaction.commit()::join)
                .cause()
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        PublishRejectedException.class,
                        e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void refusalsChangeNothingAndAConflictReleasesTheRest() throws Exception {
        try (SluiceClient worker = node.connect(billing.tenant(), workerKey())) {
            worker.consumer(ORDERS, ConsumerOptions.DEFAULT, orders::add);
            Delivery first = orders.take();
            Message any = Message.of("x");
            assertRefused(Billing.bill(worker, first).publish(ORDERS, any), ErrorCode.FORBIDDEN, "may not publish");
            assertRefused(Billing.bill(worker, first).publish("bills/none", any), ErrorCode.NOT_FOUND, "none");
            assertRefused(worker.publisher("bills").transaction().ack(first), ErrorCode.FORBIDDEN, "different shards");
            assertThatThrownBy(() -> client.transaction().ack(first)).hasMessageContaining("same client");

            Billing.bill(worker, first).commit().join();
            assertRefused(Billing.bill(worker, orders.take()).ack(first), ErrorCode.CONFLICT, "nothing was stored");
            Delivery again = orders.take();
            assertThat(again.deliveryCount()).isEqualTo(2);
            worker.transaction().ack(again).commit().join();
        }
        assertBilled(1);
    }

    @Test
    void resultsWaitForAFullQueueOverARestart() throws Exception {
        node.define(
                billing.tenant(), BILLS, new JsonObject().put("maxMessages", 1).put("overflow", "reject"));
        for (int i = 0; i < 2; i++) {
            Receipt order = client.receiver(ORDERS).receive(1, 60_000).get(0).receipt();
            client.transaction()
                    .ack(order)
                    .publish(BILLS, Message.of("bill " + i))
                    .commit()
                    .join();
        }
        node.killAndRestart();
        Eventually.holds(
                () -> node.local().admin("GET", billing.path("events"), "").contains("forwarding-stalled"),
                () -> "no event names the full queue");
        assertThat(node.local().admin("GET", "/metrics", "")).contains("sluice_forwarding_stalls_total{");
        assertBilled(2);
    }

    @Test
    void resultsForAnErasedGroupAreDroppedAndCounted() throws Exception {
        node.define(
                billing.tenant(), BILLS, new JsonObject().put("maxBytes", 2_000).put("overflow", "reject"));
        client.publisher("orders")
                .transaction()
                .publish(BILLS, Message.of(new byte[3_000]))
                .commit()
                .join();
        node.local().admin("DELETE", billing.path("groups/bills") + "?purge=true", "");
        String dropped = "sluice_dropped_total{reason=\"deleted\",tenant=\"" + billing.tenant() + "\"} 1";
        Eventually.holds(() -> node.local().admin("GET", "/metrics", "").contains(dropped), () -> "no " + dropped);
    }

    @Test
    void jsonSettlesWithAnyOutcomeAndNamesWrongFields(Vertx vertx) throws Exception {
        try (JsonClient json = new JsonClient(vertx, node.local().ws()).login(billing.tenant(), billing.key())) {
            json.send("subscribe", new JsonObject().put("queue", ORDERS));
            json.await("subscribed");
            JsonObject first =
                    JsonObject.of("consumer", json.await("deliver").getInteger("consumer"), "tags", List.of(1));
            JsonObject second = first.copy()
                    .put("tags", List.of(json.await("deliver").getLong("tag")))
                    .put("outcome", "discard");
            JsonObject bill = JsonObject.of("queue", BILLS);
            JsonObject request = JsonObject.of(
                    "id", 1, "group", "orders", "settle", List.of(first, second), "publish", List.of(bill));
            json.send("transaction", request);
            assertThat(json.await("error").getString("message")).contains("publish[0]: body is missing");
            bill.put("body", "bill 0");
            json.send("transaction", request);
            json.await("confirm");
        }
        assertBilled(1);
    }

    @ParameterizedTest
    @EnumSource
    void scriptsCommitFromTheirHandlers(ClientScript.Language language) throws Exception {
        language.assumeInstalled();
        node.define(billing.tenant(), ORDERS, new JsonObject().put("redeliveryDelayMs", 0));
        Map<String, String> settings =
                Map.of("SLUICE_URL", node.local().http(), "SLUICE_TENANT", billing.tenant(), "SLUICE_KEY", workerKey());
        try (ClientScript script = new ClientScript(language, "transaction", settings)) {
            assertThat(script.awaitEnd()).containsExactly("closed");
        }
        assertBilled(2);
    }

    @ParameterizedTest
    @EnumSource
    void scriptsCommitInThePartitionOfTheirAck(ClientScript.Language language) throws Exception {
        language.assumeInstalled();
        node.define(billing.tenant(), ORDERS, new JsonObject().put("partitions", 3));
        for (var order : client.receiver("orders~0/created").receive(2, 60_000)) {
            client.publisher("orders~2")
                    .publish("created", Message.of(order.body()))
                    .join();
            order.receipt().ack().join();
        }
        scriptsCommitFromTheirHandlers(language);
    }

    @Test
    void commandLineCommitsInTheGroupOfItsAcks() throws Exception {
        String acks = client.receiver(ORDERS).receive(2, 60_000).stream()
                .map(order -> " --ack " + order.receipt())
                .collect(Collectors.joining());
        Cli.Ended ended = new Cli(dir, node, billing.tenant(), workerKey())
                .call("publish " + BILLS + " 'bill 0' --ack-group orders" + acks);
        assertThat(ended.exitCode()).as(ended.err()).isZero();
        assertBilled(1);
    }

    @Test
    void consumerAndForwarderGoOnWhileTheTargetBecomesStateAndWorkAgain() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        client.consumer(BILLS, ConsumerOptions.DEFAULT.withAutoAck(true), bill -> seen.add(bill.key()));
        Publisher committer = client.publisher("orders");
        for (String form : List.of("state", "work")) {
            List<CompletableFuture<Confirmation>> commits = IntStream.range(0, 100)
                    .mapToObj(i -> committer
                            .transaction()
                            .publish(BILLS, Message.of("x").withKey(form + i))
                            .commit())
                    .toList();
            node.local()
                    .admin(
                            "PUT",
                            TestNode.path(billing.tenant(), BILLS) + "?force=true",
                            JsonObject.of("form", form).encode());
            commits.forEach(CompletableFuture::join);
            if (form.equals("state")) {
                assertRefused(committer.transaction().publish(BILLS, Message.of("x")), ErrorCode.FORBIDDEN, "key");
            }
        }
        Eventually.holds(() -> seen.size() == 200, () -> "only " + seen.size() + " keys came");
        node.awaitEmpty(billing.tenant(), BILLS);
    }
}
