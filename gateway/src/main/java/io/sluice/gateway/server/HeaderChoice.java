package io.sluice.gateway.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.net.NetSocket;
import java.util.List;
import java.util.function.BiConsumer;

/** Chooses among the protocols of one port by the first bytes of a client, eight at most, after TLS. */
final class HeaderChoice {
    private HeaderChoice() {}

    /**
     * A client that sends fewer bytes is closed by the deadline of its socket.
     *
     * @param chosen takes the protocol, and all bytes that were read; it replaces the socket's handlers
     */
    static void choose(NetSocket socket, List<Protocols.Tcp> sharing, BiConsumer<LoopProtocol, ByteBuf> chosen) {
        if (sharing.size() == 1) {
            chosen.accept(sharing.get(0).protocol(), Unpooled.EMPTY_BUFFER);
            return;
        }
        int headerBytes =
                sharing.stream().mapToInt(Protocols.Tcp::headerBytes).max().orElseThrow();
        // Memory of the garbage collector: a client that leaves early needs no release.
        ByteBuf gathered = Unpooled.buffer(Long.BYTES);
        socket.exceptionHandler(reset -> {});
        VertxSockets.readUncopied(socket, bytes -> {
            try {
                gathered.writeBytes((ByteBuf) bytes);
            } finally {
                ReferenceCountUtil.release(bytes);
            }
            if (gathered.readableBytes() >= headerBytes) {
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
}
