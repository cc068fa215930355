package io.sluice.vertxaccess;

import io.netty.channel.Channel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Notices when the name by which a socket was connected no longer has the socket's address. Safe for any thread. */
public final class AddressWatch implements AutoCloseable {
    private static final long EVERY_S = 1;

    private final Future<?> timer;

    /**
     * Looks the name up each second, until the socket or this watch is closed. A failed look-up changes nothing.
     *
     * @param moved runs after each look-up that lacks the address
     */
    public AddressWatch(Vertx vertx, NetSocket socket, String host, Runnable moved) {
        Channel channel = VertxSockets.handlerContext(socket).channel();
        Runnable lookUp =
                () -> ((VertxInternal) vertx).nameResolver().resolveAll(host).onSuccess(found -> {
                    if (channel.isActive() && lacks(found, (InetSocketAddress) channel.remoteAddress())) {
                        moved.run();
                    }
                });
        Future<?> scheduled = channel.eventLoop().scheduleWithFixedDelay(lookUp, EVERY_S, EVERY_S, TimeUnit.SECONDS);
        var unused = channel.closeFuture().addListener(closed -> scheduled.cancel(false));
        this.timer = scheduled;
    }

    private static boolean lacks(List<InetSocketAddress> found, InetSocketAddress connected) {
        return found.stream().noneMatch(each -> connected.getAddress().equals(each.getAddress()));
    }

    @Override
    public void close() {
        timer.cancel(false);
    }
}
