package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.testkit.FakeGate;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Throttled;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a tenant does over its rate of operations. */
final class OperationsTest {
    private static final long PAUSE_MS = 500;

    private final Harness harness = new Harness();
    private final FakeGate gate = harness.tenants.gate(Harness.ACME);
    private final Client client = harness.connected("acme");

    @Test
    void openingAndSubscribingInALoopIsRefusedWithTheWaitAndNeverReachesTheShard() {
        gate.operations = 4;
        client.openProducer("p");
        client.subscribe(10);
        for (int i = 10; i < 1_010; i += 2) {
            client.send(new OpenProducer(i, false, "orders", ""), new Subscribe(i + 1, 1, 0, "orders/created"));
        }
        assertThat(client.link.all(Failure.class))
                .hasSize(1_000)
                .allMatch(refusal -> refusal.code() == ErrorCode.THROTTLED && refusal.retryAfterMs() == 1_234);
        assertThat(harness.shards.count(CommandType.OPEN_PRODUCER)).isEqualTo(1);
        assertThat(harness.shards.count(CommandType.SUBSCRIBE)).isEqualTo(1);
        assertThat(harness.connected("beta").openProducer("p"))
                .as("a neighbour")
                .isPositive();
    }

    @Test
    void acksOverTheRateAreMergedAndAppliedLater() {
        int messages = 100;
        int consumer = deliver(messages);
        gate.operationWaitNs = PAUSE_MS * 1_000_000;
        client.send(new SetPrefetch(consumer, messages + 1, 0));
        int before = harness.shards.count(CommandType.SETTLE);
        for (int tag = 1; tag <= messages; tag++) {
            client.send(new Ack(consumer, Ranges.of(tag, tag)));
        }
        assertThat(harness.shards.count(CommandType.SETTLE)).isEqualTo(before);
        harness.time.pass(PAUSE_MS);
        assertThat(harness.shards.count(CommandType.SETTLE)).isEqualTo(before + 1);
        assertThat(client.link.last(Settled.class).frames()).isEqualTo(messages);
        assertThat(client.link.all(Failure.class)).isEmpty();
    }

    @Test
    void acksThatLeaveGapsArePaidByTheirTenantAndOthersAreNot() {
        int messages = 400;
        int consumer = deliver(messages);
        client.send(new Ack(consumer, Ranges.of(1, 1)), new Ack(consumer, Ranges.of(2, 2)));
        assertThat(gate.charged()).isZero();
        List<Frame> everySecond = new ArrayList<>();
        for (int tag = 4; tag <= messages; tag += 2) {
            everySecond.add(new Ack(consumer, Ranges.of(tag, tag)));
        }
        client.send(everySecond.toArray(Frame[]::new));
        assertThat(gate.charged()).isEqualTo(everySecond.size() / 64);
        assertThat(client.link.last(Settled.class).frames()).isEqualTo(2 + everySecond.size());
    }

    @Test
    void lastOfManyChangesOfPrefetchCounts() {
        int consumer = client.subscribe(10);
        int before = harness.shards.count(CommandType.SET_PREFETCH);
        gate.operationWaitNs = PAUSE_MS * 1_000_000;
        for (int prefetch = 11; prefetch <= 100; prefetch++) {
            client.send(new SetPrefetch(consumer, prefetch, 0));
        }
        assertThat(client.link.last(Throttled.class).limit()).isEqualTo("operations.perSecond");
        assertThat(client.link.last(Throttled.class).waitMs()).isEqualTo((int) PAUSE_MS);
        gate.operationWaitNs = 0;
        harness.time.pass(PAUSE_MS);
        assertThat(harness.shards.count(CommandType.SET_PREFETCH)).isEqualTo(before + 1);
    }

    @Test
    void refusedPublishesAreChargedAndHoldBackFurtherCredit() {
        int handle = client.openProducer("p");
        gate.operationWaitNs = PAUSE_MS * 1_000_000;
        int bytes = (int) client.link.last(ProducerOpened.class).creditLimit() - 1_000;
        client.link.forget();
        client.send(TestClient.publish(handle, 1, "missing", TestClient.body(bytes)));
        assertThat(client.link.last(Reject.class).code()).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(gate.charged()).isEqualTo(1);
        assertThat(client.link.all(PublishCredit.class)).isEmpty();
        gate.operationWaitNs = 0;
        harness.time.pass(PAUSE_MS);
        assertThat(client.link.all(PublishCredit.class)).hasSize(1);
    }

    /** Publishes, subscribes and waits for the messages. */
    private int deliver(int messages) {
        int producer = client.openProducer("");
        int consumer = client.subscribe(messages);
        String[] bodies = new String[messages];
        java.util.Arrays.fill(bodies, "m");
        client.send(TestClient.publish(producer, 1, "created", bodies));
        return consumer;
    }
}
