package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.shards.RetransmissionQueue;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.testsupport.Eventually;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is left of a connection that is closed while a shard does not answer. */
final class ClosedConnectionTest {
    private final Harness harness = new Harness();

    /** With publishes, acks, deliveries and requests under way. */
    private Client busy(boolean resumable) {
        Client client = harness.connected("acme");
        client.link.resumable = resumable;
        int producer = client.openProducer("");
        int consumer = client.subscribe(10);
        client.send(TestClient.publish(producer, 1, "created", TestClient.body(100_000)));
        harness.shards.hold();
        client.link.readable = false;
        client.send(
                TestClient.publish(producer, 2, "created", TestClient.body(100_000)),
                new Ack(consumer, Ranges.of(1, 1)),
                new OpenProducer(7, false, "orders", "late"),
                new Subscribe(8, 10, 0, "orders/created"));
        return client;
    }

    @Test
    void publishesStayChargedUntilTheLogHasTakenThemAndNothingElseDoes() {
        Client client = busy(true);
        client.connection.closed();
        assertThat(harness.memory.unsent().usedBytes()).isZero();
        assertThat(harness.memory.received().usedBytes()).isBetween(100_000L, 130_000L);
        harness.shards.release();
        harness.time.run();
        assertThat(harness.memory.received().usedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingThatOutlivesAConnectionHoldsIt(boolean resumable) throws Exception {
        WeakReference<Object> link = closeBusy(resumable);
        // What is overdue is looked through now and then.
        harness.time.pass(RetransmissionQueue.SWEEP_MS);
        Eventually.holds("the collection of the link", () -> {
            System.gc();
            return link.refersTo(null);
        });
        assertThat(harness.loop.shards().senders().size()).isPositive();
    }

    private WeakReference<Object> closeBusy(boolean resumable) {
        Client client = busy(resumable);
        client.connection.closed();
        return new WeakReference<>(client.link);
    }
}
