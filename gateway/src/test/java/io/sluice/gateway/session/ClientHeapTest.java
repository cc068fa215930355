package io.sluice.gateway.session;

import static io.sluice.gateway.session.Harness.ACME;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Unsubscribe;
import org.junit.jupiter.api.Test;

class ClientHeapTest {
    private static final int MB = 1 << 20;
    private static final long LARGE_TENANT = 99;
    private static final Receive RECEIVE = new Receive(7, 1, 0, 10_000, 0, "orders/paid");

    private final HeapAccount heap = new HeapAccount(100 * MB);
    private final Harness node = new Harness();

    ClientHeapTest() {
        node.tenants.heap = heap;
        heap.charge(LARGE_TENANT, HeapUse.BACKLOG, 100 * MB);
    }

    @Test
    void whatIsClosedIsGivenBack() {
        Harness.Client client = node.connected("acme");
        long idleBytes = heap.heldBytes(ACME);
        int producer = client.openProducer("");
        int consumer = client.subscribe(1);
        client.send(RECEIVE, TestClient.publish(producer, 1, "created", "x"));
        assertThat(heap.heldBytes(ACME)).isGreaterThan(idleBytes);

        client.send(new CloseProducer(producer, true), new Unsubscribe(consumer), new CancelReceive(7));
        assertThat(heap.heldBytes(ACME)).isEqualTo(idleBytes);
    }

    @Test
    void nothingStaysChargedAfterALostConnection() {
        Harness.Client client = node.connected("acme");
        client.subscribe(1);
        client.connection.unackedHeap().add(MB);
        HeapCharge late = client.connection.heap().part(100);
        client.connection.closed();
        late.close();
        assertThat(heap.tenants()).containsExactly(LARGE_TENANT);
    }

    @Test
    void aTenantWithoutRoomOpensNothingMoreButGoesOnWorking() {
        Harness.Client client = node.connected("acme");
        client.subscribe(1);
        client.connection.heap().add(MB);
        client.send(TestClient.publish(client.openProducer(""), 1, "created", "x"));
        assertThat(client.link.all(Deliver.class)).hasSize(1);

        client.send(new OpenProducer(5, false, "orders", ""), new Subscribe(6, 1, 0, "orders/paid"), RECEIVE);
        assertThat(client.link.all(Failure.class)).hasSize(3).allMatch(each -> each.code() == ErrorCode.QUOTA_EXCEEDED);
        assertThat(node.connected("acme").link.last(Failure.class).message()).isEqualTo(HeapUse.CLIENTS.refusal());
        assertThat(node.connected("beta").link.all(Connected.class)).hasSize(1);
    }

    @Test
    void aRefusedLoginNamesTheMessagesThatTakeTheTenantsHeap() {
        node.connected("acme").connection.heap().add(MB);
        heap.charge(ACME, HeapUse.BACKLOG, 10 * MB);
        assertThat(node.connected("acme").link.last(Failure.class).message()).contains("sluice queue purge");
    }

    @Test
    void aFirstProducerDrawsOnTheOverdraft() {
        Harness.Client first = node.connected("acme");
        Harness.Client second = node.connected("acme");
        first.connection.heap().add(MB);
        first.openProducer("");
        while (first.connection.heap().overdraftRefusal(100, OverdraftPurpose.ACK) == null) {
            first.connection.heap().add(100);
        }
        second.send(new OpenProducer(5, false, "orders", ""));
        assertThat(second.link.last(Failure.class).message()).isEqualTo(HeapUse.CLIENTS.refusal());
    }

    @Test
    void deliveriesWaitWhileTooManyAreUnacked() {
        Harness.Client client = node.connected("acme");
        client.subscribe(1);
        HeapCharge unacked = client.connection.unackedHeap().part(MB);
        client.send(TestClient.publish(client.openProducer(""), 1, "created", "x"));
        assertThat(client.link.all(Deliver.class)).isEmpty();

        unacked.close();
        node.time.pass(10);
        assertThat(client.link.all(Deliver.class)).hasSize(1);
    }

    @Test
    void aConnectionWithoutRoomBuffersOneLargeMessageAtATime() {
        BufferAccount unsent = BufferAccount.open(ClientMemory.of(64 * MB, heap).unsent(), ACME, 1);
        assertThat(unsent.mustWaitFor(2 * MB)).isFalse();
        unsent.add(2 * MB);
        assertThat(heap.heldBytes(ACME, HeapUse.BUFFERS)).isBetween(2L * MB, 2L * MB + 64 * 1024);
        assertThat(unsent.mustWaitFor(1)).isTrue();
        unsent.close();
        assertThat(heap.heldBytes(ACME)).isZero();
    }
}
