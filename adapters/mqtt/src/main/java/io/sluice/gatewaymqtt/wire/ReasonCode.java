package io.sluice.gatewaymqtt.wire;

import io.sluice.protocol.ErrorCode;

/** The reason codes of MQTT 5 that Sluice uses, and which of them stands for which of its errors. */
public enum ReasonCode {
    SUCCESS(0x00),
    NO_SUBSCRIPTION(0x11),
    UNSPECIFIED(0x80),
    MALFORMED(0x81),
    PROTOCOL_ERROR(0x82),
    UNSUPPORTED_VERSION(0x84),
    BAD_CLIENT_ID(0x85),
    BAD_LOGIN(0x86),
    NOT_AUTHORIZED(0x87),
    UNAVAILABLE(0x88),
    BAD_AUTH_METHOD(0x8C),
    TAKEN_OVER(0x8E),
    BAD_FILTER(0x8F),
    BAD_TOPIC(0x90),
    RECEIVE_MAXIMUM(0x93),
    BAD_ALIAS(0x94),
    TOO_LARGE(0x95),
    QUOTA_EXCEEDED(0x97),
    ADMINISTRATIVE(0x98),
    USE_ANOTHER_SERVER(0x9C);

    private final int wire;

    ReasonCode(int wire) {
        this.wire = wire;
    }

    public int wire() {
        return wire;
    }

    /** @param missing stands for {@code NOT_FOUND} */
    public static ReasonCode of(ErrorCode code, ReasonCode missing) {
        return switch (code) {
            case UNAUTHENTICATED -> BAD_LOGIN;
            case FORBIDDEN, TENANT_SUSPENDED -> NOT_AUTHORIZED;
            case NOT_FOUND -> missing;
            case TOO_LARGE -> TOO_LARGE;
            case THROTTLED, QUOTA_EXCEEDED -> QUOTA_EXCEEDED;
            case UNAVAILABLE -> UNAVAILABLE;
            case BAD_FRAME -> MALFORMED;
            default -> UNSPECIFIED;
        };
    }

    /** Whether it refuses one publish or filter. All other failures end the connection. */
    public boolean isRefusal() {
        return this == NOT_AUTHORIZED || this == BAD_FILTER || this == BAD_TOPIC || this == QUOTA_EXCEEDED;
    }

    /** The nearest code that a CONNACK may have. */
    int inConnack(boolean v5) {
        return switch (this) {
            case UNSUPPORTED_VERSION -> 1;
            case BAD_CLIENT_ID -> v5 ? wire : 2;
            case BAD_LOGIN -> v5 ? wire : 4;
            case NOT_AUTHORIZED, BAD_TOPIC -> v5 ? wire : 5;
            case TAKEN_OVER, ADMINISTRATIVE -> v5 ? UNAVAILABLE.wire : 3;
            default -> v5 ? wire : 3;
        };
    }

    /** The nearest code that a DISCONNECT may have. */
    int inDisconnect() {
        return switch (this) {
            case BAD_LOGIN -> NOT_AUTHORIZED.wire;
            case UNAVAILABLE -> USE_ANOTHER_SERVER.wire;
            default -> wire;
        };
    }
}
