package io.sluice.cli.terminal;

import io.sluice.client.PublishRejectedException;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.net.ConnectException;

/** Turns a failure into the one line that a person reads. */
public final class FailureText {
    private FailureText() {}

    public static String describe(Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof CliException) && cause.getCause() != null && !explains(cause)) {
            cause = cause.getCause();
        }
        String message = cause.getMessage();
        if (cause instanceof SluiceException refused) {
            return withCodeLast(refused.reason(), refused.code());
        } else if (cause instanceof PublishRejectedException rejected) {
            return withCodeLast(rejected.reason(), rejected.code());
        } else if (cause instanceof ConnectException) {
            return "cannot connect" + (message == null ? "" : ": " + message)
                    + " (is a node running? `./sluice up` starts one)";
        }
        return firstLine(message == null ? cause.getClass().getSimpleName() : message);
    }

    /** Whether a failure has words of its own, and its cause has only a name such as TimeoutException. */
    private static boolean explains(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause != null
                && cause.getMessage() == null
                && cause.getCause() == null
                && !(cause instanceof ConnectException)
                && failure.getMessage() != null
                && !failure.getMessage().equals(cause.toString());
    }

    /** The client's exceptions start with a code; for a person the sentence comes first. */
    private static String withCodeLast(String reason, ErrorCode code) {
        return firstLine(reason) + (code == ErrorCode.UNAVAILABLE ? "" : " (" + code + ")");
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse(text);
    }
}
