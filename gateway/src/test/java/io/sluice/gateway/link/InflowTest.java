package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InflowTest {
    private static final int MB = 1 << 20;
    private static final int SLOW_MS = 1000;

    private final ManualLoop time = new ManualLoop();
    private final ClientMemory node = ClientMemory.of(64 * MB);
    private final MemoryWaiters waiters = new MemoryWaiters(time::after);

    private final class Client {
        final FakeWire wire = new FakeWire();
        final ConnectionMemory memory = new ConnectionMemory(node, waiters);
        final Inflow inflow = new ChargedInflow(memory, wire::read, time::nowNs, SLOW_MS);

        /** One that has not logged in. */
        Client() {}

        Client(long tenant) {
            memory.join(tenant, 1);
        }

        void close() {
            inflow.close();
            memory.close();
        }
    }

    private List<Client> halfFrames(int count) {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Client client = new Client(1);
            clients.add(client);
            assertThat(client.inflow.onFramesProcessed(2048, 4 * MB)).isTrue();
        }
        return clients;
    }

    @Test
    void halfFramesOfOneTenantStopItsReadingAndNobodyElses() {
        List<Client> clients = halfFrames(114);
        assertThat(node.received().usedBytes()).isLessThan(24 * MB);
        assertThat(clients.stream().filter(client -> client.wire.reads)).hasSizeBetween(2, 6);
        Client neighbour = new Client(2);
        assertThat(neighbour.inflow.onFramesProcessed(2048, 4 * MB)).isTrue();
        assertThat(neighbour.wire.reads).isTrue();
    }

    @Test
    void hundredsOfClientsThatBeginLargeFramesKeepTheirConnections() {
        for (int i = 0; i < 480; i++) {
            Client client = new Client(1 + i % 4);
            assertThat(client.inflow.onFramesProcessed(client.inflow.maxReadBytes(), MB))
                    .isTrue();
            assertThat(client.inflow.maxReadBytes() == 64 * 1024)
                    .as("reads in full")
                    .isEqualTo(client.wire.reads);
        }
    }

    @Test
    void whileMemoryIsShortLittleIsReadBeyondTheEndOfAFrame() {
        Client first = new Client(1);
        first.inflow.onFramesProcessed(2048, MB);
        halfFrames(114);
        first.inflow.onPartialFrame(MB - 10_000, MB);
        assertThat(first.inflow.maxReadBytes()).isEqualTo(10_000);
    }

    @Test
    void aTenantThatCameFirstKeepsItsConnectionsWhenOthersFillTheRest() {
        for (long tenant : new long[] {1, 2, 3, 4, 1}) {
            for (int i = 0; i < 60; i++) {
                Client client = new Client(tenant);
                assertThat(client.inflow.onFramesProcessed(client.inflow.maxReadBytes(), MB))
                        .isTrue();
            }
        }
    }

    /** Its acks come over the same socket. */
    @Test
    void clientIsReadHoweverMuchItHasNotTaken() {
        FakeWire wire = new FakeWire(new ConnectionMemory(node, waiters), time::nowNs);
        wire.memory().join(1, 1);
        wire.outflow().deliver(64 * MB);
        assertThat(wire.writable()).isFalse();
        assertThat(wire.inflow().onFramesProcessed(2048, 4 * MB)).isTrue();
        assertThat(wire.inflow().onFramesProcessed(0, 0)).isTrue();
        assertThat(wire.reads).isTrue();
    }

    @Test
    void strangersWithHalfFramesKeepNobodyFromLoggingIn() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(new Client().inflow.onPartialFrame(2048, 4 * MB)).isTrue();
        }
        assertThat(node.received().usedBytes()).isZero();
        Client client = new Client();
        assertThat(client.inflow.onPartialFrame(100, 300)).isTrue();
        assertThat(client.wire.reads).isTrue();
    }

    @Test
    void halfFrameBehindALoginIsCharged() {
        Client client = new Client();
        client.memory.join(1, 1);
        assertThat(client.inflow.onFramesProcessed(2048, 4 * MB)).isTrue();
        assertThat(client.memory.received().usedBytes()).isEqualTo(4 * MB);
    }

    @Test
    void frameThatWasBegunIsFinishedWhateverComesMeanwhile() {
        Client first = new Client(1);
        first.inflow.onFramesProcessed(2048, 4 * MB);
        halfFrames(114);
        assertThat(first.inflow.onPartialFrame(MB, 4 * MB)).isTrue();
        assertThat(first.inflow.onFramesProcessed(0, 0)).isTrue();
        assertThat(first.memory.received().usedBytes()).isZero();
        assertThat(first.wire.reads).isTrue();
    }

    @Test
    void whoWaitsReadsOnWhenOthersAreDone() {
        List<Client> clients = halfFrames(20);
        List<Client> reading = new ArrayList<>(clients);
        reading.removeIf(client -> !client.wire.reads);
        reading.forEach(Client::close);
        time.pass(20);
        clients.removeAll(reading);
        assertThat(clients.stream().filter(client -> client.wire.reads)).hasSize(reading.size());
    }

    @Test
    void closingFreesEverythingAndEndsTheWait() {
        halfFrames(114).forEach(Client::close);
        assertThat(node.received().usedBytes()).isZero();
        assertThat(node.received().tenantCount()).isZero();
        assertThat(waiters.size()).isZero();
    }

    @Test
    void frameThatCreepsInMustEndOnlyWhileOthersWaitForMemory() {
        Client creeping = new Client(1);
        creeping.inflow.onFramesProcessed(2048, 4 * MB);
        time.pass(2 * SLOW_MS);
        assertThat(creeping.inflow.onPartialFrame(2049, 4 * MB)).isTrue();
        new Client(2).memory.received().add(40 * MB);
        new Client(3).inflow.onFramesProcessed(2048, 4 * MB);
        assertThat(creeping.inflow.onPartialFrame(2050, 4 * MB)).isFalse();
    }

    @Test
    void clientThatRestsIsReadOnAfterThat() {
        Client client = new Client(1);
        client.inflow.stopReadingFor(100);
        assertThat(client.wire.reads).isFalse();
        time.pass(90);
        assertThat(client.wire.reads).isFalse();
        time.pass(20);
        assertThat(client.wire.reads).isTrue();
    }

    @Test
    void smallTenantIsReadWhileTheNodeIsFull() {
        new Client(1).memory.received().add(100 * MB);
        Client small = new Client(2);
        small.memory.received().add(1000);
        assertThat(small.inflow.onFramesProcessed(300, 600)).isTrue();
        assertThat(small.wire.reads).isTrue();
    }

    @Test
    void tenantThatHoldsMuchOfAFullNodeLosesTheConnectionThatSendsMore() {
        Client flood = new Client(1);
        flood.memory.received().add(100 * MB);
        assertThat(flood.inflow.onFramesProcessed(0, 0)).isFalse();
    }

    /** Others hold most of the node's memory, and someone waits for more than is left. */
    private Client shortage() {
        new Client(8).memory.received().add(30 * MB);
        Client waiting = new Client(9);
        assertThat(waiting.inflow.onPartialFrame(2048, 4 * MB)).isTrue();
        assertThat(waiting.wire.reads).isFalse();
        return waiting;
    }

    @Test
    void timeOfAFrameCountsFromItsFirstByteAlsoAfterALongPause() {
        Client client = new Client(1);
        time.pass(10 * SLOW_MS);
        shortage();
        assertThat(client.inflow.onPartialFrame(100, 1000)).isTrue();
        assertThat(client.inflow.onPartialFrame(200, 1000)).isTrue();
        time.pass(SLOW_MS);
        assertThat(client.inflow.onPartialFrame(300, 1000)).isFalse();
    }

    /** Of a WebSocket: they belong to no message. */
    @Test
    void pongsEndNoConnectionWhileOthersWaitForMemory() {
        Client client = new Client(1);
        time.pass(10 * SLOW_MS);
        shortage();
        assertThat(client.inflow.onPartialFrame(0, 0)).isTrue();
    }

    @Test
    void frameThatCreepsInByFragmentsMustEndToo() {
        Client client = new Client(1);
        shortage();
        assertThat(client.inflow.onPartialFrame(100, 100)).isTrue();
        time.pass(SLOW_MS);
        assertThat(client.inflow.onPartialFrame(200, 200)).isFalse();
    }

    /** With TLS one read may bring more after reading was stopped. */
    @Test
    void frameThatCameWholeWhileItWaitedForMemoryKeepsNoneFromOthers() {
        Client waiting = shortage();
        assertThat(waiting.memory.received().isScarce()).isTrue();
        assertThat(waiting.inflow.onFramesProcessed(0, 0)).isTrue();
        assertThat(waiting.memory.received().isScarce()).isFalse();
    }

    @Test
    void frameThatWasBegunKeepsItsMemoryWhileItsClientRests() {
        Client client = new Client(1);
        client.inflow.onFramesProcessed(2048, 4 * MB);
        client.inflow.stopReadingFor(100);
        new Client(1).memory.received().add(20 * MB);
        time.pass(110);
        assertThat(client.wire.reads).isTrue();
    }

    /** A client that has sent much before sends 64 kB of a frame at once. */
    @Test
    void partsOfFramesThatFindNoRoomLeaveOthersTheirs() {
        for (int i = 0; i < 2_000; i++) {
            Client client = new Client(1);
            if (!client.inflow.onPartialFrame(64 << 10, 4 * MB)) {
                client.close();
            }
        }
        assertThat(node.received().usedBytes()).isLessThan(25 * MB);
        assertThat(new Client(2).memory.received().lacksBudgetFor(4 * MB)).isFalse();
    }
}
