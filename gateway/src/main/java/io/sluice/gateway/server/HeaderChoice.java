package io.sluice.gateway.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.ReferenceCountUtil;
import io.sluice.gateway.binary.BinaryGreeting;
import io.sluice.gateway.binary.BinaryProtocol;
import io.sluice.gateway.link.AcceptedSocket;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.net.NetSocket;
import java.util.List;
import java.util.function.BiConsumer;

/** Chooses among the protocols of one port by the first bytes of a client, eight at most, after TLS. */
final class HeaderChoice {
    private HeaderChoice() {}

    /**
     * Reads the client's first bytes, and chooses its protocol. A client that sends too few is closed at its socket's
     * deadline. On the main port it gets the binary protocol's error: at once for a wrong length, and otherwise at that
     * deadline.
     *
     * @param chosen receives the protocol and all bytes that were read; it must replace the socket's handlers
     */
    static void choose(NetSocket socket, List<Protocols.Tcp> sharing, BiConsumer<LoopProtocol, ByteBuf> chosen) {
        if (sharing.size() == 1) {
            chosen.accept(sharing.get(0).protocol(), Unpooled.EMPTY_BUFFER);
            return;
        }
        int headerBytes =
                sharing.stream().mapToInt(Protocols.Tcp::headerBytes).max().orElseThrow();
        // The buffer is unpooled, so it needs no release if the client leaves early.
        ByteBuf gathered = Unpooled.buffer(Long.BYTES);
        boolean binary = sharing.get(0).endpoint().name().equals(BinaryProtocol.NAME);
        ChannelPipeline pipeline = VertxSockets.handlerContext(socket).pipeline();
        LateResponse late = new LateResponse();
        if (binary) {
            pipeline.addFirst(late);
        }
        socket.exceptionHandler(reset -> {});
        VertxSockets.readUncopied(socket, bytes -> {
            try {
                gathered.writeBytes((ByteBuf) bytes);
            } finally {
                ReferenceCountUtil.release(bytes);
            }
            if (gathered.readableBytes() >= headerBytes
                    || binary && gathered.isReadable() && BinaryGreeting.isWrongLength(gathered)) {
                if (binary) {
                    pipeline.remove(late);
                }
                chosen.accept(protocolOf(gathered.getLong(0), sharing), gathered);
            }
        });
    }

    private static LoopProtocol protocolOf(long header, List<Protocols.Tcp> sharing) {
        return sharing.stream()
                .filter(each -> each.endpoint().header().test(header))
                .findFirst()
                .orElse(sharing.get(0))
                .protocol();
    }

    private static final class LateResponse extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof AcceptedSocket.Late late) {
                var unused = context.channel().writeAndFlush(BinaryGreeting.tooLate(late.firstMs()));
            }
            context.fireUserEventTriggered(event);
        }
    }
}
