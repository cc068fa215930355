package io.sluice.log.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.sluice.log.api.PeerGreeting;
import io.sluice.log.raft.NoMeters;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class VertxRpcServerTest {
    private static final Message QUESTION = BytesValue.of(ByteString.copyFromUtf8("\2n2?"));
    private static final GetFileRequest ENTRY = GetFileRequest.newBuilder()
            .setReaderId(-1)
            .setFilename("shard-0")
            .setOffset(1)
            .setCount(1)
            .build();
    private static final Message INSTALL = InstallSnapshotRequest.newBuilder()
            .setGroupId("g")
            .setServerId("n2:1")
            .setPeerId("n1:1")
            .setTerm(1)
            .setUri("remote://n2:1/1")
            .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(1).setLastIncludedTerm(1))
            .build();

    private final RpcTransport transport = RpcTransport.open(
            new NetClientOptions(),
            new PeerGreeting("sluice", "n1", List.of()),
            1,
            new ConcurrentHashMap<>(),
            1024,
            new RpcRefusals(new NoMeters()));

    @AfterEach
    void stop() {
        transport.close();
    }

    @Test
    void answersBusyWhenItsQueueIsFull() throws Exception {
        serve(task -> {
            throw new RejectedExecutionException();
        });
        assertAnswers(RaftError.EBUSY, INSTALL, ENTRY, QUESTION);
    }

    @Test
    void answersARequestWhoseHandlerThrows() throws Exception {
        serve(task -> new Thread(task).start());
        assertAnswers(RaftError.EINTERNAL, ENTRY, QUESTION);
    }

    private void serve(Executor executor) {
        var server = new VertxRpcServer(new NetServerOptions().setHost("127.0.0.1"), transport, executor, executor);
        RaftRpcServerFactory.addRaftRequestProcessors(server, executor, executor);
        server.serveEntries(ENTRY.getReaderId(), request -> {
            throw new IllegalStateException("planted");
        });
        server.registerProcessor(new PeerCalls("n1", transport, executor, (asker, question) -> {
            throw new IllegalStateException("planted");
        }));
        server.init(null);
        transport.addresses().put("n1", SocketAddress.inetSocketAddress(server.boundPort(), "127.0.0.1"));
    }

    private void assertAnswers(RaftError error, Message... requests) throws Exception {
        VertxRpcClient client = new VertxRpcClient();
        client.use(() -> transport);
        for (Message request : requests) {
            var answer = (ErrorResponse) client.invokeSync(new Endpoint("n1", 0), request, null, SECONDS.toMillis(30));
            assertThat(answer.getErrorCode()).isEqualTo(error.getNumber());
        }
    }
}
