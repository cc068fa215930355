package io.sluice.cli;

/** A command was refused or failed; the message is the one line a person reads on stderr. */
final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean usage;
    private final boolean unavailable;

    CliException(String message) {
        this(message, false, false);
    }

    private CliException(String message, boolean usage, boolean unavailable) {
        super(message);
        this.usage = usage;
        this.unavailable = unavailable;
    }

    /** The command line is wrong, or lacks something: nothing was tried. */
    static CliException usage(String message) {
        return new CliException(message, true, false);
    }

    boolean isUsage() {
        return usage;
    }

    /** A node answered with that HTTP status. */
    static CliException refused(int status, String message) {
        return new CliException(message, false, status == 503);
    }

    /** Whether the same request may succeed shortly. */
    boolean isUnavailable() {
        return unavailable;
    }
}
