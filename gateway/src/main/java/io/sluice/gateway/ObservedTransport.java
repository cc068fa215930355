package io.sluice.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.sluice.gateway.server.NewClients;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.spi.transport.Transport;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** The implementation of {@link ClientTransport}: delegates to a transport of Vert.x. Safe for any thread. */
final class ObservedTransport implements Transport {
    private final Transport actual;
    private final boolean epoll;

    ObservedTransport(Transport actual, boolean epoll) {
        this.actual = actual;
        this.epoll = epoll;
    }

    @Override
    public EventLoopGroup eventLoopGroup(int type, int count, ThreadFactory threads, int ioRatio) {
        return actual.eventLoopGroup(type, count, threads, ioRatio);
    }

    @Override
    public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
        return with(BrokenConnections::ignore, actual.channelFactory(domainSocket));
    }

    @Override
    public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
        return with(BrokenConnections::ignoreAccepted, actual.serverChannelFactory(domainSocket));
    }

    private static <C extends Channel> ChannelFactory<C> with(Consumer<Channel> first, ChannelFactory<C> factory) {
        return () -> {
            C channel = factory.newChannel();
            first.accept(channel);
            return channel;
        };
    }

    @Override
    public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap server) {
        Context listener = Vertx.currentContext();
        NewClients clients = listener == null ? null : listener.get(NewClients.class);
        if (clients != null) {
            clients.observe(server, threads -> new MultiThreadIoEventLoopGroup(1, threads, ioHandlerFactory()), epoll);
        }
        actual.configure(config, domainSocket, server);
    }

    @Override
    public void configure(TcpConfig config, boolean domainSocket, Bootstrap client) {
        actual.configure(config, domainSocket, client);
    }

    @Override
    public void configure(DatagramChannel channel, DatagramSocketOptions options) {
        actual.configure(channel, options);
    }

    @Override
    public boolean supportsDomainSockets() {
        return actual.supportsDomainSockets();
    }

    @Override
    public boolean supportFileRegion() {
        return actual.supportFileRegion();
    }

    @Override
    public boolean isAvailable() {
        return actual.isAvailable();
    }

    @Override
    public Throwable unavailabilityCause() {
        return actual.unavailabilityCause();
    }

    @Override
    public java.net.SocketAddress convert(SocketAddress address) {
        return actual.convert(address);
    }

    @Override
    public SocketAddress convert(java.net.SocketAddress address) {
        return actual.convert(address);
    }

    @Override
    public IoHandlerFactory ioHandlerFactory() {
        return actual.ioHandlerFactory();
    }

    @Override
    @SuppressWarnings("deprecation") // Vert.x names the type.
    public DatagramChannel datagramChannel(InternetProtocolFamily family) {
        return actual.datagramChannel(family);
    }

    @Override
    public ChannelFactory<? extends DatagramChannel> datagramChannelFactory() {
        return actual.datagramChannelFactory();
    }
}
