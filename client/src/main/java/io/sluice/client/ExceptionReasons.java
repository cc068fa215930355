package io.sluice.client;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Turns the exception of a handler into the reason of a nack. Stateless. */
final class ExceptionReasons {
    private static final int MAX_WRAPPERS = 8;

    private ExceptionReasons() {}

    /** Returns the exception's type and message, or an empty string if the client sends no such reasons. */
    static String of(Throwable thrown, ClientOptions options) {
        if (!options.exceptionReasons()) {
            return "";
        }
        Throwable cause = thrown;
        for (int i = 0; i < MAX_WRAPPERS && isWrapper(cause) && cause.getCause() != null; i++) {
            cause = cause.getCause();
        }
        String type = cause.getClass().getName();
        try {
            String message = cause.getMessage();
            return message == null || message.isBlank() ? type : type + ": " + message;
        } catch (RuntimeException brokenMessage) {
            // The message must be nacked all the same.
            return type;
        }
    }

    private static boolean isWrapper(Throwable thrown) {
        return thrown instanceof CompletionException
                || thrown instanceof ExecutionException
                || thrown instanceof InvocationTargetException
                || thrown instanceof UndeclaredThrowableException;
    }
}
