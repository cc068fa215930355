package io.sluice.log.rpc;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.net.NetSocket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outgoing connection to another node's Raft port, which {@link VertxRpcClient} opens. It matches responses to the
 * pending requests, and fails a request after its timeout. Any thread may call {@link #send} and {@link #close}.
 */
final class RpcConnection {
    private static final Logger LOG = LoggerFactory.getLogger(RpcConnection.class);

    private static final long SILENCE_S = 15;
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(SILENCE_S);

    private final NetSocket socket;
    private final RpcTransport transport;
    private final Runnable onClose;
    private final AtomicLong nextId = new AtomicLong(1);
    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
    private final SpareFollower spare;
    private final AtomicBoolean flushDue = new AtomicBoolean();
    private volatile long storedIndex;
    private volatile boolean closed;
    private volatile long lastResponseNs = System.nanoTime();

    /** @param onClose may be run more than once */
    RpcConnection(NetSocket socket, RpcTransport transport, SpareFollower spare, Runnable onClose) {
        this.spare = spare;
        this.socket = socket;
        this.transport = transport;
        this.onClose = onClose;
        RpcFrame.read(socket, transport, this::answered);
        socket.closeHandler(none -> ended());
    }

    private void ended() {
        closed = true;
        onClose.run();
        waiting.keySet().forEach(id -> finish(id, null, new RemotingException("connection closed")));
    }

    void send(Message request, InvokeCallback callback, long timeoutMs) {
        closeIfSilent();
        long id = nextId.getAndIncrement();
        long timer = transport
                .vertx()
                .setTimer(
                        Math.max(1, timeoutMs),
                        none -> finish(
                                id, null, new InvokeTimeoutException("no response within " + timeoutMs + " ms")));
        waiting.put(id, new Waiting(callback, timer, lastIndex(request)));
        if (closed) {
            finish(id, null, new RemotingException("connection closed"));
            return;
        }
        // A peer that shuts down may close the socket before the close handler is set. The handler is then never
        // called, so a failed write must fail the pending requests too.
        write(new RpcFrame(transport.clusterId(), id, false, request)).addListener(written -> {
            if (!written.isSuccess()) {
                close();
                ended();
            }
        });
    }

    /**
     * Returns the index of the last log entry that the peer has acknowledged on this connection. The response to a
     * heartbeat also acknowledges entries, so the index is known in an idle log too.
     */
    long storedIndex() {
        return storedIndex;
    }

    private static long lastIndex(Message request) {
        return request instanceof AppendEntriesRequest append ? append.getPrevLogIndex() + append.getEntriesCount() : 0;
    }

    private ChannelFuture write(RpcFrame frame) {
        if (!(frame.message() instanceof AppendEntriesRequest append)
                || !spare.mayWait(this, storedIndex, append, System.nanoTime())) {
            return frame.writeTo(socket);
        }
        ChannelFuture written = frame.queueFor(socket);
        if (flushDue.compareAndSet(false, true)) {
            transport.vertx().setTimer(SpareFollower.WAIT_MS, due -> {
                flushDue.set(false);
                ChannelHandlerContext channel = VertxSockets.handlerContext(socket);
                // Flush in a task, because writes that rely on this flush may still be queued as tasks.
                channel.executor().execute(channel::flush);
            });
        }
        return written;
    }

    /**
     * Closes the connection if requests are pending and no response has arrived for 15 s. A hung or unreachable peer
     * would delay all requests, including a snapshot transfer, until TCP gives up after many minutes. JRaft sends
     * several requests a second, and a live peer responds to some of them.
     */
    private void closeIfSilent() {
        long nowNs = System.nanoTime();
        if (waiting.isEmpty()) {
            lastResponseNs = nowNs;
        } else if (nowNs - lastResponseNs > SILENCE_NS && !closed) {
            LOG.warn(
                    "{} has not responded for {} s: reconnecting. If this continues, check that node and"
                            + " the network",
                    socket.remoteAddress(),
                    SILENCE_S);
            close();
        }
    }

    private void answered(RpcFrame frame) {
        lastResponseNs = System.nanoTime();
        if (frame.isResponse()) {
            finish(frame.requestId(), frame.message(), null);
        }
    }

    private void finish(long id, @Nullable Message answer, @Nullable Throwable failure) {
        Waiting request = waiting.remove(id);
        if (request != null) {
            transport.vertx().cancelTimer(request.timer());
            if (answer instanceof AppendEntriesResponse response && response.getSuccess()) {
                storedIndex = Math.max(storedIndex, request.lastIndex());
            }
            complete(request.callback(), answer, failure);
        }
    }

    static void complete(InvokeCallback callback, @Nullable Message answer, @Nullable Throwable failure) {
        try {
            callback.executor().execute(() -> callback.complete(answer, failure));
        } catch (RejectedExecutionException closing) {
            LOG.debug("a response arrived while the node closes");
        }
    }

    void close() {
        socket.close();
    }

    /** A request that waits for its response. */
    private record Waiting(InvokeCallback callback, long timer, long lastIndex) {}
}
