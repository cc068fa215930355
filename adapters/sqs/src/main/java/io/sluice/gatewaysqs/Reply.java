package io.sluice.gatewaysqs;

import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.WireProtocol;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answer to one request. After the first one, and once the client has gone, every call does nothing.
 * Made on the connection's event loop; {@link #answer(Action, JsonObject)} and {@code refuse} are safe for any thread.
 */
final class Reply {
    private static final Logger LOG = LoggerFactory.getLogger(Reply.class);
    private static final int OK = 200;

    /** The JDK's format of RFC 1123 writes days without the leading zero that HTTP demands. */
    static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private final Thread loop = Thread.currentThread();
    private final Context context = Vertx.currentContext();
    private final HttpServerResponse response;
    private final WireProtocol protocol;
    private final LinkMeters meters;
    private final Runnable abort;
    private final LongSupplier progress;
    private Runnable succeeded = () -> {};

    Reply(
            HttpServerResponse response,
            WireProtocol protocol,
            LinkMeters meters,
            Runnable abort,
            LongSupplier progress) {
        this.progress = progress;
        this.abort = abort;
        this.response = response;
        this.protocol = protocol;
        this.meters = meters;
    }

    /** @param result in the shape of the JSON protocol */
    void answer(Action action, JsonObject result) {
        onLoop(() -> answer(action, result, bytes -> {}, () -> {}));
    }

    private void onLoop(Runnable task) {
        if (Thread.currentThread().equals(loop)) {
            task.run();
        } else {
            context.runOnContext(now -> task.run());
        }
    }

    /**
     * @param unsent told the size of the answer, and its negative once the node holds it no longer
     * @param whenLost called if the client is gone before it has all of the answer
     */
    void answer(Action action, JsonObject result, LongConsumer unsent, Runnable whenLost) {
        succeeded.run();
        if (isOpen()) {
            String id = requestId();
            Buffer body = protocol.answer(action, result, id);
            int bytes = body.length();
            unsent.accept(bytes);
            end(OK, id, body).onComplete(written -> unsent.accept(-bytes)).onFailure(gone -> whenLost.run());
        } else {
            whenLost.run();
        }
    }

    void refuse(Fault fault) {
        refuse(fault, 0);
    }

    /** @param retryAfterMs 0 where waiting does not help */
    void refuse(Fault fault, int retryAfterMs) {
        onLoop(() -> writeRefusal(fault, retryAfterMs));
    }

    private void writeRefusal(Fault fault, int retryAfterMs) {
        if (!isOpen()) {
            return;
        }
        Fault.Code code = fault.code();
        if (code == Fault.Code.INTERNAL_FAILURE) {
            LOG.warn(
                    "a request failed: {}. The SQS client got InternalFailure. If this continues, report it"
                            + " with this log",
                    fault.message());
        }
        if (code == Fault.Code.SERVICE_UNAVAILABLE) {
            // A load balancer can give only a new connection to another node.
            closeAfterwards();
        }
        if (retryAfterMs > 0) {
            response.putHeader("x-amz-retry-after", Integer.toString(retryAfterMs));
        }
        response.putHeader("x-amzn-query-error", code.queryCode() + (code.isOfSender() ? ";Sender" : ";Receiver"));
        String id = requestId();
        var unused = end(code.status(), id, protocol.refusal(fault, id));
    }

    /** Refuses a request whose body is not read: the connection ends. */
    void refuseUnread(Fault fault) {
        closeAfterwards();
        refuse(fault);
    }

    /** The client is to open another connection for its next request. */
    void closeAfterwards() {
        if (isOpen()) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
    }

    /** Lets the reservation end the connection of a client that does not read its answer. */
    void watchBy(Reservation room) {
        room.whenOverdue(abort, progress);
    }

    boolean isOpen() {
        return !response.ended() && !response.closed();
    }

    /** @param task called on the event loop when the request has succeeded, before its response is sent */
    void whenSucceeded(Runnable task) {
        succeeded = task;
    }

    /** @param task called if the client goes before it has an answer */
    void whenGone(Runnable task) {
        response.closeHandler(closed -> task.run());
    }

    private static String requestId() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    /** SDKs set their clock by the date. */
    private Future<Void> end(int status, String id, Buffer body) {
        meters.framesOut().add(1);
        meters.bytesOut().add(body.length());
        return response.setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, protocol.contentType())
                .putHeader(HttpHeaders.DATE, DATE.format(Instant.now()))
                .putHeader("x-amzn-RequestId", id)
                .end(body);
    }
}
