package io.sluice.log.api;

/**
 * Reports that an append was not accepted or has an unknown outcome, because of a lost leadership, an overload or a
 * close.
 */
public final class LogUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LogUnavailableException(String message) {
        super(message, null, false, false);
    }
}
