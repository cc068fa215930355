package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.util.ReferenceCountUtil;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Inflow;

/**
 * Charges a connection for the incomplete WebSocket message that Netty's decoder buffers.
 *
 * <p><em>Confined to:</em> the channel's event loop.
 */
final class WebSocketInflow extends ChannelInboundHandlerAdapter {
    private final WebSocketFrames frames = new WebSocketFrames();
    private final Inflow inflow;
    private final ClientConnection client;
    /** Whether all further input is dropped, because there was no memory for it. */
    private boolean dropped;

    private WebSocketInflow(Inflow inflow, ClientConnection client) {
        this.inflow = inflow;
        this.client = client;
    }

    static void start(ChannelPipeline pipeline, Inflow inflow, ClientConnection client) {
        String decoder = pipeline.context(WebSocketFrameDecoder.class).name();
        pipeline.addBefore(decoder, "inflow", new WebSocketInflow(inflow, client));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (dropped) {
            ReferenceCountUtil.release(message);
            return;
        }
        int before = frames.messageCount();
        if (message instanceof ByteBuf bytes) {
            frames.read(bytes);
        }
        context.fireChannelRead(message);
        if (!charge(frames.messageCount() > before)) {
            dropped = true;
            client.overloaded();
        }
    }

    private boolean charge(boolean whole) {
        return whole
                ? inflow.onFramesProcessed(frames.partBytes(), frames.wholeBytes())
                : inflow.onPartialFrame(frames.partBytes(), frames.wholeBytes());
    }
}
