package io.sluice.log.rpc;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.sluice.log.api.HandshakeFailure;
import io.sluice.vertxaccess.TlsConnection;
import io.sluice.vertxaccess.VertxTls;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the Raft port, and serves the requests of other nodes. It implements JRaft's RPC server on Vert.x.
 *
 * <p>The event loop parses the frames, and serves only the notices of {@link PeerCalls} itself. Other requests run on
 * executors, and AppendEntries requests run in the order in which their node sent them ({@link AppendSequencer}). A
 * response carries the id of its request, so responses may be sent in any order. A request that cannot be served gets
 * an error response. Without one, a leader that has asked to install a snapshot would wait for its timeout of an hour.
 *
 * <p>JRaft's own administration requests are not served, because anyone who reached the port could change the members.
 */
public final class VertxRpcServer implements RpcServer {
    /** The attribute of a connection under which a processor may store a {@link Runnable} that runs when it closes. */
    static final String ON_CLOSE = "sluice.onClose";

    private static final Logger LOG = LoggerFactory.getLogger(VertxRpcServer.class);
    private static final String SERVED = RpcRequests.class.getName() + "$";
    private static final int STOP_TIMEOUT_S = 10;

    private final NetServer server;
    private final boolean hasTls;
    private final String address;
    private final RpcTransport transport;
    private final Executor fallback;
    private final UnverifiedConnections unverified;
    private final Executor installs;
    private final Map<String, RpcProcessor<Message>> processors = new HashMap<>();
    private final AppendSequencer order = new AppendSequencer();
    private volatile boolean started;
    private long entriesReader;
    private Function<GetFileRequest, Message> entries = request -> {
        throw new IllegalStateException("no entries are served");
    };

    /**
     * @param fallback runs the requests whose processor has no executor
     * @param installs runs the requests to install a snapshot, each of which blocks its thread until it has finished
     */
    public VertxRpcServer(NetServerOptions options, RpcTransport transport, Executor fallback, Executor installs) {
        this.server = transport.vertx().createNetServer(options);
        this.address = "cluster.raftPort " + options.getPort() + " on " + options.getHost();
        this.hasTls = options.isSsl();
        this.transport = transport;
        this.fallback = fallback;
        this.installs = installs;
        this.unverified = new UnverifiedConnections(transport.vertx(), transport.refusals());
    }

    /**
     * Routes JRaft's file requests with this reader id to a function instead of JRaft. Nodes use such requests to fetch
     * single log entries from each other. Call it before {@link #init}.
     */
    public void serveEntries(long reader, Function<GetFileRequest, Message> answers) {
        entriesReader = reader;
        entries = answers;
    }

    /** Binds the port, and blocks until it is bound. This waits for no other node, so only a lack of CPU delays it. */
    @Override
    public boolean init(@Nullable Void none) {
        try {
            server.connectHandler(this::serve)
                    .exceptionHandler(this::refused)
                    .listen()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get();
            if (hasTls) {
                VertxTls.limitHandshakes(
                        server,
                        caller -> transport
                                .refusals()
                                .refuse(RpcRefusals.Reason.CROWD, caller, HandshakeFailure.CROWDED));
            }
            started = true;
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while binding the Raft port", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException(address + ": " + cause.getMessage(), e);
        }
    }

    /** Closes the listener and its connections; blocks until that is done. */
    @Override
    public void shutdown() {
        started = false;
        order.close();
        try {
            server.close().toCompletionStage().toCompletableFuture().get(STOP_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the Raft port was not closed cleanly: {}. This is harmless, because the node is" + " stopping",
                    e.toString());
        }
    }

    /** Ignores the listener. JRaft would discard the state of a peer that may already have a new connection. */
    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
        LOG.debug("{} is not notified of closed connections", listener);
    }

    @Override
    @SuppressWarnings("unchecked")
    public void registerProcessor(RpcProcessor<?> processor) {
        if (processor.interest().startsWith(SERVED) || processor.interest().equals(PeerCalls.MESSAGE)) {
            processors.put(processor.interest(), (RpcProcessor<Message>) processor);
        }
    }

    @Override
    public int boundPort() {
        return server.actualPort();
    }

    @Override
    public boolean isStarted() {
        return started;
    }

    /** Returns the incoming and outgoing TLS connections. */
    public List<TlsConnection> tlsConnections() {
        return VertxTls.connections(server, transport.client());
    }

    private void serve(NetSocket socket) {
        PeerIdentity peer;
        try {
            peer = PeerIdentity.of(socket);
        } catch (RefusedPeerException stranger) {
            RpcFrame.refuse(socket, transport, stranger);
            return;
        }
        CallerCheck caller = new CallerCheck(socket, transport);
        SocketConnection connection = new SocketConnection(socket, caller, new ConcurrentHashMap<>());
        Map<String, AppendEntriesRequest> heartbeats = new HashMap<>();
        unverified.add(socket);
        RpcFrame.read(socket, transport, frame -> {
            peer.mustHaveSent(frame.message());
            if (caller.admits(frame)) {
                dispatch(connection, frame);
                if (frame.message() instanceof AppendEntriesRequest append && isHeartbeat(append)) {
                    heartbeats.put(append.getGroupId(), append);
                }
            }
            if (!caller.isRefused()) {
                unverified.remove(socket);
            }
        });
        socket.closeHandler(none -> {
            unverified.remove(socket);
            leaderLeft(heartbeats.values());
            if (connection.getAttribute(ON_CLOSE) instanceof Runnable task) {
                task.run();
            }
        });
    }

    private boolean isHeartbeat(AppendEntriesRequest request) {
        return request.getEntriesCount() == 0 && !request.hasData() && order.serves(request);
    }

    private void leaderLeft(Collection<AppendEntriesRequest> heartbeats) {
        try {
            heartbeats.forEach(order::closed);
        } catch (RejectedExecutionException closing) {
            LOG.debug("a Raft connection closed while the node closes");
        }
    }

    /** Handles a connection that failed before it was established, usually in its TLS handshake. */
    private void refused(Throwable failure) {
        if (HandshakeFailure.isOne(failure)) {
            transport.refusals().refuse(RpcRefusals.Reason.TLS, "a caller", HandshakeFailure.describe(failure));
        } else {
            LOG.debug("a Raft connection failed: {}", failure.toString());
        }
    }

    private void dispatch(SocketConnection connection, RpcFrame frame) {
        RpcProcessor<Message> processor =
                processors.get(frame.message().getClass().getName());
        if (processor == null || frame.isResponse()) {
            throw new RefusedPeerException(
                    RpcRefusals.Reason.FRAME,
                    "unexpected " + frame.message().getClass().getSimpleName());
        }
        Context context = new Context(connection, frame.requestId(), transport.clusterId());
        try {
            if (frame.message() instanceof GetFileRequest file && file.getReaderId() == entriesReader) {
                fallback.execute(context.respondingToFailure(() -> context.sendResponse(entries.apply(file))));
                return;
            }
            run(processor, frame.message(), context);
        } catch (RejectedExecutionException busy) {
            LOG.warn("a Raft request is refused because its executor is full or closing; the peer will retry");
            context.refuse(RaftError.EBUSY, "the node is busy or closing");
        }
    }

    private void run(RpcProcessor<Message> processor, Message message, Context context) {
        Runnable serve = context.respondingToFailure(() -> processor.handleRequest(context, message));
        Executor own = processor.executor() == null ? fallback : processor.executor();
        if (message instanceof AppendEntriesRequest append) {
            order.run(append, own, serve, () -> context.refuse(RaftError.EBUSY, "the machine is behind"));
        } else if (message instanceof InstallSnapshotRequest) {
            installs.execute(serve);
        } else if (message instanceof BytesValue call && PeerCalls.isNotice(call)) {
            // Serve the notice on the event loop, because all other threads may be waiting for a hung disk.
            serve.run();
        } else {
            own.execute(serve);
        }
    }

    /** Sends the response to one request. */
    private record Context(SocketConnection connection, long requestId, long clusterId) implements RpcContext {
        /**
         * Sends an error, which every release treats as a failure of any request. A leader retries after one heartbeat.
         */
        void refuse(RaftError error, String why) {
            sendResponse(ErrorResponse.newBuilder()
                    .setErrorCode(error.getNumber())
                    .setErrorMsg(why)
                    .build());
        }

        Runnable respondingToFailure(Runnable serve) {
            return () -> {
                try {
                    serve.run();
                } catch (RuntimeException e) {
                    LOG.warn(
                            "a Raft request of {} failed: {}. The other node retries. If this continues,"
                                    + " report it with this log",
                            getRemoteAddress(),
                            e.toString());
                    refuse(RaftError.EINTERNAL, "the request failed");
                }
            };
        }

        @Override
        public void sendResponse(Object response) {
            var unused = new RpcFrame(clusterId, requestId, true, (Message) response).writeTo(connection.socket());
            connection.caller().responded((Message) response);
        }

        @Override
        public Connection getConnection() {
            return connection;
        }

        @Override
        public String getRemoteAddress() {
            return String.valueOf(connection.socket().remoteAddress());
        }
    }

    /** An incoming connection, with the attributes that JRaft stores for it. */
    private record SocketConnection(NetSocket socket, CallerCheck caller, Map<String, Object> attributes)
            implements Connection {
        @Override
        public @Nullable Object getAttribute(String key) {
            return attributes.get(key);
        }

        @Override
        public void setAttribute(String key, Object value) {
            attributes.put(key, value);
        }

        @Override
        public @Nullable Object setAttributeIfAbsent(String key, Object value) {
            return attributes.putIfAbsent(key, value);
        }

        @Override
        public void close() {
            socket.close();
        }
    }
}
