package io.sluice.vertxaccess;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.impl.clustered.ClusteredEventBus;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.tcp.NetServerImpl;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reaches the server and the client of a clustered event bus. Safe for any thread. */
public final class VertxBus {
    private VertxBus() {}

    /** Opens the connections of the bus. */
    public interface Dialer {
        /** Gets the host and the port that the cluster manager has named. The bus uses the socket once it completes. */
        Future<NetSocket> dial(NetClient client, String host, int port);
    }

    /** Call it once, before the bus sends to another node. */
    public static void dialWith(Vertx vertx, Dialer dialer) {
        PrivateFields.write("client", vertx.eventBus(), new DialingClient(client(vertx), dialer));
    }

    /** Gives each accepted socket to the handler before the bus reads from it, and closes those accepted earlier. */
    @SuppressWarnings("unchecked")
    public static void beforeAccepting(Vertx vertx, Handler<NetSocket> handler) {
        Object initializer = initializer(vertx);
        Handler<NetSocket> bus = (Handler<NetSocket>)
                Objects.requireNonNull(PrivateFields.read(initializer.getClass(), "connectionHandler", initializer));
        Handler<NetSocket> both = socket -> {
            handler.handle(socket);
            bus.handle(socket);
        };
        PrivateFields.write("connectionHandler", initializer, both);
        Objects.requireNonNull(channels(server(vertx))).forEach(VertxSockets::abort);
    }

    public static NetServer server(Vertx vertx) {
        return (NetServer)
                Objects.requireNonNull(PrivateFields.read(ClusteredEventBus.class, "server", vertx.eventBus()));
    }

    static NetClient client(Vertx vertx) {
        Object client = Objects.requireNonNull(PrivateFields.read(ClusteredEventBus.class, "client", vertx.eventBus()));
        return client instanceof DialingClient dialing ? dialing.client() : (NetClient) client;
    }

    /** Holds the handlers of the server. Their public setters refuse a server that listens. */
    static Object initializer(Vertx vertx) {
        return Objects.requireNonNull(channelHandler(server(vertx)));
    }

    /** Null unless the server listens. */
    private static @Nullable Object channelHandler(NetServer server) {
        return PrivateFields.read(NetServerImpl.class, "channelHandler", server);
    }

    /** The accepted connections; null unless the server listens. */
    static @Nullable ChannelGroup channels(NetServer server) {
        Object handler = channelHandler(server);
        return handler == null ? null : (ChannelGroup) PrivateFields.read(handler.getClass(), "group", handler);
    }

    /** The channel on which a server listens. */
    static Channel listener(NetServer server) {
        Object handler = Objects.requireNonNull(channelHandler(server));
        Object shared = Objects.requireNonNull(PrivateFields.read(handler.getClass(), "server", handler));
        Future<?> bound =
                (Future<?>) Objects.requireNonNull(PrivateFields.read(shared.getClass(), "bindFuture", shared));
        return (Channel) bound.result();
    }

    /** Every way to connect passes the dialer, whichever one a version of Vert.x uses. */
    private record DialingClient(NetClient client, Dialer dialer) implements NetClient {
        @Override
        public Future<NetSocket> connect(int port, String host) {
            return dialer.dial(client, host, port);
        }

        @Override
        public Future<NetSocket> connect(int port, String host, String serverName) {
            return connect(port, host);
        }

        @Override
        public Future<NetSocket> connect(SocketAddress address) {
            return connect(address.port(), address.host());
        }

        @Override
        public Future<NetSocket> connect(SocketAddress address, String serverName) {
            return connect(address);
        }

        @Override
        public Future<NetSocket> connect(ConnectOptions options) {
            return connect(options.getPort(), options.getHost());
        }

        @Override
        public Future<Void> shutdown(Duration timeout) {
            return client.shutdown(timeout);
        }

        @Override
        public Future<Boolean> updateSSLOptions(ClientSSLOptions options, boolean force) {
            return client.updateSSLOptions(options, force);
        }
    }
}
