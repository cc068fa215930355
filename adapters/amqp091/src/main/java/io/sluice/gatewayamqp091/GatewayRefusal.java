package io.sluice.gatewayamqp091;

import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/** Fails the future of a request that the gateway or the tenant manager has refused. */
final class GatewayRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    final ErrorCode code;
    final String reason;
    final long retryAfterMs;

    GatewayRefusal(ErrorCode code, String reason, long retryAfterMs) {
        super(reason, null, false, false);
        this.code = code;
        this.reason = reason;
        this.retryAfterMs = retryAfterMs;
    }

    static boolean is(Throwable cause, ErrorCode code) {
        return cause instanceof GatewayRefusal refusal && refusal.code == code;
    }

    /** For {@link Future#recover}: handles one code, and passes other failures on. */
    static <T> Function<Throwable, Future<T>> on(ErrorCode code, Supplier<Future<T>> instead) {
        return cause -> is(cause, code) ? instead.get() : Future.failedFuture(cause);
    }

    /** The adapter builds the gateway's frames, so a bad one means that the client gave a bad value. */
    ReplyException toReply() {
        return (code == ErrorCode.BAD_FRAME ? ReplyCode.PRECONDITION_FAILED : ReplyCode.of(code)).because(reason);
    }
}
