package io.sluice.log.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.sluice.log.api.PeerGreeting;
import io.sluice.log.raft.NoMeters;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RpcConnectionTest {
    private final RpcTransport transport = RpcTransport.open(
            new NetClientOptions(),
            new PeerGreeting("sluice", "n1", List.of()),
            1,
            Map.of(),
            1024,
            new RpcRefusals(new NoMeters()));
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();

    private final class Caller implements InvokeCallback {
        @Override
        public void complete(@Nullable Object answer, @Nullable Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }
    }

    @AfterEach
    void stop() {
        transport.close();
    }

    @Test
    void appendThatMayWaitLeavesAlsoIfNothingFollowsIt() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            NetSocket socket =
                    transport.client().connect(peer.getLocalPort(), "127.0.0.1").await();
            RpcConnection connection = new RpcConnection(socket, transport, new SpareFollower(), () -> {});
            try (Socket follower = peer.accept()) {
                follower.setSoTimeout(30_000);
                DataInputStream in = new DataInputStream(follower.getInputStream());
                for (int i = 0; i < 2; i++) {
                    connection.send(SpareFollowerTest.append(7, 300), new Caller(), 60_000);

                    assertThat(in.readNBytes(in.readInt())).hasSizeGreaterThan(300);
                }
            }
        }
    }

    /** Else a leader would never reach a follower again that was shutting down when it connected. */
    @Test
    void socketThatWasClosedBeforeItsFirstRequestIsGivenUp() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            NetSocket socket =
                    transport.client().connect(peer.getLocalPort(), "127.0.0.1").await();
            CompletableFuture<Void> closed = new CompletableFuture<>();
            socket.closeHandler(closed::complete);
            peer.accept().close();
            closed.get(30, SECONDS);

            new RpcConnection(socket, transport, new SpareFollower(), () -> givenUp.complete(null))
                    .send(PingRequest.newBuilder().setSendTimestamp(1).build(), new Caller(), 10_000);

            assertThat(failure.get(30, SECONDS)).hasMessage("connection closed");
            assertThat(givenUp).isDone();
        }
    }
}
