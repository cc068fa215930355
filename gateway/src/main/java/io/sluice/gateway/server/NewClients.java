package io.sluice.gateway.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.sluice.gateway.link.SocketLimits;
import io.sluice.gateway.session.node.NodeServices;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles the clients of all listeners from their accept until an event loop that serves sessions has set up their
 * connections. Meanwhile they are on a separate event loop, so that a storm of connections takes no time from sessions
 * or from accepting.
 *
 * <p>Safe for any thread.
 */
public final class NewClients implements AutoCloseable {
    /**
     * How many clients with a valid API key an event loop sets up at a time. Each takes milliseconds on a busy machine.
     */
    private static final int MEMBERS_PER_LOOP = 2;
    /** The same limit for clients that presented no API key, or a wrong one. */
    private static final int STRANGERS_PER_LOOP = 1;

    private final SocketLimits limits;
    private final NodeServices node;
    private final int loopCount;
    private @Nullable Place place;

    /** @param loopCount event loops that serve sessions */
    public NewClients(SocketLimits limits, NodeServices node, int loopCount) {
        this.limits = limits;
        this.node = node;
        this.loopCount = loopCount;
    }

    /** The event loop, and what its clients share. */
    private record Place(EventLoopGroup group, EventLoop loop, SetupQueue members, SetupQueue strangers) {}

    private Place open(EventLoopGroup group) {
        EventLoop loop = group.next();
        return new Place(
                group,
                loop,
                new SetupQueue(MEMBERS_PER_LOOP, loopCount),
                new SetupQueue(STRANGERS_PER_LOOP, loopCount));
    }

    /**
     * Intercepts the sockets of a listener before Vert.x gets them.
     *
     * @param loops creates an event loop that can serve them
     * @param epoll whether they are sockets of Netty's transport for Linux
     */
    public synchronized void observe(
            ServerBootstrap listener, Function<ThreadFactory, EventLoopGroup> loops, boolean epoll) {
        Predicate<Channel> drops = client -> false;
        if (epoll) {
            EpollSockets.leaveOutSilentClients(listener);
            StormFilter storm =
                    new StormFilter(EpollSockets::read, node.directory(), System::nanoTime, node.meters()::loginFailed);
            drops = client -> EpollSockets.isGone(client) || storm.drops(client);
        }
        Place at = place == null ? open(loops.apply(NewClients::thread)) : place;
        place = at;
        Handover handover = new Handover(listener);
        listener.handler(new AcceptHandler(
                limits,
                node.settings(),
                at.loop,
                () -> new FirstRequest(node.directory(), at.members, at.strangers, handover),
                drops));
    }

    private static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "gateway-new-clients");
        thread.setDaemon(true);
        return thread;
    }

    /** Stops the event loop of new clients, which closes their sockets. */
    @Override
    public synchronized void close() {
        if (place != null) {
            var unused = place.group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
