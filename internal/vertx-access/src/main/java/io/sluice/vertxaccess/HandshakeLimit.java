package io.sluice.vertxaccess;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Limits the callers of one listener that have not finished their TLS handshake. The oldest is closed first: a node
 * finishes at once, and a stranger who holds sockets open does not.
 *
 * <p><em>Confined to:</em> the thread that accepts the listener's sockets.
 */
final class HandshakeLimit extends ChannelInboundHandlerAdapter {
    private final Deque<Channel> unfinished = new ArrayDeque<>();
    private final int maxCount;
    private final Consumer<SocketAddress> closed;

    HandshakeLimit(int maxCount, Consumer<SocketAddress> closed) {
        this.maxCount = maxCount;
        this.closed = closed;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        context.fireChannelRead(accepted);
        unfinished.removeIf(each -> !each.isOpen() || VertxTls.established(each) != null);
        unfinished.add((Channel) accepted);
        if (unfinished.size() > maxCount) {
            Channel oldest = unfinished.remove();
            closed.accept(oldest.remoteAddress());
            // As a task, since its event loop may not have built its pipeline yet.
            oldest.eventLoop().execute(() -> VertxSockets.abort(oldest));
        }
    }
}
