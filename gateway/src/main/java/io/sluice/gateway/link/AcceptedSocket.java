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
 * A client's socket from accept on, before TLS, HTTP or any of our protocols. It counts against the limits, and is
 * closed if nothing useful arrives soon.
 *
 * <p>Safe for any thread.
 */
public final class AcceptedSocket {
    private static final AttributeKey<AcceptedSocket> KEY = AttributeKey.valueOf(AcceptedSocket.class, "socket");
    /**
     * For one HTTP request, its answer, and the pause after it. A load balancer keeps an idle connection for 60 s, also
     * after a long poll, and answers 502 if the node closes it first.
     */
    public static final long REQUEST_MS = 150_000;
    /** What is read for a paused request waits in Vert.x, and is charged to nobody. */
    private static final int HTTP_READ_BYTES = 8 * 1024;

    private static final long RETRY_MS = 10;
    /** For a client that has to make room for others. */
    private static final long LAST_CHANCE_MS = 3;

    private static final int SOCKET_BYTES = 2_000;
    private static final int TLS_BYTES = 6_000;
    private static final int HTTP_BYTES = 2_000;
    /** What any socket may hold of a login, or of the head of an HTTP request. */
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
     * Tells a socket's handlers that it is about to be closed.
     *
     * @param firstMs that its client had for a first request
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
     * Takes a channel in that is registered nowhere yet.
     *
     * @param timer the acceptor's event loop
     * @param firstMs time for a whole HTTP request head, or until a protocol of ours looks after the time itself
     */
    public static void open(Channel channel, SocketLimits limits, EventExecutor timer, long firstMs) {
        ReadSizes.install(channel);
        AcceptedSocket socket = new AcceptedSocket(channel, timer, firstMs);
        SocketLimits.Entry entry = limits.enter(network(channel.remoteAddress()), socket::displace);
        socket.entry = entry;
        channel.attr(KEY).set(socket);
        channel.closeFuture().addListener(closed -> {
            // The timer may hold this object for a while, and must not hold the channel's buffers.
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

    /** A trusted proxy says which client the socket is for. */
    void cameFrom(InetSocketAddress client) {
        host = host(client);
        Channel open = channel;
        SocketLimits.Entry own = entry;
        if (open != null && own != null) {
            own.cameFrom(network(client));
            // For who asks Vert.x for the address, as the audit log does.
            VertxSockets.overrideRemoteAddress(open, client);
        }
    }

    /** Address of the client without its port. */
    public String host() {
        return host;
    }

    /**
     * The client has sent enough for the socket to be set up, which may have to wait for others.
     *
     * @param tenantId of the key that it showed; 0 for none
     */
    public void awaitsSetup(long tenantId) {
        awaitsSetup = true;
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.stirred();
            own.showedKey(tenantId);
        }
    }

    /** The socket is about to be set up. From now on its client is expected to go on. */
    public void setsUp() {
        awaitsSetup = false;
        allow(firstMs);
    }

    /** The client's first request was passed on. */
    public void isSetUp() {
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.answered();
        }
    }

    /** So much of a login or of an HTTP head has arrived. Call it on the socket's event loop. */
    public void holds(int bytes) {
        int before = largeBytes;
        if (bytes <= Math.max(SMALL_LOGIN_BYTES, before)) {
            return;
        }
        largeBytes = bytes;
        SocketLimits.Entry own = entry;
        if (own != null) {
            own.holds(bytes);
        }
        HeapCharge heap = httpHeap;
        Channel open = channel;
        if (heap != null && open != null) {
            heap.add(HEAD_COPIES * (bytes - before));
            // It was admitted as a small one. On a new socket, the request is served once.
            if (before == 0 && !heap.hasRoomFor(0)) {
                VertxSockets.abort(open);
            }
        }
    }

    /** The head of an HTTP request arrived. */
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

    /** A connection of a protocol looks after the time from now on. */
    public void connected() {
        deadlineNs = Long.MAX_VALUE;
    }

    /** The client logged in; false if the node has no room for another session of its tenant. */
    public boolean login(long tenantId, int weight) {
        SocketLimits.Entry own = entry;
        return own != null && own.login(tenantId, weight);
    }

    /** The heap that it takes without HTTP or a protocol. */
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

    /** The session is over; what was written may still be read. */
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
                // A login that has arrived is read first, however late the loop is, and the socket stays.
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
