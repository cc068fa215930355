package io.sluice.vertxaccess;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.impl.tcp.CleanableNetClient;
import io.vertx.core.net.impl.tcp.NetClientImpl;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reaches the TLS connections of Vert.x's servers and clients, also those of the event bus. Safe for any thread. */
public final class VertxTls {
    public static final int MAX_HANDSHAKES = 256;

    private VertxTls() {}

    /** The connections that the server has accepted, and those that the client has made. */
    public static List<TlsConnection> connections(NetServer server, NetClient client) {
        List<TlsConnection> found = new ArrayList<>();
        collect(VertxBus.channels(server), found);
        Object unwrapped = client instanceof CleanableNetClient cleanable ? cleanable.unwrap() : client;
        if (unwrapped instanceof NetClientImpl open) {
            collect(open.channelGroup, found);
        }
        return found;
    }

    /** @param vertx must be clustered */
    public static List<TlsConnection> busConnections(Vertx vertx) {
        return connections(VertxBus.server(vertx), VertxBus.client(vertx));
    }

    private static void collect(@Nullable ChannelGroup channels, List<TlsConnection> found) {
        for (Channel channel : channels == null ? List.<Channel>of() : channels) {
            SslHandler tls = established(channel);
            if (tls != null) {
                found.add(new TlsConnection(tls.engine().getSession(), () -> VertxSockets.abort(channel)));
            }
        }
    }

    /** Null until the channel's handshake has succeeded. */
    static @Nullable SslHandler established(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls != null && tls.handshakeFuture().isSuccess() ? tls : null;
    }

    /**
     * Keeps at most {@value #MAX_HANDSHAKES} callers with an unfinished handshake at a server that listens with TLS.
     *
     * @param closed gets the address of each caller that is closed for that
     */
    public static void limitHandshakes(NetServer server, Consumer<SocketAddress> closed) {
        VertxBus.listener(server).pipeline().addFirst(new HandshakeLimit(MAX_HANDSHAKES, closed));
    }

    /**
     * Gives a running event bus these keys and this trust. The bus copies its own options through JSON, which drops a
     * custom key manager or trust manager.
     *
     * @param refused gets the failures of the handshakes with callers
     */
    public static Future<?> secureBus(
            Vertx vertx, NetServerOptions server, NetClientOptions client, Handler<Throwable> refused) {
        PrivateFields.write("exceptionHandler", VertxBus.initializer(vertx), refused);
        return Future.all(
                VertxBus.server(vertx).updateSSLOptions(server.getSslOptions(), true),
                VertxBus.client(vertx).updateSSLOptions(client.getSslOptions(), true));
    }
}
