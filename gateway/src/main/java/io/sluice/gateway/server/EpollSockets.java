package io.sluice.gateway.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Socket operations that only Linux supports. Do not load this class where Netty's epoll classes may be missing. */
final class EpollSockets {
    /**
     * Linux does not report a new socket until its client has sent something, or for this many seconds. Clients send
     * first in all protocols. So silent clients cost the node nothing during that time, and do not delay the accepting
     * of others.
     */
    private static final int SILENT_SECONDS = 5;

    /** TCP_CLOSE. */
    private static final int CLOSED = 7;

    private EpollSockets() {}

    static void leaveOutSilentClients(ServerBootstrap listener) {
        listener.option(EpollChannelOption.TCP_DEFER_ACCEPT, SILENT_SECONDS);
    }

    /** Whether a client has reset its connection already. */
    static boolean isGone(Channel client) {
        return ((EpollSocketChannel) client).tcpInfo().state() == CLOSED;
    }

    /** See {@link StormFilter.Reader}. */
    static ByteBuffer read(Channel client, ByteBuffer into) throws IOException {
        int count = ((EpollSocketChannel) client).fd().read(into.clear(), 0, into.capacity());
        return into.limit(Math.max(0, count));
    }
}
