package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.Channels;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A TCP socket, with or without TLS. */
public final class TcpWire implements Wire {
    /** Most of it is a queue of Vert.x. */
    private static final int OWN_BYTES = 5_400;

    private final NetSocket socket;
    private final AcceptedSocket accepted;
    private final ConnectionMemory memory;
    private final Inflow inflow;
    private final Outflow outflow;
    private @Nullable WireReceiver receiver;
    private int stopCount;
    private boolean loggedIn;
    private int loginBytes;

    public TcpWire(NetSocket socket, ConnectionMemory memory, LongSupplier nowNs, GatewaySettings settings) {
        this.socket = socket;
        this.memory = memory;
        this.accepted = AcceptedSocket.of(VertxSockets.handlerContext(socket).channel());
        accepted.connected();
        this.inflow = new ChargedInflow(memory, this::read, nowNs, settings.writeStallTimeoutMs());
        this.outflow = new ChargedOutflow(memory.unsent(), this::abort);
    }

    private Channel channel() {
        return VertxSockets.handlerContext(socket).channel();
    }

    @Override
    public String subprotocol() {
        return "";
    }

    @Override
    public void open(ClientConnection connection, WireReceiver receiver) {
        this.receiver = receiver;
        outflow.whenWritable(connection::writable);
        ReadSizes.bound(channel(), inflow::mostReadBytes);
        // The plain handler would get a copy on the heap. The socket is never paused, so Vert.x queues none of these.
        VertxSockets.readUncopied(socket, bytes -> receive((ByteBuf) bytes));
        socket.closeHandler(end -> {
            inflow.close();
            receiver.closed();
        });
        // Draining says goodbye in its own way.
        socket.shutdownHandler(listenerEnds -> {});
        // The close handler follows.
        socket.exceptionHandler(cause -> {});
    }

    /** Gives the protocol what was read from the socket, and releases it. */
    public void receive(ByteBuf bytes) {
        WireReceiver open = receiver;
        try {
            if (open != null && bytes.isReadable()) {
                int count = bytes.readableBytes();
                Guard.serve(this, () -> open.read(bytes));
                if (!loggedIn) {
                    loginBytes += count;
                    accepted.holds(loginBytes);
                }
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public List<X509Certificate> certificates() {
        return ClientCertificates.of(socket.sslSession());
    }

    @Override
    public boolean hasTls() {
        return socket.isSsl();
    }

    @Override
    public String remoteHost() {
        return accepted.host();
    }

    @Override
    public int socketBytes() {
        return accepted.heapBytes() + OWN_BYTES;
    }

    @Override
    public boolean login(long tenantId, int weight) {
        loggedIn = accepted.login(tenantId, weight);
        return loggedIn;
    }

    @Override
    public ConnectionMemory memory() {
        return memory;
    }

    @Override
    public Inflow inflow() {
        return inflow;
    }

    @Override
    public Outflow outflow() {
        return outflow;
    }

    @Override
    public long outputProgress() {
        return outflow.deliveredBytes() + Channels.writeProgress(channel());
    }

    @Override
    public ByteBuf buffer(int bytes) {
        return PooledByteBufAllocator.DEFAULT.directBuffer(bytes);
    }

    @Override
    public Future<Void> write(ByteBuf bytes) {
        return Channels.write(VertxSockets.handlerContext(socket), bytes);
    }

    /** Not through the socket, which would continue to read for a while. */
    @Override
    public void read(boolean on) {
        stopCount += on ? -1 : 1;
        channel().config().setAutoRead(stopCount == 0);
    }

    @Override
    public void readToEnd() {
        channel().config().setAutoClose(false);
    }

    @Override
    public boolean isRead() {
        return stopCount == 0;
    }

    @Override
    public void close(String reason) {
        accepted.logout();
        // Where there is one, Vert.x leaves even this close to the handler.
        socket.shutdownHandler(null);
        socket.close();
    }

    /** Not through the socket, which would wait for the client to read what was written. */
    @Override
    public void abort() {
        Channels.abort(channel());
    }
}
