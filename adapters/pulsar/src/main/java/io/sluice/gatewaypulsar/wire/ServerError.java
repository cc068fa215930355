package io.sluice.gatewaypulsar.wire;

import io.sluice.protocol.ErrorCode;

/** The errors of Pulsar that a node sends. A client decides by the error whether it tries again. */
public enum ServerError {
    /** Pulsar refuses with it to delete a subscription that others use. */
    METADATA(1),
    AUTHENTICATION(3),
    /** It ends a Go consumer that reconnects, as {@link #CONSUMER_BUSY} and {@link #NOT_ALLOWED} do. */
    AUTHORIZATION(4),
    CONSUMER_BUSY(5),
    SERVICE_NOT_READY(6),
    /** In response to PRODUCER, it makes every client fail its pending sends, and then try again. */
    PRODUCER_BLOCKED(8),
    /** It ends producers and consumers for good. */
    TOPIC_NOT_FOUND(11),
    CONSUMER_NOT_FOUND(13),
    TOO_MANY_REQUESTS(14),
    PRODUCER_BUSY(16),
    INCOMPATIBLE_SCHEMA(18),
    NOT_ALLOWED(22),
    /** It ends a producer for good, and fails its pending sends. */
    PRODUCER_FENCED(25);

    public final int code;

    ServerError(int code) {
        this.code = code;
    }

    public static ServerError of(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED -> AUTHENTICATION;
            case FORBIDDEN -> AUTHORIZATION;
            case ALREADY_EXISTS -> CONSUMER_BUSY;
            case THROTTLED, QUOTA_EXCEEDED, QUEUE_FULL -> TOO_MANY_REQUESTS;
            case BAD_FRAME, TOO_LARGE, NO_ROUTE -> NOT_ALLOWED;
            // Only the directory can tell that a topic is missing. A shard may hear of a new one later.
            case NOT_FOUND, UNAVAILABLE, TENANT_SUSPENDED, INTERNAL, CONFLICT, OUT_OF_SEQUENCE, UNKNOWN_PRODUCER ->
                SERVICE_NOT_READY;
        };
    }
}
