package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the PROXY protocol header of a connection from a configured proxy, sets the client's address, and removes
 * itself.
 *
 * <p>Such a proxy must send the header. If it were optional, a proxy that is configured without it would let its
 * clients claim any address. <em>Confined to:</em> the channel's event loop.
 */
public final class ProxyHeaderReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyHeaderReader.class);

    private ByteBuf gathered = Unpooled.EMPTY_BUFFER;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            gathered = Unpooled.buffer(gathered.readableBytes() + bytes.readableBytes())
                    .writeBytes(gathered)
                    .writeBytes(bytes);
        } finally {
            bytes.release();
        }
        ProxyHeader header;
        try {
            header = ProxyHeader.read(gathered);
        } catch (ProxyHeader.Invalid e) {
            LOG.warn(
                    "closed a connection from {}, which is in gateway.proxies: {}. Make that proxy send the"
                            + " PROXY protocol, or remove it from gateway.proxies",
                    context.channel().remoteAddress(),
                    e.getMessage());
            var unused = context.close();
            return;
        }
        if (header != null) {
            if (header.client() != null) {
                AcceptedSocket.of(context.channel()).cameFrom(header.client());
            }
            if (gathered.skipBytes(header.bytes()).isReadable()) {
                context.fireChannelRead(gathered);
            }
            context.pipeline().remove(this);
        }
    }
}
