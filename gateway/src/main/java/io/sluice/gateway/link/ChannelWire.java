package io.sluice.gateway.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.Channels;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Wire;
import io.sluice.vertxaccess.VertxSockets;
import java.util.function.LongSupplier;

/** The common part of a TCP socket and a WebSocket: the channel, its slot among the node's sessions, and its memory. */
abstract class ChannelWire implements Wire {
    /** The context of Vert.x's handler in the channel's pipeline. */
    final ChannelHandlerContext context;

    final Channel channel;
    final AcceptedSocket accepted;
    final Inflow inflow;
    final Outflow outflow;
    private final ConnectionMemory memory;
    private Runnable readingChanged = () -> {};
    private int stopCount;

    ChannelWire(ChannelHandlerContext context, ConnectionMemory memory, LongSupplier nowNs, GatewaySettings settings) {
        this.context = context;
        this.channel = context.channel();
        this.memory = memory;
        this.accepted = AcceptedSocket.of(channel);
        accepted.connected();
        this.inflow = new ChargedInflow(memory, this::read, nowNs, settings.writeStallTimeoutMs());
        this.outflow = new ChargedOutflow(memory.unsent(), this::abort);
    }

    @Override
    public String remoteHost() {
        return accepted.host();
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
        return outflow.deliveredBytes() + Channels.writeProgress(channel);
    }

    /** Bypasses Vert.x's socket, which would continue to read for a while. */
    @Override
    public void read(boolean on) {
        stopCount += on ? -1 : 1;
        channel.config().setAutoRead(stopCount == 0);
        readingChanged.run();
    }

    @Override
    public void whenReadingChanges(Runnable listener) {
        readingChanged = listener;
    }

    @Override
    public boolean isReading() {
        return stopCount == 0;
    }

    /** Bypasses Vert.x's socket, which would wait for the client to read the written output. */
    @Override
    public void abort() {
        VertxSockets.abort(channel);
    }
}
