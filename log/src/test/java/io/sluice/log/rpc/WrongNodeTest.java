package io.sluice.log.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.sluice.log.api.PeerGreeting;
import io.sluice.log.raft.NoMeters;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Raft's connections without TLS, when the address of the called node belongs to another one. */
@Execution(ExecutionMode.CONCURRENT)
final class WrongNodeTest {
    private static final String HOST = "127.0.0.1";
    private static final ByteString QUESTION = ByteString.copyFromUtf8("?");

    private final List<RpcTransport> transports = new ArrayList<>();
    private final List<String> served = new CopyOnWriteArrayList<>();
    private final RpcTransport first = transport("n1", "new,old");

    @AfterEach
    void stop() {
        transports.forEach(RpcTransport::close);
    }

    private RpcTransport transport(String node, String secretIds) {
        PeerGreeting self = new PeerGreeting("sluice", node, List.of(secretIds.split(",")));
        transports.add(RpcTransport.open(
                new NetClientOptions(), self, 1, new ConcurrentHashMap<>(), 1024, new RpcRefusals(new NoMeters())));
        return transports.get(transports.size() - 1);
    }

    private SocketAddress serve(String node, String secretIds) {
        RpcTransport transport = transport(node, secretIds);
        var server = new VertxRpcServer(new NetServerOptions().setHost(HOST), transport, Runnable::run, Runnable::run);
        RaftRpcServerFactory.addRaftRequestProcessors(server, Runnable::run, Runnable::run);
        server.registerProcessor(new PeerCalls(node, transport, Runnable::run, (asker, question) -> {
            served.add(node + " " + secretIds);
            return ByteString.copyFromUtf8(node);
        }));
        server.init(null);
        return SocketAddress.inetSocketAddress(server.boundPort(), HOST);
    }

    private static PeerCalls calls(RpcTransport transport) {
        return new PeerCalls("n1", transport, Runnable::run, (asker, question) -> question);
    }

    private static String ask(PeerCalls calls) throws Exception {
        return calls.ask("n2", QUESTION, 30_000).get(60, SECONDS).toStringUtf8();
    }

    @ParameterizedTest
    @CsvSource({"n3, old", "n1, old", "n2, another"})
    void wrongNodeServesNothingAndTheCallerFindsTheRightOne(String node, String secretIds) throws Exception {
        PeerCalls calls = calls(first);
        first.addresses().put("n2", serve(node, secretIds));
        assertThatThrownBy(() -> ask(calls)).isInstanceOf(ExecutionException.class);

        first.addresses().put("n2", serve("n2", "old"));

        Eventually.passes(() -> assertThat(ask(calls)).isEqualTo("n2"));
        assertThat(served).containsExactly("n2 old");
    }

    @Test
    void refusalsNameTheCauseInOneLine() {
        PeerGreeting second = new PeerGreeting("sluice", "n2", List.of("a"));
        assertThat(second.refusal(new PeerGreeting("sluice", "n1", List.of("a")).to("n3")))
                .startsWith("node n1 has called node n3, but has reached node n2");
        assertThat(second.refusal(new PeerGreeting("a\nb\u001b", "n1", List.of("a")).to("n2")))
                .startsWith("node n1 of cluster \"a?b?\" has reached node n2 of cluster \"sluice\"");
        assertThat(second.refusal(new PeerGreeting("sluice", "n1", List.of("b")).to("n2")))
                .contains("another cluster secret", "cluster.secretKey");
        assertThat(second.refusal("n2\nn1\na\nsluice\na field of a later release"))
                .isEmpty();
        assertThat(second.refusal("")).contains("cannot read");
    }

    /** Connects as a release without greetings does. @return completes when the node closes the connection */
    private CompletableFuture<Void> callAsEarlierRelease(Message request) throws Exception {
        NetSocket socket = first.client().connect(serve("n3", "old")).await(60, SECONDS);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        socket.handler(response -> {}).closeHandler(closed::complete);
        first.vertx().setPeriodic(1, 200, tick -> {
            var unused = new RpcFrame(1, tick, false, request).writeTo(socket);
        });
        return closed;
    }

    @Test
    void earlierReleaseIsClosedWhenItsRequestNamesAnotherNode() throws Exception {
        callAsEarlierRelease(TimeoutNowRequest.newBuilder()
                        .setGroupId("g")
                        .setServerId("n1:1")
                        .setPeerId("n2:1")
                        .setTerm(1)
                        .build())
                .get(30, SECONDS);
        assertThat(served).isEmpty();
    }

    @Test
    void earlierReleaseIsServedAndHasToConnectAgainIfItNamesNoNode() throws Exception {
        callAsEarlierRelease(BytesValue.of(ByteString.copyFromUtf8("\2n1?"))).get(30, SECONDS);
        assertThat(served).isNotEmpty();
    }

    @Test
    void earlierReleaseHasToConnectAgainIfThisNodeLacksTheSnapshotThatItReads() throws Exception {
        callAsEarlierRelease(GetFileRequest.newBuilder()
                        .setReaderId(7)
                        .setFilename("state")
                        .setOffset(0)
                        .setCount(1)
                        .build())
                .get(30, SECONDS);
        assertThat(served).isEmpty();
    }

    @Test
    void callerLeavesAnEarlierReleaseWhenTheNameHasAnotherAddress(@TempDir Path folder) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), HOST + " n2.test\n");
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setAddressResolverOptions(new AddressResolverOptions()
                        .setHostsPath(hosts.toString())
                        .setHostsRefreshPeriod(100)
                        .setHostsRefreshPeriodUnit(TimeUnit.MILLISECONDS)
                        .addServer(HOST + ":9")));
        RpcTransport named = new RpcTransport(
                vertx, vertx.createNetClient(), first.self(), 1, first.addresses(), 1024, first.refusals());
        transports.add(named);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        int port = vertx.createNetServer()
                .connectHandler(socket -> respondAsEarlierRelease(socket.closeHandler(closed::complete)))
                .listen(0, HOST)
                .await(60, SECONDS)
                .actualPort();
        named.addresses().put("n2", SocketAddress.inetSocketAddress(port, "n2.test"));
        assertThat(ask(calls(named))).isEqualTo("\2n1?");

        Files.writeString(hosts, "127.0.0.2 n2.test\n");

        closed.get(30, SECONDS);
    }

    private void respondAsEarlierRelease(NetSocket socket) {
        Message pong = ErrorResponse.newBuilder().setErrorCode(0).build();
        RpcFrame.read(socket, first, frame -> {
            Message response = frame.message() instanceof BytesValue question ? question : pong;
            var unused = new RpcFrame(1, frame.requestId(), true, response).writeTo(socket);
        });
    }
}
