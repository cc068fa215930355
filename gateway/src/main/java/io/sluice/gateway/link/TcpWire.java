package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DuplexChannel;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.Channels;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A TCP socket, with or without TLS. */
public final class TcpWire extends ChannelWire {
    /** The heap of a TCP connection. Most of it is a queue of Vert.x. */
    private static final int OWN_BYTES = 5_400;

    private final NetSocket socket;
    private @Nullable WireReceiver receiver;
    private boolean loggedIn;
    private int loginBytes;

    public TcpWire(NetSocket socket, ConnectionMemory memory, LongSupplier nowNs, GatewaySettings settings) {
        super(VertxSockets.handlerContext(socket), memory, nowNs, settings);
        this.socket = socket;
    }

    @Override
    public String subprotocol() {
        return "";
    }

    @Override
    public void open(ClientConnection connection, WireReceiver receiver) {
        this.receiver = receiver;
        outflow.whenWritable(connection::writable);
        ReadSizes.bound(channel, inflow::maxReadBytes);
        // The plain handler would get a copy on the heap. The socket is never paused, so Vert.x queues none of these.
        VertxSockets.readUncopied(socket, bytes -> receive((ByteBuf) bytes));
        socket.closeHandler(end -> {
            inflow.close();
            receiver.closed();
        });
        // When the node drains, the protocol notifies the client itself.
        socket.shutdownHandler(listenerEnds -> {});
        // The close handler follows.
        socket.exceptionHandler(cause -> {});
    }

    /** Passes bytes from the socket to the protocol, and releases them. */
    public void receive(ByteBuf bytes) {
        WireReceiver open = receiver;
        try {
            if (open != null && bytes.isReadable()) {
                int count = bytes.readableBytes();
                Guard.serve(this, () -> open.read(bytes));
                if (!loggedIn) {
                    loginBytes += count;
                    accepted.buffered(loginBytes);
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
    public int socketBytes() {
        return accepted.heapBytes() + OWN_BYTES;
    }

    @Override
    public boolean login(long tenantId, int weight) {
        loggedIn = accepted.login(tenantId, weight);
        return loggedIn;
    }

    @Override
    public ByteBuf buffer(int bytes) {
        return PooledByteBufAllocator.DEFAULT.directBuffer(bytes);
    }

    @Override
    public Future<Void> write(ByteBuf bytes) {
        return Channels.write(context, bytes);
    }

    @Override
    public void readToEnd() {
        channel.config().setAutoClose(false);
    }

    @Override
    public void endOutput() {
        if (channel instanceof DuplexChannel duplex) {
            // If it fails, the socket is closed already.
            ChannelFuture unused = duplex.shutdownOutput();
        }
    }

    @Override
    public void close(String reason) {
        accepted.logout();
        // If a shutdown handler is set, Vert.x leaves even this close to it.
        socket.shutdownHandler(null);
        socket.close();
    }
}
