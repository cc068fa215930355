package io.sluice.client;

import io.sluice.protocol.ErrorCode;

/**
 * Reports that a message was not stored. With the codes {@code UNAVAILABLE} and {@code INTERNAL}, the message may or
 * may not have been stored.
 */
public final class PublishRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;
    private final String reason;
    private final long retryAfterMs;

    public PublishRejectedException(ErrorCode code, String message, long retryAfterMs) {
        // A limit can reject thousands of messages at once, and a stack trace would show only the event loop.
        super(code + ": " + message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.code = code;
        this.reason = message;
        this.retryAfterMs = retryAfterMs;
    }

    public ErrorCode code() {
        return code;
    }

    /** Returns the error message without the leading error code. */
    public String reason() {
        return reason;
    }

    /** Returns how long to wait before publishing the message again, or 0 if waiting does not help. */
    public long retryAfterMs() {
        return retryAfterMs;
    }
}
