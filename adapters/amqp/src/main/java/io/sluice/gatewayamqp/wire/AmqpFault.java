package io.sluice.gatewayamqp.wire;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import java.nio.charset.StandardCharsets;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An error that the client is told. The catcher decides whether it ends a delivery, a link or the connection. */
public final class AmqpFault extends RuntimeException {
    public static final String DECODE_ERROR = "amqp:decode-error";
    public static final String FRAMING_ERROR = "amqp:connection:framing-error";
    public static final String FORCED = "amqp:connection:forced";
    public static final String INVALID_FIELD = "amqp:invalid-field";
    public static final String NOT_ALLOWED = "amqp:not-allowed";
    public static final String NOT_FOUND = "amqp:not-found";
    public static final String NOT_IMPLEMENTED = "amqp:not-implemented";
    public static final String LIMIT_EXCEEDED = "amqp:resource-limit-exceeded";
    public static final String LOCKED = "amqp:resource-locked";

    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(AmqpFault.class);

    /** So that an error fits the smallest frame, of 512 bytes. */
    private static final int MAX_TEXT_BYTES = 360;

    private final String condition;
    private final ErrorCode code;

    public AmqpFault(String condition, String description) {
        this(condition, ErrorCode.BAD_FRAME, description);
    }

    private AmqpFault(String condition, ErrorCode code, String description) {
        super(description, null, false, false);
        this.code = code;
        this.condition = condition;
    }

    public static AmqpFault of(ErrorCode code, String description) {
        String condition = switch (code) {
            case UNAUTHENTICATED, FORBIDDEN, TENANT_SUSPENDED -> "amqp:unauthorized-access";
            case NOT_FOUND -> NOT_FOUND;
            case TOO_LARGE -> "amqp:link:message-size-exceeded";
            case THROTTLED, QUOTA_EXCEEDED, QUEUE_FULL -> LIMIT_EXCEEDED;
            case ALREADY_EXISTS, CONFLICT -> LOCKED;
            case BAD_FRAME -> DECODE_ERROR;
            default -> "amqp:internal-error";
        };
        return new AmqpFault(condition, code, description);
    }

    /** Returns the error code of a failure. A fault that was created without one has {@code BAD_FRAME}. */
    public static ErrorCode codeOf(Throwable cause) {
        if (cause instanceof AmqpFault fault) {
            return fault.code;
        }
        return cause instanceof Refusal refusal ? refusal.code : ErrorCode.INTERNAL;
    }

    /** Any cause but a fault or a refusal is a bug, and is logged. */
    public static AmqpFault of(Throwable cause) {
        if (cause instanceof AmqpFault fault) {
            return fault;
        }
        if (cause instanceof Refusal refusal) {
            return of(refusal.code, refusal.reason);
        }
        LOG.error("a frame of an AMQP 1.0 client could not be served", cause);
        return of(ErrorCode.INTERNAL, "the node failed to serve the frame; see its log");
    }

    public ErrorCondition error() {
        byte[] text = String.valueOf(getMessage()).getBytes(StandardCharsets.UTF_8);
        return new ErrorCondition(
                condition, new String(text, 0, Math.min(text.length, MAX_TEXT_BYTES), StandardCharsets.UTF_8));
    }

    public Rejected rejected() {
        return new Rejected().setError(error());
    }
}
