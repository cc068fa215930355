package io.sluice.gatewayrocketmq.wire;

import io.sluice.protocol.ErrorCode;

/**
 * The outcomes of requests. FLUSH_DISK_TIMEOUT and its like are missing on purpose: a producer raises no exception for
 * them, so its application would take a lost message for a stored one.
 */
public enum ResponseCode {
    SUCCESS(0),
    SYSTEM_ERROR(1),
    SYSTEM_BUSY(2),
    REQUEST_CODE_NOT_SUPPORTED(3),
    MESSAGE_ILLEGAL(13),
    SERVICE_NOT_AVAILABLE(14),
    NO_PERMISSION(16),
    TOPIC_NOT_EXIST(17),
    PULL_NOT_FOUND(19),
    PULL_RETRY_IMMEDIATELY(20),
    PULL_OFFSET_MOVED(21),
    QUERY_NOT_FOUND(22),
    SUBSCRIPTION_PARSE_FAILED(23),
    SUBSCRIPTION_NOT_LATEST(25),
    INVALID_PARAMETER(29),
    ILLEGAL_OPERATION(604);

    public final int number;

    ResponseCode(int number) {
        this.number = number;
    }

    public static ResponseCode of(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED, FORBIDDEN, TENANT_SUSPENDED -> NO_PERMISSION;
            case NOT_FOUND -> TOPIC_NOT_EXIST;
            case TOO_LARGE, BAD_FRAME -> MESSAGE_ILLEGAL;
            case THROTTLED -> SYSTEM_BUSY;
            case UNAVAILABLE, QUOTA_EXCEEDED, QUEUE_FULL -> SERVICE_NOT_AVAILABLE;
            default -> SYSTEM_ERROR;
        };
    }
}
