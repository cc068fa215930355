package io.sluice.cli.terminal;

/** A command was refused or failed; the message is the one line a person reads on stderr. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean usage;
    /** Of the HTTP answer; 0 without one. */
    private final int status;

    public CliException(String message) {
        this(message, false, 0);
    }

    public CliException(String message, Throwable cause) {
        super(message, cause);
        this.usage = false;
        this.status = 0;
    }

    private CliException(String message, boolean usage, int status) {
        super(message);
        this.usage = usage;
        this.status = status;
    }

    /** The command line is wrong, or lacks something: nothing was tried. */
    public static CliException usage(String message) {
        return new CliException(message, true, 0);
    }

    public boolean isUsage() {
        return usage;
    }

    /** A node answered with that HTTP status. */
    public static CliException refused(int status, String message) {
        return new CliException(message, false, status);
    }

    /** Whether the same request may succeed shortly. */
    public boolean isUnavailable() {
        return status == 503;
    }

    public boolean isBadRequest() {
        return status == 400;
    }

    public boolean isInvalid() {
        return status == 400;
    }

    public boolean isConflict() {
        return status == 409;
    }

    public boolean isNotFound() {
        return status == 404;
    }
}
