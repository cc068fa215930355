package io.sluice.app.grid.tls;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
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

/**
 * Passes each connection of a member of the grid through a {@link GridChannel}.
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

    /** Begins to watch the connections. Call it once, before the member starts. */
    public void start() {
        tls.watch(this::connections);
        var unused = timer.scheduleWithFixedDelay(this::check, CHECK_EVERY_MS, CHECK_EVERY_MS, TimeUnit.MILLISECONDS);
    }

    /** Puts our decoder before Hazelcast's handlers, and our encoder after them. */
    public ChannelInitializer secure(ChannelInitializer own) {
        return channel -> {
            GridChannel secured = new GridChannel(channel, tls, handshakes);
            channel.inboundPipeline().addLast(new GridDecoder(secured));
            own.initChannel(channel);
            channel.outboundPipeline().addLast(new GridEncoder(secured));
            opened(secured, channel);
        };
    }

    private void opened(GridChannel secured, Channel channel) {
        open.add(secured);
        channel.addCloseListener(closed -> open.remove(secured));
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
                each.close("Hazelcast requires TLS from now on");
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
