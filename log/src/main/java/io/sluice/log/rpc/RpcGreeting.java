package io.sluice.log.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.sluice.log.api.NameResolution;
import io.sluice.log.api.PeerGreeting;
import io.sluice.log.rpc.RpcRefusals.Reason;
import io.sluice.vertxaccess.AddressWatch;
import io.vertx.core.net.NetSocket;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the first request on a new outgoing Raft connection: a {@link PeerGreeting} that names this node and the node
 * that it intends to reach. The peer's {@link CallerCheck} responds. If the peer refuses the greeting, for example
 * because a stale DNS entry led to the wrong node, this class closes the connection.
 *
 * <p>The greeting is an additional field of JRaft's ping, so a release older than format version 7 responds to it as to
 * any ping. Requests follow the greeting at once, and a node that refuses the greeting serves none of them.
 * <em>Confined to:</em> the event loop.
 */
final class RpcGreeting implements InvokeCallback {
    private static final int FIELD = 1_000;
    private static final long TIMEOUT_MS = 15_000;

    private final NetSocket socket;
    private final RpcTransport transport;
    private final AddressWatch watch;

    /**
     * Starts to watch the peer's host name, and closes the connection if the name resolves to another address. Until
     * the peer has accepted the greeting, only the address identifies it.
     */
    private RpcGreeting(NetSocket socket, RpcTransport transport, String node, String host) {
        this.socket = socket;
        this.transport = transport;
        this.watch = new AddressWatch(transport.vertx(), socket, host, () -> refuse(NameResolution.moved(node)));
    }

    /**
     * Sends the greeting. Call it before any other request.
     *
     * @param host the host name by which the node was called
     */
    static void send(RpcConnection connection, NetSocket socket, RpcTransport transport, String node, String host) {
        UnknownFieldSet.Field text = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(transport.self().to(node)))
                .build();
        PingRequest ping = PingRequest.newBuilder()
                .setSendTimestamp(0)
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(FIELD, text).build())
                .build();
        connection.send(ping, new RpcGreeting(socket, transport, node, host), TIMEOUT_MS);
    }

    /** Returns the greeting that a request carries, or null if it has none. */
    static @Nullable String in(Message request) {
        List<ByteString> texts = request instanceof PingRequest
                ? request.getUnknownFields().getField(FIELD).getLengthDelimitedList()
                : List.of();
        return texts.isEmpty() ? null : texts.get(0).toStringUtf8();
    }

    @Override
    public void complete(@Nullable Object response, @Nullable Throwable failure) {
        if (response instanceof BytesValue refusal) {
            watch.close();
            if (!refusal.getValue().isEmpty()) {
                refuse(PeerGreeting.shown(refusal.getValue().toStringUtf8()));
            }
        }
    }

    private void refuse(String why) {
        RpcFrame.refuse(socket, transport, new RefusedPeerException(Reason.IDENTITY, why));
    }

    @Override
    public Executor executor() {
        return Runnable::run;
    }
}
