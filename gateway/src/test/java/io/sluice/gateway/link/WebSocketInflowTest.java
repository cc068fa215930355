package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.gateway.testkit.NoConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WebSocketInflowTest {
    private static final int MB = 1 << 20;
    private static final int HEAD_BYTES = 14;

    private final ManualLoop time = new ManualLoop();
    private final ClientMemory node = ClientMemory.of(64 * MB);
    private final MemoryWaiters waiters = new MemoryWaiters(time::after);

    private final class Client extends NoConnection {
        final FakeWire wire = new FakeWire();
        final ConnectionMemory memory = new ConnectionMemory(node, waiters);
        final EmbeddedChannel channel = new EmbeddedChannel(new WebSocket13FrameDecoder(true, false, 4 * MB));
        final List<String> problems = new ArrayList<>();

        Client(long tenant) {
            memory.join(tenant, 1);
            WebSocketInflow.start(channel.pipeline(), new ChargedInflow(memory, wire::read, time::nowNs, 1000), this);
        }

        /** As much of a message as a test wants. */
        Client send(ByteBuf bytes) {
            channel.writeInbound(bytes);
            return this;
        }

        void deliver() {
            WebSocketFrame frame = channel.readInbound();
            assertThat(frame).isNotNull();
            frame.release();
        }

        @Override
        public void broken(String problem) {
            problems.add(problem);
        }

        @Override
        public void overloaded() {
            problems.add("overloaded");
        }
    }

    private static ByteBuf message(int bytes) {
        return WebSocketFramesTest.wire(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(new byte[bytes])));
    }

    @Test
    void halfMessagesOfOneTenantStopItsReadingAndNobodyElses() {
        List<Client> clients = new ArrayList<>();
        ByteBuf beginning = message(3 * MB).copy(0, 2000);
        for (int i = 0; i < 114; i++) {
            clients.add(new Client(1).send(beginning.copy()));
        }
        assertThat(clients.stream().filter(client -> client.wire.reads)).hasSizeBetween(2, 8);
        assertThat(node.received().usedBytes()).isLessThan(24 * MB);
        Client neighbour = new Client(2).send(beginning.copy());
        assertThat(neighbour.wire.reads).isTrue();
        assertThat(neighbour.memory.received().usedBytes()).isEqualTo(3 * MB + HEAD_BYTES);
    }

    @Test
    void wholeMessagesAreNotChargedHere() {
        Client client = new Client(1);
        ByteBuf message = message(100_000);
        client.send(message.readRetainedSlice(50_000));
        assertThat(client.memory.received().usedBytes()).isGreaterThan(100_000);
        client.send(message);
        client.deliver();
        assertThat(client.memory.received().usedBytes()).isZero();
        assertThat(client.problems).isEmpty();
    }
}
