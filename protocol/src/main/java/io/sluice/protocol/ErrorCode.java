package io.sluice.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Why something was refused; one list for every protocol, for the REST interface and inside.
 *
 * <p>The wire number is the ordinal fixed by {@link #wire()}; numbers are never reused.
 */
public enum ErrorCode {
    BAD_FRAME(1, false),
    UNAUTHENTICATED(2, false),
    FORBIDDEN(3, false),
    NOT_FOUND(4, false),
    ALREADY_EXISTS(5, false),
    TOO_LARGE(6, false),
    THROTTLED(7, true),
    QUOTA_EXCEEDED(8, false),
    OUT_OF_SEQUENCE(9, false),
    TENANT_SUSPENDED(10, false),
    UNAVAILABLE(11, true),
    INTERNAL(12, false),
    /** The server knows no sequence of this producer: it is new, or was forgotten. */
    UNKNOWN_PRODUCER(13, false),
    /** Somebody else may have done it: a message that was to be acked is no longer the client's. */
    CONFLICT(14, false),
    /** No subscription wants a mandatory message. */
    NO_ROUTE(15, false),
    /** An exchange routed the message to a queue that is full. */
    QUEUE_FULL(20, false);

    private final int wire;
    private final boolean retryable;

    ErrorCode(int wire, boolean retryable) {
        this.wire = wire;
        this.retryable = retryable;
    }

    /** The number that stands for this code on the wire and in the log, 1–255. */
    public int wire() {
        return wire;
    }

    /** Whether the same request may succeed later without a change by the client. */
    public boolean retryable() {
        return retryable;
    }

    /**
     * Whether a message that is rejected with this code uses its sequence up, so that the next one is due. Otherwise
     * the sequence is still free: it and all later ones must be published again.
     */
    public boolean usesSequence() {
        return this != OUT_OF_SEQUENCE && this != UNAVAILABLE && this != UNKNOWN_PRODUCER;
    }

    /** For what a peer says: a number of a newer release reads as {@link #INTERNAL}. */
    public static ErrorCode ofWire(int wire) {
        ErrorCode code = find(wire);
        return code == null ? INTERNAL : code;
    }

    /** For what is logged or kept, where nothing may be read as something else: null for an unknown number. */
    public static @Nullable ErrorCode find(int wire) {
        for (ErrorCode code : values()) {
            if (code.wire == wire) {
                return code;
            }
        }
        return null;
    }
}
