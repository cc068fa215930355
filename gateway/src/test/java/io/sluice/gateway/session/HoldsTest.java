package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.testkit.FakeGate;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Held;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the node does so that its own holds fail nothing. */
final class HoldsTest {
    private static final String PUBLISH = "publish.messagesPerSecond";
    private static final String CREATED = "queue:orders/created";

    private Harness harness = new Harness();
    private final FakeGate gate = harness.tenants.gate(Harness.ACME);

    private Client connect() {
        return connect(Features.HOLDS);
    }

    private Client connect(long features) {
        harness.tenants.version = FormatVersion.NEWEST;
        return harness.client().send(new Connect(1, 1, features, 0, "acme", "key-of-acme", "", new byte[0]));
    }

    private void pass(Client client, int ms) {
        for (int at = 0; at < ms; at += 10) {
            client.connection.received(1);
            harness.time.pass(10);
        }
    }

    private static String[] bodies(int count) {
        return Collections.nCopies(count, "m").toArray(String[]::new);
    }

    /** Returns its receipt. */
    private byte[] pull(Client client) {
        Client producer = harness.connected("acme");
        producer.send(TestClient.publish(producer.openProducer(""), 1, "created", "job"));
        producer.connection.closed();
        client.send(new Receive(5, 1, 0, 0, 0, "orders/created"));
        return client.link.last(Received.class).items().get(0).receipt();
    }

    private void limitQueue(String limit) {
        harness.tenants.rules(Harness.ACME, new ScopedLimit(CREATED, limit, 1, 1, false));
    }

    @Test
    void aClientThatHasAskedHearsEachSecondThatItWaitsForCredit() {
        gate.publishWaitNs = 40_000_000_000L;
        Client client = connect();
        Client released = harness.connected("acme");
        client.openProducer("");
        released.openProducer("");

        pass(client, 10_000);
        assertThat(client.link.all(Held.class))
                .hasSizeGreaterThanOrEqualTo(10)
                .containsOnly(new Held(PUBLISH, "tenant"));
        assertThat(released.link.all(Held.class)).isEmpty();

        gate.publishWaitNs = 0;
        pass(client, 30_010);
        client.link.forget();
        pass(client, 3_000);
        assertThat(client.link.all(Held.class)).isEmpty();
    }

    @Test
    void theRatesOfAQueueAreHoldsOnlyWhileSomethingWaitsForThem() {
        harness = new Harness(new Limits.Rate(100_000, 100_000));
        Client client = connect();
        limitQueue(PUBLISH);
        client.send(TestClient.publish(client.openProducer(""), 1, "created", bodies(5)));
        pass(client, 6_000);
        assertThat(client.link.all(Held.class)).hasSizeGreaterThan(1).containsOnly(new Held(PUBLISH, CREATED));

        client.link.forget();
        pass(client, 3_000);
        assertThat(client.link.all(Held.class)).isEmpty();

        limitQueue("deliver.messagesPerSecond");
        client.subscribe(10);
        pass(client, 3_000);
        assertThat(client.link.all(Held.class)).containsOnly(new Held("deliver.messagesPerSecond", CREATED));
    }

    @Test
    void aSilentShardIsAHoldOnlyForOpeningAndOnlyAsLongAsAnElectionMayTake() {
        Client client = connect();
        int handle = client.openProducer("");
        harness.shards.hold();
        client.send(TestClient.publish(handle, 1, "created", "m"));
        pass(client, 3_000);
        assertThat(client.link.all(Held.class)).isEmpty();

        client.send(new OpenProducer(7, false, "orders", ""));
        pass(client, 17_000);
        assertThat(client.link.all(Held.class))
                .hasSizeGreaterThanOrEqualTo(14)
                .containsOnly(new Held(Held.ELECTION, "tenant"));
        client.link.forget();
        pass(client, 5_000);
        assertThat(client.link.all(Held.class)).isEmpty();
    }

    /** Lets an opening wait 3 s for its shard and then fail. Returns the holds that the client received meanwhile. */
    private List<Held> failToOpen(Client client) {
        client.link.forget();
        harness.shards.hold();
        harness.shards.lose(CommandType.OPEN_PRODUCER, 1_000);
        client.send(new OpenProducer(7, false, "orders", ""));
        pass(client, 3_000);
        List<Held> holds = client.link.all(Held.class);
        harness.shards.release();
        for (int ms = 0; ms < 60_000 && client.link.all(Failure.class).isEmpty(); ms += 10) {
            pass(client, 10);
        }
        assertThat(client.link.last(Failure.class).code()).isEqualTo(ErrorCode.UNAVAILABLE);
        return holds;
    }

    @Test
    void anOpeningLongAfterAFailedOneIsHeldForAnElectionAgain() {
        Client client = connect();
        assertThat(failToOpen(client)).containsOnly(new Held(Held.ELECTION, "tenant"));
        pass(client, 16_000);
        assertThat(failToOpen(client)).containsOnly(new Held(Held.ELECTION, "tenant"));
    }

    @Test
    void aClientThatKeepsRetryingWithoutALeaderIsHeldOnlyForOneElection() {
        Client client = connect();
        for (int attempt = 0; attempt < 12; attempt++) {
            List<Held> holds = failToOpen(client);
            assertThat(attempt < 2 || holds.isEmpty())
                    .as("attempt %d is not held", attempt)
                    .isTrue();
            pass(client, 5_000);
        }
    }

    private int keepCount() {
        int count = harness.shards.count(CommandType.SETTLE_RECEIPTS);
        assertThat(SettleReceiptsCommand.read(new PayloadReader(harness.shards.last(CommandType.SETTLE_RECEIPTS)))
                        .settlements())
                .extracting(SettleReceiptsCommand.Settlement::action)
                .containsExactly(SettleReceiptsCommand.Action.KEEP);
        return count;
    }

    private Client commitBehindTheRateOfAQueue(long features) {
        harness = new Harness(new Limits.Rate(100_000, 100_000));
        Client client = connect(features);
        List<byte[]> receipts = List.of(pull(client));
        limitQueue(PUBLISH);
        int handle = client.openProducer("");
        Publish result = TestClient.publish(handle, 9, "created", "result");
        client.send(
                TestClient.publish(handle, 1, "created", bodies(8)),
                new Publish(handle, 0, 9, result.sections(), receipts, result.messages()));
        return client;
    }

    @Test
    void theNodeAlsoKeepsTheLeasesOfOurClientsWhoseEventLoopMayBeBusy() {
        Client client = commitBehindTheRateOfAQueue(Features.HOLDS);
        pass(client, 1_000);
        assertThat(keepCount()).isOne();
    }

    @Test
    void aSocketThatWaitsForItsTurnIsNoHoldForMemory() {
        Client client = connect();
        client.link.read = false;
        pass(client, 2_000);
        assertThat(client.link.all(Held.class)).containsOnly(new Held(Held.FAIRNESS, "tenant"));
    }

    @Test
    void aTransactionThatWaitsForTheRateOfAQueueKeepsItsLeases() {
        Client client = commitBehindTheRateOfAQueue(0);
        pass(client, 50);
        assertThat(keepCount()).isOne();
        pass(client, 30_000);
        assertThat(client.link.last(Confirm.class).sequences().last(0)).isEqualTo(9);
        assertThat(keepCount()).isEqualTo(3);
    }

    @Test
    void aTransactionOfAClientWithoutCreditKeepsItsLeases() {
        Client client = connect(0);
        List<byte[]> receipts = List.of(pull(client));
        gate.publishWaitNs = 5_000_000_000L;
        BufferedPublishers.Callbacks ignored = new BufferedPublishers.Callbacks() {
            @Override
            public void confirmed(BufferedPublish publish) {}

            @Override
            public void rejected(BufferedPublish publish, Refusal refusal) {}
        };
        BufferedPublishers publishers = harness.loop.publishers(
                client.connection, client.link.peer(), ignored, BufferedPublishers.Bounds.ofBytes(1_000));
        var result = TestClient.publish(0, 1, "created", "result").messages();
        publishers.publish(
                new BufferedPublishers.ProducerName("orders", ""),
                new BufferedPublish(null, BufferedPublish.to("created"), 0, 0, receipts, result, null));

        pass(client, 4_000);
        assertThat(keepCount()).isEqualTo(2);
        gate.publishWaitNs = 0;
        pass(client, 10_000);
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isOne();
        assertThat(keepCount()).isEqualTo(2);
    }

    @Test
    void overTheRateOfOperationsAnAckIsAppliedAtOnceAndAnsweredLater() {
        Client client = connect();
        byte[] receipt = pull(client);
        gate.operationWaitNs = 1_000_000_000;
        for (int id = 10; id < 110; id++) {
            client.send(new SettleReceipts(
                    id,
                    SettleReceipts.Action.ACK,
                    0,
                    Collections.nCopies(64, receipt).subList(0, id == 10 ? 64 : 1)));
        }

        pass(client, 50);
        assertThat(harness.shards.leased()).isZero();
        assertThat(harness.shards.count(CommandType.SETTLE_RECEIPTS)).isOne();
        assertThat(client.link.all(ReceiptsSettled.class)).isEmpty();
        pass(client, 1_000);
        assertThat(client.link.all(ReceiptsSettled.class)).hasSize(100);
    }

    /** Returns the new connection. */
    private Client resumeOverTheRate() {
        Client lost = harness.connected("acme");
        lost.subscribe(10);
        long consumerId = lost.link.last(Subscribed.class).consumerId();
        byte[] token = lost.link.last(Connected.class).resumeToken();
        lost.connection.closed();
        gate.operations = 0;

        Client back =
                harness.new Client(new FakeLink("10.0.0.1")).send(TestClient.connect("acme", "key-of-acme", token));
        back.send(new ResumeConsumer(1, consumerId, 0, 10, 0, "orders/created", 0, null));
        assertThat(back.link.all(Subscribed.class)).hasSize(1);
        return back;
    }

    @Test
    void afterAResumeThatFindsNoConsumerTheRateOfOperationsApplies() {
        Client back = resumeOverTheRate();
        back.send(new ResumeConsumer(2, 2, 0, 10, 0, "orders/created", 0, null));
        back.send(new ResumeConsumer(3, 3, 0, 10, 0, "orders/created", 0, null));
        assertThat(back.link.all(Failure.class))
                .extracting(Failure::code)
                .containsExactly(ErrorCode.NOT_FOUND, ErrorCode.THROTTLED);
    }

    @Test
    void aConsumerIsResumedOverTheRateOfOperationsButNotWithoutLimit() {
        Client back = resumeOverTheRate();
        harness.shards.hold();
        for (int id = 2; id <= 300; id++) {
            back.send(new ResumeConsumer(id, id, 0, 10, 0, "orders/created", 0, null));
        }
        assertThat(back.link.all(Failure.class))
                .filteredOn(each -> each.retryAfterMs() > 0)
                .hasSize(300 - 256);
    }
}
