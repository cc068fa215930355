package io.sluice.gateway.api;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.sluice.vertxaccess.BoundedRequestDecoder;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.http.HttpConnection;
import java.util.Map;
import java.util.function.IntConsumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Limits how much Vert.x buffers for one HTTP client. Every HTTP listener needs it.
 *
 * <p>Vert.x queues the input of a request that is paused or waits behind another. It counts objects, not bytes. So
 * this handler copies bodies to the heap in parts of about 1 kB, and disconnects a client that pipelines many requests.
 * <em>Confined to:</em> the channel's event loop.
 */
public final class HttpIntake extends ChannelDuplexHandler {
    /** Longest head of an HTTP request. It has room for the largest JWT as a password. */
    public static final int MAX_HEAD_BYTES = 36 * 1024;
    /**
     * The limit for the header lines of the requests that wait behind the current one. A decoded line uses about 200
     * bytes, however short it is.
     */
    private static final int MAX_WAITING_LINES = 128;
    /** How many lines a request counts as, in addition to its headers. */
    private static final int REQUEST_LINES = 4;
    /** A longer header counts as several lines. */
    private static final int LINE_BYTES = 1024;

    private final ChannelHandlerContext vertx;
    private @Nullable ByteBuf gathered;
    private int unansweredCount;
    private int waitingLines;
    private boolean aborted;

    private HttpIntake(ChannelHandlerContext vertx) {
        this.vertx = vertx;
    }

    /** For the connection handler of an HTTP/1 server. */
    public static void install(HttpConnection connection) {
        install(connection, bytes -> {});
    }

    /**
     * Installs the handler.
     *
     * @param headBytes receives the size of each request's head while it arrives
     */
    public static void install(HttpConnection connection, IntConsumer headBytes) {
        install(VertxSockets.handlerContext(connection), headBytes);
    }

    /** Puts TLS before a connection from which nothing was read yet. */
    public static void secure(HttpConnection connection, SSLEngine engine) {
        VertxSockets.channel(connection).pipeline().addFirst(new SslHandler(engine));
        TlsResponses.bound(VertxSockets.channel(connection));
        connection.exceptionHandler(broken -> abort(connection));
    }

    /** Closes at once, whatever is still unsent. */
    public static void abort(HttpConnection connection) {
        VertxSockets.abort(VertxSockets.channel(connection));
    }

    /** See {@link Channels#writeProgress}. */
    public static long writeProgress(HttpConnection connection) {
        return Channels.writeProgress(VertxSockets.channel(connection));
    }

    static void install(ChannelHandlerContext vertx, IntConsumer headBytes) {
        HttpIntake intake = new HttpIntake(vertx);
        String decoder = vertx.pipeline().context(HttpRequestDecoder.class).name();
        vertx.pipeline().replace(decoder, decoder, new BoundedRequestDecoder(MAX_HEAD_BYTES, headBytes, intake::abort));
        vertx.pipeline().addBefore(vertx.name(), "intake", intake);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (aborted) {
            ReferenceCountUtil.release(message);
        } else if (vertx.isRemoved()) {
            // A WebSocket from now on.
            context.fireChannelRead(message);
        } else if (message instanceof HttpRequest request && admits(request)) {
            context.fireChannelRead(request);
        } else if (message instanceof HttpContent part && part.decoderResult().isSuccess()) {
            gather(context, part);
        } else {
            // A request too many, a broken chunk, or a frame before its WebSocket was accepted.
            ReferenceCountUtil.release(message);
            abort();
        }
    }

    private boolean admits(HttpRequest request) {
        if (++unansweredCount > 1) {
            waitingLines += REQUEST_LINES + request.headers().size();
            for (Map.Entry<String, String> header : request.headers()) {
                waitingLines += (header.getKey().length() + header.getValue().length()) / LINE_BYTES;
            }
        }
        // Vert.x answers requests for a WebSocket at once, also while earlier answers are unread.
        boolean pilesUp = !vertx.channel().isWritable() && request.headers().contains(HttpHeaderNames.UPGRADE);
        return waitingLines <= MAX_WAITING_LINES && !pilesUp;
    }

    private void gather(ChannelHandlerContext context, HttpContent part) {
        ByteBuf bytes = part.content();
        if (bytes.isReadable()) {
            gathered = (gathered == null ? Unpooled.buffer(bytes.readableBytes()) : gathered).writeBytes(bytes);
        }
        part.release();
        if (part instanceof LastHttpContent) {
            passGathered(context);
            context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
        } else if (gathered != null && gathered.readableBytes() >= BoundedRequestDecoder.PART_BYTES) {
            passGathered(context);
        }
    }

    private void passGathered(ChannelHandlerContext context) {
        ByteBuf bytes = gathered;
        if (bytes != null) {
            gathered = null;
            context.fireChannelRead(new DefaultHttpContent(bytes));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        passGathered(context);
        context.fireChannelReadComplete();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise written) {
        boolean interim = message instanceof HttpResponse response
                && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        if (message instanceof LastHttpContent && !interim && --unansweredCount <= 1) {
            waitingLines = 0;
        }
        var unused = context.write(message, written);
    }

    private void abort() {
        aborted = true;
        VertxSockets.abort(vertx.channel());
    }
}
