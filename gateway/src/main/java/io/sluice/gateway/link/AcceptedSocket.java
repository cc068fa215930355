package io.sluice.gateway.link;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.gateway.api.ClientNetwork;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.vertxaccess.RequestProgress;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a client's socket from the moment it is accepted, before TLS, HTTP or any protocol. It counts the socket
 * against the {@link SocketLimits}, and closes it if no request arrives in time.
 *
 * <p>Safe for any thread.
 */
public final class AcceptedSocket {
    private static final AttributeKey<AcceptedSocket> KEY = AttributeKey.valueOf(AcceptedSocket.class, "socket");
    /**
     * The time limit for one HTTP request, its response, and the pause after it. A load balancer keeps an idle
     * connection for 60 s, also after a long poll, and responds with 502 if the node closes it first.
     */
    public static final long REQUEST_MS = 150_000;
    /** The size of one read on an HTTP socket. Input for a paused request waits in Vert.x, and is not charged. */
    private static final int HTTP_READ_BYTES = 8 * 1024;

    private static final long RETRY_MS = 10;
    /** The time in which a displaced client can still log in. */
    private static final long LAST_CHANCE_MS = 3;

    private static final int SOCKET_BYTES = 2_000;
    private static final int TLS_BYTES = 6_000;
    private static final int HTTP_BYTES = 2_000;
    /** How much of a login, or of the head of an HTTP request, any socket may buffer without being charged. */
    private static final int SMALL_LOGIN_BYTES = 8 * 1024;
    /** The decoder keeps a buffer of up to twice the longest header, and the request has the header itself. */
    private static final long HEAD_COPIES = 3;

    private final EventExecutor timer;
    private final long firstMs;
    private volatile @Nullable Channel channel;
    private volatile SocketLimits.@Nullable Entry entry;
    private volatile long deadlineNs;
    private volatile boolean awaitsSetup;
    private volatile String host;
    private volatile @Nullable HeapCharge httpHeap;
    private volatile int largeBytes;

    /**
     * The event that notifies a socket's handlers that it is about to be closed for a timeout.
     *
     * @param firstMs the time that its client had for its first request
     */
    public record Late(long firstMs) {}

    private AcceptedSocket(Channel channel, EventExecutor timer, long firstMs) {
        this.channel = channel;
        this.timer = timer;
        this.firstMs = firstMs;
        this.host = host(channel.remoteAddress());
        allow(firstMs);
    }

    private void allow(long ms) {
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /**
     * Starts tracking a channel that is not yet registered with an event loop.
     *
     * @param timer the acceptor's event loop
     * @param firstMs the time limit for the whole head of an HTTP request, or until a protocol takes over the timeouts
     */
    public static void open(Channel channel, SocketLimits limits, EventExecutor timer, long firstMs) {
        ReadSizes.install(channel);
        AcceptedSocket socket = new AcceptedSocket(channel, timer, firstMs);
        SocketLimits.Entry entry = limits.enter(network(channel.remoteAddress()), socket::displace);
        socket.entry = entry;
        channel.attr(KEY).set(socket);
        channel.closeFuture().addListener(closed -> {
            // The timer may keep this object alive for a while, and must not retain the channel's buffers.
            socket.channel = null;
            entry.leave();
        });
        var unused = timer.schedule(socket::checkDeadline, firstMs, TimeUnit.MILLISECONDS);
    }

    /** The socket behind a channel of the gateway's listeners. */
    public static AcceptedSocket of(Channel channel) {
        AcceptedSocket socket = channel.attr(KEY).get();
        if (socket == null) {
            throw new IllegalStateException(
                    "a client's socket was not counted: Vert.x was built without ClientTransport");
        }
        return socket;
    }

    /** The socket that an HTTP request came over. */
    public static AcceptedSocket of(HttpServerRequest request) {
        return of(VertxSockets.channel(request.connection()));
    }

    private static long network(SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? ClientNetwork.of(inet.getAddress())
                : 0;
    }

    private static String host(SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : String.valueOf(address);
    }

    /** Sets the client's address, as a trusted proxy has reported it. */
    void cameFrom(InetSocketAddress client) {
        host = host(client);
        Channel open = channel;
        SocketLimits.Entry own = entry;
        if (open != null && own != null) {
            own.cameFrom(network(client));
            // For code that gets the address from Vert.x, such as the audit log.
            VertxSockets.overrideRemoteAddress(open, client);
        }
    }

    /** Address of the client without its port. */
    public String host() {
        return host;
    }

    /**
     * Records that the client's first request is complete, and that the socket waits to be set up.
     *
     * @param tenantId the tenant of the API key that the client presented; 0 for none
     */
    public void awaitsSetup(long tenantId) {
        awaitsSetup = true;
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.stirred();
            own.showedKey(tenantId);
        }
    }

    /** Records that the socket is about to be set up, and restarts the client's time limit. */
    public void setsUp() {
        awaitsSetup = false;
        allow(firstMs);
    }

    /** Records that the client's first request was passed on. */
    public void isSetUp() {
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.answered();
        }
    }

    /** Records how much of a login or an HTTP head is buffered. Call it on the socket's event loop. */
    public void buffered(int bytes) {
        int before = largeBytes;
        if (bytes <= Math.max(SMALL_LOGIN_BYTES, before)) {
            return;
        }
        largeBytes = bytes;
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.buffered(bytes);
        }
        HeapCharge heap = httpHeap;
        Channel open = channel;
        if (heap != null && open != null) {
            heap.add(HEAD_COPIES * (bytes - before));
            // The socket was admitted as a small one. On a new socket, the request is served once.
            if (before == 0 && !heap.hasRoomFor(0)) {
                VertxSockets.abort(open);
            }
        }
    }

    /** Records that the head of an HTTP request has arrived. */
    public void requested() {
        allow(REQUEST_MS);
        Channel open = channel;
        if (open != null) {
            ReadSizes.bound(open, () -> HTTP_READ_BYTES);
            RequestProgress.listen(open, () -> allow(REQUEST_MS));
        }
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.stirred();
        }
    }

    /** Ends the time limit, because a protocol's connection handles timeouts from now on. */
    public void connected() {
        deadlineNs = Long.MAX_VALUE;
    }

    /**
     * Counts the socket as a session of the tenant. Returns false if the tenant may have no more sessions on this node.
     */
    public boolean login(long tenantId, int weight) {
        SocketLimits.Entry own = entry;
        return own != null && own.login(tenantId, weight);
    }

    /** Returns the heap that the socket uses, without HTTP or a protocol. */
    int heapBytes() {
        Channel open = channel;
        return SOCKET_BYTES + (open == null || open.pipeline().get(SslHandler.class) == null ? 0 : TLS_BYTES);
    }

    /**
     * Charges a socket of HTTP requests to its first tenant until it closes. Call it on the socket's event loop.
     *
     * @return false if the tenant has no room to keep it
     */
    public boolean chargeHttp(HeapAccount account, long tenantId) {
        Channel open = channel;
        if (httpHeap != null || open == null) {
            return true;
        }

        HeapCharge heap = new AccountedHeap(account, tenantId, HeapUse.CLIENTS);
        httpHeap = heap;
        heap.add(heapBytes() + HTTP_BYTES + HEAD_COPIES * largeBytes);
        open.closeFuture().addListener(closed -> heap.close());
        return heap.hasRoomFor(0);
    }

    /** Records that the session has ended. The client may still read the remaining output. */
    void logout() {
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.logout();
        }
    }

    private void displace() {
        Channel open = channel;
        if (open != null && open.isRegistered()) {
            EventExecutor loop = open.eventLoop();
            loop.execute(() -> {
                // A login that has arrived is read first, however late the event loop is. The socket then stays open.
                var unused = loop.schedule(this::closeIfDisplaced, LAST_CHANCE_MS, TimeUnit.MILLISECONDS);
            });
        } else if (open != null) {
            var unused = timer.schedule(this::displace, RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void closeIfDisplaced() {
        Channel open = channel;
        SocketLimits.Entry own = entry;
        if (open != null && own != null && !own.mayStay()) {
            VertxSockets.abort(open);
        }
    }

    private void checkDeadline() {
        Channel open = channel;
        long deadline = deadlineNs;
        if (open == null || deadline == Long.MAX_VALUE) {
            return;
        }
        long leftNs = deadline - System.nanoTime();
        if (leftNs > 0) {
            var unused = timer.schedule(this::checkDeadline, leftNs, TimeUnit.NANOSECONDS);
        } else {
            // The event loop reads before it runs a timer that it set itself. A client is not closed because the loop
            // is late.
            EventExecutor loop = open.eventLoop();
            loop.execute(() -> {
                var unused = loop.schedule(this::closeIfLate, 1, TimeUnit.MILLISECONDS);
            });
        }
    }

    private void closeIfLate() {
        Channel open = channel;
        if (awaitsSetup) {
            // The node is late, not the client.
            allow(firstMs);
        } else if (open != null && deadlineNs - System.nanoTime() <= 0) {
            open.pipeline().fireUserEventTriggered(new Late(firstMs));
            VertxSockets.abort(open);
            return;
        }
        checkDeadline();
    }
}
