package io.sluice.gateway.session.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness;
import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.testkit.FakeGate;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Throttled;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.tenantmanager.api.UnackedCounts;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UnackedQuotaTest {
    private final Harness harness = new Harness();
    private final FakeGate gate = harness.tenants.gate(Harness.ACME);
    private final Client first = harness.connected("acme");
    private final Client second = harness.connected("acme");
    private int producerCount;

    private void publish(int count) {
        Client producer = harness.connected("acme");
        producer.send(TestClient.publish(
                producer.openProducer("p" + producerCount++),
                1,
                "created",
                Collections.nCopies(count, "m").toArray(String[]::new)));
    }

    private static int received(Client client) {
        return client.link.all(Deliver.class).stream().mapToInt(Deliver::count).sum();
    }

    @Test
    void idleConsumersCostNothingAndBusyOnesStopAtTheQuota() {
        gate.maxUnacked = 10;
        int handle = first.subscribe(10);
        first.subscribe(10);
        assertThat(gate.unacked()).isZero();
        publish(30);
        int sent = received(first);
        assertThat(sent).isBetween(10, 11);
        assertThat(first.link.last(Throttled.class).limit()).isEqualTo("unackedMessages");

        for (int i = 0; i < 5; i++) {
            first.send(new Ack(handle, Ranges.of(2, 3)));
        }
        harness.time.pass(100);
        assertThat(received(first)).isEqualTo(12);
        first.connection.closed();
        assertThat(gate.unacked()).isZero();
    }

    @Test
    void aConsumerOfAFullTenantGetsOneMessageAndItsPrefetchOnceThereIsRoom() {
        gate.maxUnacked = 10;
        publish(30);
        int handle = first.subscribe(10);
        second.subscribe(8);
        assertThat(received(second)).isOne();
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(19);

        first.send(new Unsubscribe(handle));
        harness.time.pass(100);
        assertThat(received(second)).isEqualTo(8);
    }

    private static void ackAll(Client client, int handle) {
        client.send(new Ack(handle, Ranges.of(1, received(client))));
    }

    @Test
    void hungConsumersLeaveAWorkingOneAShareWithinTheReserve() {
        gate.maxUnacked = 1_000;
        IntStream.range(0, 8).forEach(number -> publish(500));
        IntStream.range(0, 14).forEach(number -> first.subscribe(1_000));
        int handle = second.subscribe(1_000);
        for (int round = 0; round < 10; round++) {
            ackAll(second, handle);
        }

        int before = received(second);
        ackAll(second, handle);
        assertThat(received(second) - before).isGreaterThan(15);
        assertThat(gate.unacked()).isLessThanOrEqualTo(1_250);
    }

    @Test
    void aConsumerThatAcksInBatchesProgressesBesideAHungOne() {
        gate.maxUnacked = 1_000;
        IntStream.range(0, 4).forEach(number -> publish(500));
        first.subscribe(1_000);
        int handle = second.subscribe(100);
        for (int batch = 1; batch <= 5; batch++) {
            assertThat(received(second)).isEqualTo(100 * batch);
            ackAll(second, handle);
        }
    }

    @Test
    void aSlowConsumerThatCameFirstEndsWithHalfOfTheQuota() {
        gate.maxUnacked = 400;
        IntStream.range(0, 12).forEach(number -> publish(500));
        int slow = first.subscribe(400);
        int late = second.subscribe(400);
        assertThat(received(first)).isEqualTo(400);
        for (int acked = 10; acked <= 2_000; acked += 10) {
            first.send(new Ack(slow, Ranges.of(acked - 9, acked)));
            second.send(new Ack(late, Ranges.of(acked - 9, acked)));
            harness.time.pass(20);
            assertThat(gate.unacked()).isLessThanOrEqualTo(500);
        }

        assertThat(received(first) - 2_000).isBetween(170, 230);
        assertThat(received(second) - 2_000).isBetween(170, 230);
    }

    @Test
    void consumersWithoutUnackedMessagesDoNotCount() {
        gate.maxUnacked = 100;
        publish(300);
        int handle = first.subscribe(100);
        second.subscribe(100);
        assertThat(gate.unackedCounts().here().consumers()).isEqualTo(2);

        second.connection.closed();
        first.send(new Unsubscribe(handle));
        assertThat(gate.unackedCounts().here()).isEqualTo(UnackedCounts.Values.NONE);
    }

    @Test
    void aPrefetchIsLoweredWhileItsDeliveriesWaitForTheQuota() {
        gate.maxUnacked = 100;
        int handle = first.subscribe(100);
        gate.takeUnacked(100, 0, 0);
        publish(30);
        assertThat(gate.unackedCounts().here().waiting()).isEqualTo(30 - received(first));
        publish(30);
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(30);

        gate.releaseUnacked(100);
        ackAll(first, handle);
        harness.time.pass(100);
        assertThat(received(first)).isEqualTo(60);
    }

    @Test
    void aConsumerWithoutALimitLeavesAQuarterToOthers() {
        harness.tenants.version = FormatVersion.NEWEST;
        gate.maxUnacked = 400;
        publish(500);
        first.send(SetPrefetch.growing(first.subscribe(1), Integer.MAX_VALUE));
        second.subscribe(100);
        assertThat(received(first)).isEqualTo(300);
        assertThat(received(second)).isEqualTo(100);
    }
}
