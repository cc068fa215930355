package io.sluice.vertxaccess;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The HTTP decoder of Vert.x, with a bound on the number of headers: 8 kB of very short ones take 400 kB when they are
 * decoded.
 *
 * <p><em>Confined to:</em> the channel's event loop.
 */
public final class BoundedRequestDecoder extends VertxHttpRequestDecoder {
    public static final int MOST_HEADERS = 100;
    /** Of a body. Vert.x queues about 24 parts before it stops reading. */
    public static final int PART_BYTES = 1024;

    private final Runnable sentEarly;
    private final IntConsumer headBytes;
    private final int maxHeadBytes;
    private int takenBytes;
    private int headerCount;
    private boolean hasRest;

    /**
     * @param headBytes told how much was gathered for the next head, trailer or part of a body
     * @param sentEarly told if the client sent more before its WebSocket was accepted, which RFC 6455 forbids. Those
     *     bytes would pass the handlers that bound and charge them.
     */
    public BoundedRequestDecoder(int maxHeadBytes, IntConsumer headBytes, Runnable sentEarly) {
        super(new Http1ServerConfig().setMaxHeaderSize(maxHeadBytes).setMaxChunkSize(PART_BYTES));
        this.maxHeadBytes = maxHeadBytes;
        this.headBytes = headBytes;
        this.sentEarly = sentEarly;
    }

    @Override
    protected HttpMessage createMessage(String[] firstLine) {
        headerCount = 0;
        return super.createMessage(firstLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++headerCount > MOST_HEADERS) {
            throw new TooLongHttpHeaderException("a request may have " + MOST_HEADERS + " headers");
        }
        return super.splitHeaderName(line, start, length);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        int before = in.readableBytes();
        super.decode(context, in, out);
        int taken = before - in.readableBytes();
        // What follows a broken request is skipped, not held.
        takenBytes = Math.min(maxHeadBytes, takenBytes + taken);
        headBytes.accept(taken == 0 && out.isEmpty() ? takenBytes + before : takenBytes);
        if (!out.isEmpty()) {
            takenBytes = 0;
        }
        hasRest = in.isReadable();
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        super.handlerRemoved0(context);
        if (hasRest) {
            sentEarly.run();
        }
    }
}
