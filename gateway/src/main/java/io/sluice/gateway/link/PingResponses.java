package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.sluice.gateway.api.Channels;
import io.sluice.gateway.spi.Outflow;
import org.jspecify.annotations.Nullable;

/**
 * Answers the pings of a WebSocket's client in the stead of Vert.x, which would hold any number of answers for a client
 * that does not read. Here they are charged like all others, and of the pings that come in one read the last is
 * answered (RFC 6455, 5.5.3).
 *
 * <p><em>Confined to:</em> the channel's event loop.
 */
final class PingResponses extends ChannelInboundHandlerAdapter {
    private static final int HEAD_BYTES = 2;

    private final ChannelHandlerContext out;
    private final Outflow outflow;
    private final Runnable heard;
    private @Nullable ByteBuf last;

    private PingResponses(ChannelHandlerContext out, Outflow outflow, Runnable heard) {
        this.out = out;
        this.outflow = outflow;
        this.heard = heard;
    }

    /**
     * @param out the handler behind the decoder and the encoder, from which answers are written
     * @param heard told of each ping
     */
    static void start(ChannelHandlerContext out, Outflow outflow, Runnable heard) {
        String decoder = out.pipeline().context(WebSocketFrameDecoder.class).name();
        out.pipeline().addAfter(decoder, "pingAnswers", new PingResponses(out, outflow, heard));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof PingWebSocketFrame ping) {
            heard.run();
            forget();
            last = ping.content();
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        ByteBuf ping = last;
        if (ping != null) {
            last = null;
            int bytes = HEAD_BYTES + ping.readableBytes();
            // The answer takes the ping's buffer over.
            outflow.wroteResponse(bytes, Channels.write(out, new PongWebSocketFrame(ping)));
        }
        context.fireChannelReadComplete();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        forget();
    }

    private void forget() {
        if (last != null) {
            last.release();
            last = null;
        }
    }
}
