package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.testkit.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.junit5.VertxTest;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@VertxTest
final class TcpWireTest {
    /** More than the operating system takes for a client that does not read. */
    private static final int LARGE_BYTES = 32 << 20;

    private final ByteBuf large = Unpooled.wrappedBuffer(new byte[LARGE_BYTES]);
    private final ByteBuf waiting = Unpooled.copyLong(1);
    private final ByteBuf late = Unpooled.copyLong(2);

    @Test
    void releasesWhatItsClientNeverGets(Vertx vertx) throws Exception {
        Promise<Void> ended = Promise.promise();
        NetServer server = vertx.createNetServer()
                .connectHandler(socket -> writeAndAbort(wire(socket)).onComplete(ended))
                .listen(0, "127.0.0.1")
                .await();
        try (Socket client = new Socket("127.0.0.1", server.actualPort())) {
            ended.future().await(30, TimeUnit.SECONDS);
        }
        assertThat(List.of(large, waiting, late)).extracting(ByteBuf::refCnt).containsOnly(0);
    }

    private Future<Void> writeAndAbort(TcpWire wire) {
        Future<?> both = Future.join(wire.write(large), wire.write(waiting));
        wire.abort();
        return both.transform(failed -> wire.write(late)).otherwiseEmpty();
    }

    private static TcpWire wire(NetSocket socket) {
        Channel channel = ((NetSocketInternal) socket).channelHandlerContext().channel();
        AcceptedSocket.open(channel, new SocketLimits(32, 20, amount -> {}), channel.eventLoop(), 1_000);
        ConnectionMemory memory = new ConnectionMemory(ClientMemory.of(64 << 20), new MemoryWaiters((ms, task) -> {}));
        return new TcpWire(socket, memory, System::nanoTime, TestSettings.plain());
    }
}
