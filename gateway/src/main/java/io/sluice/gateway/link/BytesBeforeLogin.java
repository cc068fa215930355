package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.sluice.gateway.spi.Wire;

/**
 * Limits what a WebSocket's client may send before it logs in. Without this handler, the decoder would buffer a frame
 * of any size that a session may send.
 *
 * <p>The bytes of a read that exceed the limit are passed on only if the earlier bytes have logged the client in.
 * <em>Confined to:</em> the channel's event loop.
 */
final class BytesBeforeLogin extends ChannelInboundHandlerAdapter {
    private final Runnable tooMuch;
    private int leftBytes = Wire.MAX_BYTES_BEFORE_LOGIN;
    private boolean ended;

    private BytesBeforeLogin(Runnable tooMuch) {
        this.tooMuch = tooMuch;
    }

    static BytesBeforeLogin guard(ChannelPipeline pipeline, Runnable tooMuch) {
        BytesBeforeLogin guard = new BytesBeforeLogin(tooMuch);
        pipeline.addBefore(pipeline.context(WebSocketFrameDecoder.class).name(), "bytesBeforeLogin", guard);
        return guard;
    }

    /** Lifts the limit, because the client has logged in. */
    void end() {
        ended = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!ended && message instanceof ByteBuf bytes) {
            // Copy, so that a few bytes that wait in the decoder do not retain a large buffer.
            int first = Math.min(leftBytes, bytes.readableBytes());
            leftBytes -= first;
            if (first > 0) {
                context.fireChannelRead(Unpooled.buffer(first).writeBytes(bytes, first));
                AcceptedSocket.of(context.channel()).buffered(Wire.MAX_BYTES_BEFORE_LOGIN - leftBytes);
            }
            if (!bytes.isReadable() || !ended) {
                boolean more = bytes.isReadable();
                bytes.release();
                if (more) {
                    tooMuch.run();
                }
                return;
            }
        }
        context.fireChannelRead(message);
        if (ended) {
            context.pipeline().remove(this);
        }
    }
}
