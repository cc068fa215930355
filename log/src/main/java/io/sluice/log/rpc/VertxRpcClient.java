package io.sluice.log.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.sluice.log.api.HandshakeFailure;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends Raft requests to other nodes. It implements JRaft's RPC client with one Vert.x connection for each peer, which
 * the first request to that peer opens.
 *
 * <p>Requests are written in the order of the calls, and responses are delivered on the callback's executor. Safe for
 * any thread, but {@link #invokeSync} blocks, so event loops must not call it.
 */
final class VertxRpcClient implements RpcClient {
    private final Map<Endpoint, CompletableFuture<RpcConnection>> connections = new ConcurrentHashMap<>();
    private final SpareFollower spare = new SpareFollower();
    private volatile RpcTransport.@Nullable Holder holder;
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile boolean closed;

    void use(RpcTransport.Holder options) {
        holder = options;
    }

    private RpcTransport.Holder holder() {
        return Objects.requireNonNull(holder, "RPC client without a transport");
    }

    @Override
    public boolean init(RpcOptions options) {
        return true;
    }

    @Override
    public void shutdown() {
        closed = true;
        connections.keySet().forEach(this::closeConnection);
    }

    /**
     * Returns true until the client is closed, because each request opens its connection on demand. If this returned
     * false, JRaft would ping the peer and wait for the response under the replica's lock. The replica could not
     * respond to any other node meanwhile.
     */
    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return !closed;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        return !closed;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        CompletableFuture<RpcConnection> connection = connections.remove(endpoint);
        if (connection != null) {
            var unused = connection.thenAccept(RpcConnection::close);
        }
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        replicators = replicatorGroup;
        holder().replicators(replicatorGroup, this::storedIndex);
    }

    private long storedIndex(Predicate<Endpoint> peer) {
        long index = 0;
        for (Map.Entry<Endpoint, CompletableFuture<RpcConnection>> each : connections.entrySet()) {
            CompletableFuture<RpcConnection> connection = each.getValue();
            if (peer.test(each.getKey()) && connection.isDone() && !connection.isCompletedExceptionally()) {
                index = Math.max(index, connection.join().storedIndex());
            }
        }
        return index;
    }

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs)
            throws InterruptedException, RemotingException {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        invokeAsync(endpoint, request, context, new Answer(answer), timeoutMs);
        try {
            return answer.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException(endpoint + " did not respond within " + timeoutMs + " ms");
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMs) {
        if (request instanceof RequestVoteRequest vote && vote.getPreVote() && !holder().mayLead()) {
            // Without pre-votes, JRaft starts no election, and retries after the next timeout.
            RpcConnection.complete(callback, null, new RemotingException("this replica is still starting"));
            return;
        }
        if (holder().isMuted() && (request instanceof AppendEntriesRequest || request instanceof RequestVoteRequest)) {
            RpcConnection.complete(callback, null, new RemotingException("this node is stalled"));
            return;
        }
        CompletableFuture<RpcConnection> connection = connection(endpoint);
        if (connection.isDone() && !connection.isCompletedExceptionally()) {
            connection.join().send((Message) request, callback, timeoutMs);
            return;
        }
        var unused = connection.whenComplete((open, failure) -> {
            if (open != null) {
                open.send((Message) request, callback, timeoutMs);
            } else {
                RpcConnection.complete(callback, null, new RemotingException(String.valueOf(failure)));
            }
        });
    }

    private CompletableFuture<RpcConnection> connection(Endpoint endpoint) {
        if (closed) {
            return CompletableFuture.failedFuture(new RemotingException("RPC client is closed"));
        }
        CompletableFuture<RpcConnection> known = connections.get(endpoint);
        if (known != null) {
            return known;
        }
        CompletableFuture<RpcConnection> opening = new CompletableFuture<>();
        CompletableFuture<RpcConnection> first = connections.putIfAbsent(endpoint, opening);
        if (first != null) {
            return first;
        }
        open(endpoint, opening);
        return opening;
    }

    private void open(Endpoint endpoint, CompletableFuture<RpcConnection> opening) {
        RpcTransport shared = holder().transport();
        try {
            SocketAddress address = shared.address(endpoint.getIp());
            shared.client()
                    .connect(address)
                    .onComplete(
                            socket -> opened(shared, endpoint, opening, socket, address.host()),
                            failure -> refused(shared, endpoint, opening, failure));
        } catch (RemotingException e) {
            failed(endpoint, opening, e);
        }
    }

    private void opened(
            RpcTransport shared,
            Endpoint endpoint,
            CompletableFuture<RpcConnection> opening,
            NetSocket socket,
            String host) {
        try {
            PeerIdentity.of(socket).mustBe(endpoint.getIp());
        } catch (RefusedPeerException stranger) {
            RpcFrame.refuse(socket, shared, stranger);
            failed(endpoint, opening, stranger);
            return;
        }
        RpcConnection connection =
                new RpcConnection(socket, shared, spare, () -> connections.remove(endpoint, opening));
        RpcGreeting.send(connection, socket, shared, endpoint.getIp(), host);
        opening.complete(connection);
        connected(shared, endpoint);
    }

    private void refused(
            RpcTransport shared, Endpoint endpoint, CompletableFuture<RpcConnection> opening, Throwable failure) {
        if (HandshakeFailure.isOne(failure)) {
            shared.refusals()
                    .refuse(RpcRefusals.Reason.TLS, "node " + endpoint.getIp(), HandshakeFailure.describe(failure));
        }
        failed(endpoint, opening, failure);
    }

    private void failed(Endpoint endpoint, CompletableFuture<RpcConnection> opening, Throwable failure) {
        connections.remove(endpoint, opening);
        opening.completeExceptionally(failure);
    }

    private void connected(RpcTransport shared, Endpoint endpoint) {
        ReplicatorGroup group = replicators;
        if (group != null) {
            shared.vertx().executeBlocking(() -> {
                group.checkReplicator(new PeerId(endpoint, 0), true);
                return true;
            });
        }
    }

    /** Completes a future directly on the thread that receives the response. No event loop waits for that future. */
    private record Answer(CompletableFuture<Object> future) implements InvokeCallback {
        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
            if (failure == null && result != null) {
                future.complete(result);
            } else {
                future.completeExceptionally(failure == null ? new RemotingException("no response") : failure);
            }
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }
    }
}
