package io.sluice.gateway.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.sluice.vertxaccess.VertxSockets;
import java.util.concurrent.TimeUnit;

/**
 * Disconnects a client that makes the TLS layer respond over and over, through renegotiations or key updates. These
 * cost CPU, and their responses wait in a buffer that is not charged.
 *
 * <p><em>Confined to:</em> the channel's event loop.
 */
public final class TlsResponses extends ChannelDuplexHandler {
    /** A handshake takes up to ten writes. */
    private static final int MAX_AT_ONCE = 32;

    private static final long ONE_MORE_NS = TimeUnit.SECONDS.toNanos(10);

    private boolean watching;
    private boolean sendsData;
    private int responseCount;
    private long countedNs = System.nanoTime();

    private TlsResponses() {}

    /** Call it before the channel's first read. */
    public static void bound(Channel channel) {
        channel.pipeline().addFirst(new TlsResponses());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        ChannelHandlerContext tls = watching ? null : context.pipeline().context(SslHandler.class);
        if (tls != null) {
            watching = true;
            context.pipeline().addAfter(tls.name(), null, new DataFlushes());
        }
        context.fireChannelRead(bytes);
    }

    @Override
    public void write(ChannelHandlerContext context, Object record, ChannelPromise written) {
        var unused = context.write(record, written);
        if (watching && !sendsData && isOneTooMany()) {
            VertxSockets.abort(context.channel());
        }
    }

    private boolean isOneTooMany() {
        long forgiven = (System.nanoTime() - countedNs) / ONE_MORE_NS;
        countedNs += forgiven * ONE_MORE_NS;
        responseCount = (int) Math.max(0, responseCount - forgiven) + 1;
        return responseCount > MAX_AT_ONCE;
    }

    /**
     * TLS encrypts and writes the application's data when it is flushed. It also does so when it reads the next record,
     * so nothing may be left by then.
     */
    private final class DataFlushes extends ChannelDuplexHandler {
        private boolean unflushed;

        @Override
        public void channelRead(ChannelHandlerContext context, Object data) {
            context.fireChannelRead(data);
            if (unflushed) {
                flush(context);
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object data, ChannelPromise written) {
            unflushed = true;
            var unused = context.write(data, written);
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            boolean before = sendsData;
            sendsData = true;
            unflushed = false;
            try {
                context.flush();
            } finally {
                sendsData = before;
            }
        }
    }
}
