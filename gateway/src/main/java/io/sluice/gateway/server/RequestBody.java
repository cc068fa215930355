package io.sluice.gateway.server;

import io.sluice.gateway.api.ClientNetwork;
import io.sluice.gateway.link.ChargedInflow;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.Timers;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the body of one HTTP request for a protocol, up to a size and while there is memory.
 *
 * <p>The tenant is not known yet, so clients share the memory by their network. It is released when the protocol has
 * taken the body. <em>Confined to:</em> the connection's event loop.
 */
final class RequestBody {
    private static final Logger LOG = LoggerFactory.getLogger(RequestBody.class);
    private static final int TOO_LARGE = 413;
    private static final int FAILED = 500;
    private static final int OVERLOADED = 503;
    /** Each socket may buffer this much without being charged, as for the head of a request. */
    private static final int FREE_BYTES = 16 * 1024;
    /** The time for the client to read the error, before its unread bytes reset the connection. */
    private static final int LINGER_MS = 300;

    private final HttpServerRequest request;
    private final int maxBytes;
    private final ConnectionMemory memory;
    private final Timers timers;
    private final Inflow inflow;
    private final long announcedBytes;
    private final Buffer gathered = Buffer.buffer();
    private boolean done;

    /** @param slowMs the time limit for receiving a body while other clients wait for memory */
    RequestBody(HttpServerRequest request, int maxBytes, ConnectionMemory memory, Timers timers, int slowMs) {
        this.request = request;
        this.maxBytes = maxBytes;
        this.memory = memory;
        this.timers = timers;
        this.inflow = new ChargedInflow(memory, this::read, timers::nowNs, slowMs);
        this.announcedBytes = announced(request);
        // Ids of tenants are positive.
        memory.join(Long.MIN_VALUE | ClientNetwork.of(request.remoteAddress().hostAddress()), 1);
    }

    /** Returns the request's content length, or 0 if it states none. */
    private static long announced(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Long.parseLong(length);
        } catch (NumberFormatException tooLong) {
            return Long.MAX_VALUE;
        }
    }

    private void read(boolean on) {
        if (on) {
            request.resume();
        } else {
            request.pause();
        }
    }

    /** Offers the request's head to the protocol, and reads the body if the protocol accepts it. */
    void read(LoopProtocol protocol) {
        if (announcedBytes > maxBytes) {
            refuse(TOO_LARGE);
            return;
        }
        RequestReceiver receiver = serve(() -> protocol.accept(request));
        if (receiver != null) {
            request.exceptionHandler(broken -> end());
            request.handler(part -> gather(part, receiver));
            request.endHandler(end -> finish(receiver));
        } else if (!done) {
            end();
            request.pause();
            closeSoon();
        }
    }

    private void gather(Buffer part, RequestReceiver receiver) {
        if (done) {
            return;
        }
        gathered.appendBuffer(part);
        int bytes = gathered.length();
        if (bytes > maxBytes) {
            refuse(TOO_LARGE);
        } else if (needsRoom(bytes) && !inflow.onPartialFrame(bytes, Math.max(bytes, announcedBytes))) {
            refuse(OVERLOADED);
        } else {
            serve(() -> {
                receiver.read(part);
                return receiver;
            });
        }
    }

    /**
     * Returns whether the body must be charged. A complete or small body need not, because it would otherwise wait for
     * large ones from the same address.
     */
    private boolean needsRoom(int bytes) {
        return bytes != announcedBytes && Math.max(bytes, announcedBytes) > FREE_BYTES;
    }

    private void finish(RequestReceiver receiver) {
        if (!done) {
            // The request may wait long for its response. Its handlers would retain the body, which is no longer
            // charged.
            request.handler(null).endHandler(null).exceptionHandler(null);
            serve(() -> {
                receiver.end(gathered);
                return receiver;
            });
            end();
        }
    }

    /** Runs a protocol's code. An exception fails only this request and its connection. */
    private @Nullable RequestReceiver serve(Supplier<@Nullable RequestReceiver> task) {
        try {
            return task.get();
        } catch (RuntimeException e) {
            LOG.error("a request of client {} could not be served", request.remoteAddress(), e);
            if (!request.response().ended()) {
                refuse(FAILED);
            }
            return null;
        }
    }

    /** Responds with the status, and closes the connection without reading more. */
    private void refuse(int status) {
        end();
        request.pause();
        request.response()
                .setStatusCode(status)
                .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
                .end()
                .onComplete(answered -> closeSoon());
    }

    private void closeSoon() {
        timers.after(LINGER_MS, () -> request.connection().close());
    }

    private void end() {
        if (!done) {
            done = true;
            inflow.close();
            memory.close();
        }
    }
}
