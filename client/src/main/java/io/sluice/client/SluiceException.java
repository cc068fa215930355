package io.sluice.client;

import io.sluice.protocol.ErrorCode;

/** Thrown if the server refuses a request or cannot be reached. The error code shows whether a retry can help. */
public final class SluiceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;
    private final String reason;

    public SluiceException(ErrorCode code, String message) {
        super(code + ": " + message);
        this.code = code;
        this.reason = message;
    }

    /** Returns a new exception for the same refusal, with the caller's stack trace. */
    SluiceException again() {
        return new SluiceException(code, reason);
    }

    public ErrorCode code() {
        return code;
    }

    /** Returns the error message without the leading error code. */
    public String reason() {
        return reason;
    }
}
