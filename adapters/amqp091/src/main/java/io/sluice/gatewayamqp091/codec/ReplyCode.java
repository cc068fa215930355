package io.sluice.gatewayamqp091.codec;

import io.sluice.protocol.ErrorCode;

/** Why a message is returned, or a channel or connection is closed. */
public enum ReplyCode {
    NO_ROUTE(312),
    CONNECTION_FORCED(320),
    ACCESS_REFUSED(403),
    NOT_FOUND(404),
    RESOURCE_LOCKED(405),
    PRECONDITION_FAILED(406),
    FRAME_ERROR(501),
    SYNTAX_ERROR(502),
    COMMAND_INVALID(503),
    CHANNEL_ERROR(504),
    UNEXPECTED_FRAME(505),
    RESOURCE_ERROR(506),
    NOT_ALLOWED(530),
    NOT_IMPLEMENTED(540),
    INTERNAL_ERROR(541);

    private final int number;

    ReplyCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    public boolean closesConnection() {
        return this == CONNECTION_FORCED || number >= 500;
    }

    public ReplyException because(String reason) {
        return new ReplyException(this, reason);
    }

    /** The counterpart of an error of the gateway. */
    public static ReplyCode of(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED, FORBIDDEN, TENANT_SUSPENDED -> ACCESS_REFUSED;
            case NOT_FOUND -> NOT_FOUND;
            case UNAVAILABLE -> CONNECTION_FORCED;
            case BAD_FRAME -> FRAME_ERROR;
            case INTERNAL, OUT_OF_SEQUENCE, UNKNOWN_PRODUCER -> INTERNAL_ERROR;
            default -> PRECONDITION_FAILED;
        };
    }
}
