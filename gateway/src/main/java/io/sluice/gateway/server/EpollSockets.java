package io.sluice.gateway.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;

/** What only Linux can do with sockets. Not to be touched where Netty's classes for it may be missing. */
final class EpollSockets {
    /**
     * Linux keeps a socket to itself until its client has sent something, or for so many seconds. Clients speak first
     * in all protocols, so those that stay silent cost the node nothing for that time, and don't stand in the line of
     * those that wait to be accepted.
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
