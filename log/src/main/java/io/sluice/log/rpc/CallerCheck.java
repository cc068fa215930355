package io.sluice.log.rpc;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.sluice.log.rpc.RpcRefusals.Reason;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the node which opened an incoming Raft connection (the <em>caller</em>) intended to reach this node. A
 * stale DNS entry can lead a caller to the wrong node. {@link VertxRpcServer} has one instance for each connection.
 *
 * <p>A caller names the intended node in its first frame, the {@link RpcGreeting}. A caller whose release is older than
 * format version 7 sends no greeting, and without TLS that caller cannot notice that it has reached the wrong node.
 * This node then checks the node id in each request that has one, and closes the connection if the id is wrong.
 * <em>Confined to:</em> the socket's event loop.
 */
final class CallerCheck {
    /** The field in which JRaft's requests name the called replica. Some requests lack it. */
    private static final String CALLED = "peer_id";

    /** The age from which {@link #responded} may close a connection that has no accepted greeting. */
    private static final long MIN_CLOSE_AGE_NS = TimeUnit.SECONDS.toNanos(5);

    private final NetSocket socket;
    private final RpcTransport transport;
    private final long openedNs = System.nanoTime();
    private volatile boolean accepted;
    private boolean refused;

    CallerCheck(NetSocket socket, RpcTransport transport) {
        this.socket = socket;
        this.transport = transport;
    }

    /**
     * Returns whether the frame is a request that the server should serve. For a greeting, this method sends the
     * response and returns false. After an accepted greeting it returns true for every frame, and after a refused one
     * false.
     *
     * @throws RefusedPeerException if the caller has sent no greeting, and the request is addressed to another node
     */
    boolean admits(RpcFrame frame) {
        if (accepted || refused) {
            return accepted;
        }
        String greeting = RpcGreeting.in(frame.message());
        if (greeting == null) {
            checkCalled(frame.message());
            return true;
        }
        String refusal = transport.self().refusal(greeting);
        accepted = refusal.isEmpty();
        refused = !accepted;
        // The caller closes a refused connection once it has read the cause. If it does not, UnverifiedConnections
        // closes the connection after its timeout.
        var unused = new RpcFrame(
                        transport.clusterId(), frame.requestId(), true, BytesValue.of(ByteString.copyFromUtf8(refusal)))
                .writeTo(socket);
        if (refused) {
            transport.refusals().refuse(Reason.IDENTITY, socket.remoteAddress(), refusal);
        }
        return false;
    }

    boolean isRefused() {
        return refused;
    }

    /**
     * Is called after this node has sent a response, and closes the connection if the caller may have meant the request
     * for another node. {@link PeerCalls} and the reads of a snapshot do not name the intended node, so this applies to
     * a response of {@code PeerCalls} and to a "not found" error. The close makes the caller resolve the host name
     * again.
     *
     * <p>Only a connection without TLS and without an accepted greeting is closed, and only if it is more than 5 s old.
     * Any thread may call this method.
     */
    void responded(Message response) {
        boolean mayBeWrong = response instanceof BytesValue
                || (response instanceof ErrorResponse error && error.getErrorCode() == RaftError.ENOENT.getNumber());
        if (mayBeWrong && !accepted && !socket.isSsl() && System.nanoTime() - openedNs > MIN_CLOSE_AGE_NS) {
            socket.close();
        }
    }

    private void checkCalled(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(CALLED);
        if (field != null) {
            String node = String.valueOf(request.getField(field)).split(":", 2)[0];
            String refusal = transport.self().misdirection("a node", node);
            if (!refusal.isEmpty()) {
                throw new RefusedPeerException(Reason.IDENTITY, refusal);
            }
        }
    }
}
