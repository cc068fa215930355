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
 * Checks that the caller on an incoming Raft connection intended to reach this node.
 *
 * <p>A caller names the intended node in its {@link RpcGreeting}. A release before format 7 sends no greeting, and
 * without TLS it cannot detect a wrong node, so this node must close the connection. <em>Confined to:</em> the socket's
 * event loop.
 */
final class CallerCheck {
    /** The field in which JRaft's requests name the called replica. Some requests lack it. */
    private static final String CALLED = "peer_id";

    private static final long UNCHECKED_NS = TimeUnit.SECONDS.toNanos(5);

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
     * Returns whether the frame is a request to serve. A greeting is answered here, and is not served.
     *
     * @throws RefusedPeerException if the request is addressed to another node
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
        // The caller closes a refused connection once it has read the cause. Otherwise the connection times out as
        // unverified.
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
     * Closes an unchecked connection after a few seconds, if this response could have come from the wrong node.
     * {@link PeerCalls} and the reads of a snapshot do not name the called node. Closing their connection makes the
     * caller resolve the name again. Any thread may call this method.
     */
    void responded(Message response) {
        boolean mayBeWrong = response instanceof BytesValue
                || (response instanceof ErrorResponse error && error.getErrorCode() == RaftError.ENOENT.getNumber());
        if (mayBeWrong && !accepted && !socket.isSsl() && System.nanoTime() - openedNs > UNCHECKED_NS) {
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
