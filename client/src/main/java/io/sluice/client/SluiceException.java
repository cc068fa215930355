package io.sluice.client;

import io.sluice.protocol.ErrorCode;

/** The server refused something, or can't be reached; the code says whether trying again can help. */
public final class SluiceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;
    private final String reason;

    public SluiceException(ErrorCode code, String message) {
        super(code + ": " + message);
        this.code = code;
        this.reason = message;
    }

    /** A new exception for the same refusal, with the caller's stack. */
    SluiceException again() {
        return new SluiceException(code, reason);
    }

    public ErrorCode code() {
        return code;
    }

    /** The message without the code in front. */
    public String reason() {
        return reason;
    }
}
