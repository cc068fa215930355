package io.sluice.gateway.binary;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.scheduling.FairInputScheduler;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.gateway.testkit.NoConnection;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FrameReaderTest {
    private static final int FLOOD = 5_000;
    private static final int FRAME_NS = 1_000;
    private static final int FRAMES_OF_A_TURN = (int) FairInputScheduler.TURN_NS / FRAME_NS;
    private static final int FRAMES_OF_A_CLIENT = FRAMES_OF_A_TURN / FairInputScheduler.CLIENTS_PER_TURN;

    private final ManualLoop time = new ManualLoop();
    private final ClientMemory node = ClientMemory.of(64 << 20);
    private final MemoryWaiters waiters = new MemoryWaiters(time::after);
    private final Contention contention = new Contention(time::nowNs);
    private final HeavyTenants heavy = new HeavyTenants(contention);
    private final InputScheduler backlog = new FairInputScheduler(new EndOfTurnTasks(time), time, heavy);
    private final List<Client> served = new ArrayList<>();
    private int frameNs = FRAME_NS;

    /** What one client sent, as its connection sees it. */
    private final class Client extends NoConnection {
        final ConnectionMemory memory = new ConnectionMemory(node, waiters);
        final FakeWire wire = new FakeWire(memory, time::nowNs);
        final List<Integer> numbers = new ArrayList<>();
        final FrameReader reader = new FrameReader(
                this,
                this::accept,
                new LinkMeters("tcp", n -> {}, n -> {}, n -> {}, n -> {}),
                wire,
                backlog.share(memory),
                null);
        boolean broken;
        boolean overloaded;
        boolean closed;

        Client of(long tenantId) {
            memory.join(tenantId, 1);
            return this;
        }

        Client send(int first, int count) {
            ByteBuf bytes = Unpooled.buffer();
            IntStream.range(first, first + count).forEach(i -> FrameEncoder.encode(new SetPrefetch(1, i, 0), bytes));
            reader.read(bytes);
            // As the pool does that lent it.
            bytes.setZero(0, bytes.writerIndex());
            return this;
        }

        void accept(Frame frame) {
            assertThat(closed).isFalse();
            numbers.add(((SetPrefetch) frame).prefetchCount());
            served.add(this);
            time.take(frameNs);
        }

        @Override
        public void broken(String problem) {
            broken = true;
        }

        @Override
        public void overloaded() {
            overloaded = true;
        }

        @Override
        public void closed() {
            closed = true;
            memory.close();
        }
    }

    @Test
    void floodOfTinyFramesIsServedInPartsBehindOthersAndInOrder() {
        Client flood = new Client().send(0, FLOOD);
        assertThat(flood.numbers).hasSize(FRAMES_OF_A_CLIENT);
        assertThat(flood.wire.reads).isFalse();
        time.run();
        assertThat(flood.numbers).as("the loop reads from others first").hasSize(FRAMES_OF_A_CLIENT);
        Client other = new Client().send(0, 10);
        assertThat(other.numbers).hasSize(10);
        // What a read with TLS brings after reading was stopped.
        flood.send(FLOOD, 10);
        time.pass(100);
        assertThat(flood.numbers)
                .isEqualTo(IntStream.range(0, FLOOD + 10).boxed().toList());
        assertThat(flood.wire.reads).isTrue();
        assertThat(flood.broken).isFalse();
        assertThat(node.received().usedBytes()).isZero();
    }

    @Test
    void nothingIsReadBehindABrokenFrame() {
        Client client = new Client();
        client.reader.read(Unpooled.buffer().writeInt(4_000_000).writeByte(3).writeZero(60_000));
        assertThat(client.broken).isTrue();
        assertThat(client.wire.reads).isFalse();
    }

    @Test
    void whoSendsHttpIsToldInHttpWhereItBelongs() {
        Client client = new Client();
        client.reader.read(Unpooled.copiedBuffer("GET /v1/tenants HTTP/1.1\r\nHost: x\r\n\r\n", US_ASCII));
        assertThat(client.wire.written.toString(US_ASCII))
                .startsWith("HTTP/1.1 400 ")
                .contains("7611");
        assertThat(client.broken).isTrue();

        Client other = new Client();
        other.reader.read(Unpooled.copiedBuffer("get something", US_ASCII));
        assertThat(other.wire.written.readableBytes()).isZero();
    }

    /** As WebSocket messages come, or several reads of one turn. */
    @Test
    void framesThatComeOneByOneInOneTurnCountTogether() {
        Client flood = new Client();
        IntStream.range(0, 1_000).forEach(i -> flood.send(i, 1));
        assertThat(flood.numbers).hasSize(FRAMES_OF_A_CLIENT);
        time.pass(100);
        assertThat(flood.numbers).isEqualTo(IntStream.range(0, 1_000).boxed().toList());
    }

    @Test
    void manyFloodsTogetherLeaveTheLoopTimeForOthers() {
        IntStream.range(0, 50).forEach(i -> new Client().send(0, FLOOD));
        time.run();
        served.clear();
        time.pass(0);
        assertThat(served).hasSize(FRAMES_OF_A_TURN);
        assertThat(served.stream().distinct()).hasSize(4);
    }

    @Test
    void manyFloodsInOneTurnAreServedOnceEach() {
        IntStream.range(0, 50).forEach(i -> new Client().send(0, FLOOD));
        assertThat(served).hasSize(FRAMES_OF_A_TURN + 46);
    }

    /** As on a busy machine, or in a virtual machine that has compiled nothing yet. */
    @Test
    void slowFramesMakeNoLongTurns() {
        frameNs = (int) FairInputScheduler.TURN_NS;
        IntStream.range(0, 50).forEach(i -> new Client().send(0, 10));
        time.run();
        served.clear();
        time.pass(0);
        assertThat(served).as("a quarter of the 49 turns that it is late").hasSize(13);
        time.pass(0);
        served.clear();
        time.pass(0);
        assertThat(served).hasSize(1);
        time.pass(1_000);
        assertThat(served).hasSize(50 * 9 - 13 - 3);
    }

    @Test
    void aLateTurnIsLongerForLightTenantsOnly() {
        Client flood = heavyClient().send(0, FLOOD);
        Client light = new Client().of(2).send(0, 1_000);
        time.run();
        served.clear();
        time.take(40 * FairInputScheduler.TURN_NS);
        time.pass(0);
        assertThat(served).filteredOn(flood::equals).hasSize(FRAMES_OF_A_CLIENT);
        assertThat(light.numbers).hasSize(1_000);
    }

    @Test
    void clientWaitsForOneOtherOfEachTenantAtMost() {
        for (int i = 0; i < 50; i++) {
            Client flood = new Client();
            flood.memory.join(1, 1);
            flood.send(0, FLOOD);
        }
        Client other = new Client();
        other.memory.join(2, 1);
        other.send(0, 10);
        assertThat(other.numbers).hasSize(1);
        time.run();
        served.clear();
        time.pass(0);
        assertThat(other.numbers).hasSize(10);
        assertThat(served.indexOf(other)).isEqualTo(FRAMES_OF_A_CLIENT);
    }

    @Test
    void aSlowTurnBesideALightTenantPausesFloodsOnly() {
        Client light = new Client().of(2).send(0, 1);
        contention.recordRequest(2);
        Client flood = heavyClient();
        time.take(20 * Contention.SLOW_STEP_NS);
        time.run();

        flood.send(0, FLOOD);
        time.pass(1);
        int before = flood.numbers.size();
        Client late = new Client().of(1).send(0, 1);
        light.send(1, 10);
        assertThat(flood.wire.reads).isFalse();
        assertThat(before).isLessThanOrEqualTo(FRAMES_OF_A_CLIENT);
        assertThat(late.numbers)
                .as("the first frame of another client of the flood")
                .isEmpty();
        assertThat(light.numbers).hasSize(11);

        time.pass(20);
        assertThat(late.numbers).hasSize(1);
        assertThat(flood.numbers).hasSizeBetween(before + 1, FLOOD / 2);
        time.pass(1_000);
        assertThat(flood.numbers).isSorted().hasSize(FLOOD);
        assertThat(flood.wire.reads).isTrue();
    }

    @Test
    void theMiddleOfALargeFrameIsReadDuringAPause() {
        Client large = heavyClient();
        large.reader.maxFrameBytes(2 << 20);
        large.reader.read(Unpooled.buffer().writeInt(1 << 20).writeByte(3));
        contention.recordRequest(2);
        contention.stepTook(20 * Contention.SLOW_STEP_NS);
        new Client().of(1).send(0, FLOOD);
        assertThat(new Client().of(1).send(0, 1).numbers).isEmpty();

        large.reader.read(Unpooled.buffer().writeZero(60_000));
        assertThat(large.wire.reads).isTrue();
    }

    @Test
    void aTenantThatHasBecomeLightGoesOnThoughThePauseNeverEnds() {
        Client waiting = heavyClient();
        for (int ms = 0; ms < 1_000; ms++) {
            contention.recordRequest(2);
            contention.stepTook(20 * Contention.SLOW_STEP_NS);
            heavy.recordWork(FairInputScheduler.TURN_NS);
            if (ms == 0) {
                assertThat(waiting.send(0, 1).numbers).isEmpty();
            }
            time.pass(1);
        }
        assertThat(waiting.numbers).hasSize(1);
    }

    /** Of tenant 1, in a turn that has just begun. */
    private Client heavyClient() {
        new Client().of(1).send(0, FLOOD);
        time.pass(10);
        return new Client().of(1).send(0, 0);
    }

    @Test
    void framesSentBeforeTheClientClosedAreServedBeforeItsConnectionEnds() {
        Client client = new Client().send(0, 1_000);
        client.reader.closed();
        assertThat(client.closed).isFalse();
        time.pass(100);
        assertThat(client.numbers).hasSize(1_000);
        assertThat(client.closed).isTrue();
        assertThat(node.received().usedBytes()).isZero();
    }

    @Test
    void whatWaitsIsChargedAndEndsConnectionsWhereItFillsTheNode() {
        List<Client> clients = new ArrayList<>();
        IntStream.range(0, 1_000).forEach(i -> clients.add(new Client().send(0, FLOOD)));
        assertThat(node.received().usedBytes()).isBetween(31L << 20, 32L << 20);
        assertThat(clients.get(0).overloaded).isFalse();
        assertThat(clients.get(999).overloaded).isTrue();
    }

    @Test
    void clientsThatCloseWhileTheyWaitTakeNoMoreThanTheirTenantsShare() {
        for (int i = 0; i < 30; i++) {
            Client client = new Client().of(1);
            IntStream.range(0, 30).forEach(read -> client.send(0, FLOOD));
            client.reader.closed();
        }
        assertThat(node.received().usedBytes()).isLessThan(node.received().maxBytes() * 2 / 3);
        time.pass(10_000);
        assertThat(node.received().usedBytes()).isZero();
    }

    /** When a client closes its socket, the system hands over all that it sent, also where nothing is to be read. */
    @Test
    void framesWithoutMemoryAreNotTakenFromClientsThatClose() {
        int bytes = 4_000_000;
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Client client = new Client();
            client.memory.join(1, 1);
            client.reader.maxFrameBytes(bytes + 100);
            clients.add(client);
            ByteBuf frame = Unpooled.buffer().writeInt(bytes).writeByte(3).writeZero(bytes - 1);
            while (frame.isReadable()) {
                client.reader.read(frame.readBytes(Math.min(frame.readableBytes(), 50_000)));
            }
        }
        assertThat(clients).filteredOn(client -> client.overloaded).hasSizeGreaterThan(80);
        assertThat(node.received().usedBytes()).isLessThan(48 << 20);
    }
}
