package io.sluice.gateway.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.TlsResponses;
import io.sluice.gateway.link.AcceptedSocket;
import io.sluice.gateway.link.ProxyHeaderReader;
import io.sluice.gateway.link.SocketLimits;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Counts every client socket of a listener as it is accepted, and reads the client's address from load balancers. Safe
 * for any thread.
 */
@Sharable
final class AcceptHandler extends ChannelInboundHandlerAdapter {
    private static final int PAUSE_MS = 5;

    private final SocketLimits limits;
    private final int firstMs;
    private final boolean tls;
    private final List<IpSubnetFilterRule> proxies;
    private final EventLoop newClients;
    private final Supplier<ChannelHandler> handler;
    private final Predicate<Channel> drops;

    /**
     * @param newClients the event loop that serves a client until it is set up
     * @param handler creates the first handler of a client's channel
     * @param drops tests whether to close a socket at once, because it was reset or the {@link StormFilter} rejects it
     */
    AcceptHandler(
            SocketLimits limits,
            GatewaySettings settings,
            EventLoop newClients,
            Supplier<ChannelHandler> handler,
            Predicate<Channel> drops) {
        this.limits = limits;
        this.firstMs = settings.connectTimeoutMs();
        this.tls = settings.tls().enabled();
        this.proxies = settings.proxies().stream().map(AcceptHandler::rule).toList();
        this.newClients = newClients;
        this.handler = handler;
        this.drops = drops;
    }

    private static IpSubnetFilterRule rule(String network) {
        String whole = network.contains(":") ? "/128" : "/32";
        return new IpSubnetFilterRule(network.contains("/") ? network : network + whole, IpFilterRuleType.ACCEPT);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel client = (Channel) accepted;
        if (drops.test(client)) {
            // Many such sockets would delay the others, because their input would still be read.
            client.unsafe().closeForcibly();
            return;
        }
        AcceptedSocket.open(client, limits, context.executor(), firstMs);
        if (tls) {
            TlsResponses.bound(client);
        }
        if (isProxy(client.remoteAddress())) {
            client.pipeline().addLast(new ProxyHeaderReader());
        }
        client.pipeline().addLast(handler.get());
        newClients.register(client).addListener(registered -> {
            if (!registered.isSuccess()) {
                client.unsafe().closeForcibly();
            }
        });
        if (limits.isOverfull() && context.channel().config().isAutoRead()) {
            // Further sockets wait in the operating system's backlog.
            context.channel().config().setAutoRead(false);
            resumeSoon(context);
        }
    }

    private void resumeSoon(ChannelHandlerContext context) {
        var unused = context.executor()
                .schedule(
                        () -> {
                            if (limits.isOverfull()) {
                                resumeSoon(context);
                            } else {
                                context.channel().config().setAutoRead(true);
                            }
                        },
                        PAUSE_MS,
                        TimeUnit.MILLISECONDS);
    }

    private boolean isProxy(SocketAddress address) {
        return address instanceof InetSocketAddress inet && proxies.stream().anyMatch(proxy -> proxy.matches(inet));
    }
}
