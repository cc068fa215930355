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
 * Responds to the pings of a WebSocket's client instead of Vert.x, which would buffer any number of pongs for a client
 * that does not read. Here pongs are charged like all other responses, and only the last ping of each read gets one
 * (RFC 6455, 5.5.3).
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
     * Installs the handler.
     *
     * @param out the handler behind the decoder and the encoder, from which pongs are written
     * @param heard runs for each ping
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
            // The pong takes ownership of the ping's buffer.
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
