package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.Receipt;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Take, work, publish: the results of a message are stored with its ack, or neither. */
@Timeout(300)
@VertxTest
class TransactionIT {
    private static final String ORDERS = "orders/created";
    private static final String BILLS = "bills/open";
    private static final long WAIT_MS = 60_000;

    @TempDir
    static Path dir;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, TestNode.smallLog());

    private static final TestNode node = new TestNode(sluice);

    private String tenant = "";
    private String key = "";
    private SluiceClient client;

    @BeforeEach
    void connect(TestInfo test) throws Exception {
        String name = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
        tenant = name.substring(0, Math.min(64, name.length()));
        key = node.onboard(tenant, new JsonObject(), ORDERS, BILLS);
        client = node.connect(tenant, key);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private void publishOrders(int count) throws Exception {
        try (Publisher orders = client.publisher("orders")) {
            List<CompletableFuture<?>> all = new ArrayList<>();
            IntStream.range(0, count).forEach(i -> all.add(orders.publish("created", Message.of("" + i))));
            CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0])).get(60, TimeUnit.SECONDS);
        }
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }

    @Test
    void eachMessageHasItsResultOnceWhateverIsKilled() throws Exception {
        int count = 400;
        publishOrders(count);
        // Ends while the node restarts: then the message is taken again, and its first results are on the way.
        Receiver orders = client.receiver(ORDERS).withLeaseMs(300);
        try (Publisher bills = client.publisher("bills")) {
            for (int turn = 0; TestNode.held(node.queue(tenant, ORDERS)) > 0; turn++) {
                // Fails while the client has not reconnected, or if the answer comes after the lease.
                for (ReceivedMessage order : Eventually.succeeds(() -> orders.receive(20, 100))) {
                    var unused = bills.transaction()
                            .ack(order.receipt())
                            .publish("open", Message.of("bill " + text(order)))
                            .commit();
                }
                if (turn % 7 == 3 && turn < 20) {
                    node.killAndRestart();
                }
            }
            assertThat(bills.awaitOutcomes(60_000)).isTrue();
        }
        List<String> results = new ArrayList<>();
        while (results.size() < count) {
            List<ReceivedMessage> some = client.receiver(BILLS).receive(1_000, WAIT_MS);
            assertThat(some).as("after %s results", results.size()).isNotEmpty();
            some.forEach(bill -> results.add(text(bill)));
        }
        assertThat(results)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, count).mapToObj(i -> "bill " + i).toList());
        assertThat(client.receiver(BILLS).receive(1, 0)).isEmpty();
    }

    @Test
    void whatIsRefusedChangesNothing() throws Exception {
        publishOrders(2);
        node.define(tenant, BILLS, new JsonObject().put("maxMessages", 1).put("overflow", "reject"));
        List<ReceivedMessage> taken = client.receiver(ORDERS).receive(2, WAIT_MS);
        try (Publisher bills = client.publisher("bills")) {
            Transaction twoBills = bills.transaction().ack(taken.get(0).receipt());
            twoBills.publish("open", Message.of("a")).publish("open", Message.of("b"));
            assertThat(refusal(twoBills)).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
            Transaction both = bills.transaction();
            taken.forEach(order -> both.ack(order.receipt()));
            both.publish("open", Message.of("c"));
            both.commit().get(60, TimeUnit.SECONDS);
            assertThat(refusal(both)).isEqualTo(ErrorCode.CONFLICT);
            assertThat(refusal(bills.transaction().ack(client.receipt("AQID")).publish("open", Message.of("d"))))
                    .isEqualTo(ErrorCode.BAD_FRAME);
        }
        node.awaitEmpty(tenant, ORDERS);
        assertThat(client.receiver(BILLS).receive(9, WAIT_MS))
                .extracting(TransactionIT::text)
                .containsExactly("c");
    }

    private static ErrorCode refusal(Transaction transaction) {
        CompletableFuture<?> committed = transaction.commit();
        PublishRejectedException[] refusal = new PublishRejectedException[1];
        assertThatThrownBy(() -> committed.get(60, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        ExecutionException.class, e -> refusal[0] = (PublishRejectedException) e.getCause());
        return refusal[0].code();
    }

    @Test
    void otherLanguagesAndTheCommandLineDoItToo(Vertx vertx) throws Exception {
        publishOrders(2);
        List<Receipt> taken = client.receiver(ORDERS).receive(2, WAIT_MS).stream()
                .map(ReceivedMessage::receipt)
                .toList();
        try (JsonClient json = new JsonClient(vertx, node.local().ws()).login(tenant, key)) {
            JsonObject publish = new JsonObject()
                    .put("id", 1)
                    .put("queue", BILLS)
                    .put("body", "a")
                    .put("ack", new JsonArray().add(taken.get(0).toString()));
            json.send("publish", publish);
            assertThat(json.await("confirm").getInteger("id")).isEqualTo(1);
            json.send("publish", publish.put("id", 2));
            assertThat(json.await("reject").getString("code")).isEqualTo("CONFLICT");
        }
        Cli cli = new Cli(dir, node, tenant, key);
        String publish = "publish " + BILLS + " b c --ack " + taken.get(1);
        assertThat(cli.call(publish).exitCode()).isZero();
        Cli.Ended again = cli.call(publish);
        assertThat(again.exitCode()).isEqualTo(1);
        assertThat(again.err()).contains("CONFLICT", "nothing was stored");
        node.awaitEmpty(tenant, ORDERS);
        assertThat(client.receiver(BILLS).receive(9, WAIT_MS))
                .extracting(TransactionIT::text)
                .containsExactly("a", "b", "c");
    }
}
