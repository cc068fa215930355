package io.sluice.app.grid.tls;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.server.ServerContext;
import io.sluice.app.tls.ClusterTls;
import io.sluice.log.api.HandshakeFailure;
import io.sluice.vertxaccess.TlsConnection;
import io.sluice.vertxaccess.VertxTls;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Starts a member of the grid whose connections pass a {@link GridChannel} each.
 *
 * <p><em>Invariants:</em> at most {@value #MAX_UNPROVEN} callers have not proven themselves yet, and none for longer
 * than a handshake may take. Safe for any thread.
 */
public final class GridTls implements AutoCloseable {
    static final int MAX_UNPROVEN = VertxTls.MAX_HANDSHAKES;

    private static final long HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(ClusterTls.HANDSHAKE_S);
    private static final long CHECK_EVERY_MS = 250;

    private final ClusterTls tls;
    private final Set<GridChannel> open = ConcurrentHashMap.newKeySet();
    /** Accepted connections, the oldest first. Guarded by itself. */
    private final Set<GridChannel> unproven = new LinkedHashSet<>();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(threads("grid-tls"));
    /** Hazelcast has one input thread, which must not compute the signatures of strangers. */
    private final ThreadPoolExecutor handshakes = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(4 * MAX_UNPROVEN), threads("grid-handshakes"));

    public GridTls(ClusterTls tls) {
        this.tls = tls;
    }

    private static ThreadFactory threads(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Blocks until the member has joined the others, or has formed a grid of its own. Call it once. */
    public HazelcastInstance startMember(Config config) {
        tls.watch(this::connections);
        var unused = timer.scheduleWithFixedDelay(this::check, CHECK_EVERY_MS, CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
        return HazelcastInstanceFactory.newHazelcastInstance(config, null, new DefaultNodeContext() {
            @Override
            public NodeExtension createNodeExtension(Node node) {
                return new Extension(node);
            }
        });
    }

    /** Puts our decoder before Hazelcast's handlers, and our encoder after them. */
    private final class Extension extends DefaultNodeExtension {
        Extension(Node node) {
            super(node);
        }

        @Override
        public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(ServerContext server) {
            Function<EndpointQualifier, ChannelInitializer> own = super.createChannelInitializerFn(server);
            return qualifier -> channel -> {
                GridChannel secured = new GridChannel(channel, tls, handshakes);
                channel.inboundPipeline().addLast(new GridDecoder(secured));
                own.apply(qualifier).initChannel(channel);
                channel.outboundPipeline().addLast(new GridEncoder(secured));
                opened(secured, channel, node);
            };
        }
    }

    private void opened(GridChannel secured, Channel channel, Node node) {
        open.add(secured);
        channel.addCloseListener(closed -> {
            open.remove(secured);
            // A member that joins waits for each address that it can connect to. It must not wait for a refused peer.
            if (!secured.isProven()
                    && channel.attributeMap().get(Address.class) instanceof Address dialled
                    && channel.isClientMode()
                    && !node.getClusterService().isJoined()) {
                node.getJoiner().blacklist(dialled, false);
            }
        });
        if (!channel.isClientMode()) {
            crowdedOutBy(secured).forEach(oldest -> oldest.refuse(HandshakeFailure.CROWDED));
        }
    }

    /** The oldest goes, not the newest: a node proves itself at once, and a stranger does not. */
    private List<GridChannel> crowdedOutBy(GridChannel caller) {
        synchronized (unproven) {
            unproven.removeIf(each -> each.isProven() || each.isClosed());
            unproven.add(caller);
            if (unproven.size() <= MAX_UNPROVEN) {
                return List.of();
            }
            GridChannel oldest = unproven.iterator().next();
            unproven.remove(oldest);
            return List.of(oldest);
        }
    }

    private void check() {
        long nowNs = System.nanoTime();
        for (GridChannel each : new ArrayList<>(open)) {
            if (each.isClosed()) {
                open.remove(each);
            } else if (each.isPlain() && !tls.allowsPlainGrid()) {
                each.close("the grid requires TLS from now on");
            } else if (each.hasExpiredPeer()) {
                // As a member that only some nodes can reach, it would keep a node that restarts from joining.
                each.refuse("its certificate has expired");
            } else if (!each.isProven() && nowNs - each.openedNs() > HANDSHAKE_NS) {
                each.refuse("it sent no message within " + ClusterTls.HANDSHAKE_S + " s");
            }
        }
        synchronized (unproven) {
            unproven.removeIf(each -> each.isProven() || each.isClosed());
        }
    }

    private List<TlsConnection> connections() {
        return open.stream()
                .map(GridChannel::asTlsConnection)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Call it after the member has shut down. */
    @Override
    public void close() {
        timer.shutdownNow();
        handshakes.shutdownNow();
    }
}
