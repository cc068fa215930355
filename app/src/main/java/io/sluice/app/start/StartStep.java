package io.sluice.app.start;

import io.vertx.core.Future;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the parts of a node while it starts, and says why one did not. */
public final class StartStep {
    private static final long TIMEOUT_MS = 60_000;

    private StartStep() {}

    /**
     * Waits for the result.
     *
     * @param step what fails, as its message begins
     * @throws IOException with the cause's message
     */
    public static <T> T await(String step, Future<T> future) throws IOException {
        return await(step, future, TIMEOUT_MS);
    }

    /** As {@link #await}, for a step that says by itself what it waits for. */
    public static <T> T awaitWithoutLimit(String step, Future<T> future) throws IOException {
        return await(step, future, Long.MAX_VALUE);
    }

    private static <T> T await(String step, Future<T> future, long timeoutMs) throws IOException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(step + " failed: " + reason(cause(e)), cause(e));
        } catch (TimeoutException e) {
            throw new IOException(step + " took longer than " + timeoutMs / 1_000 + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(step + " was interrupted", e);
        }
    }

    private static Throwable cause(ExecutionException e) {
        return e.getCause() == null ? e : e.getCause();
    }

    /** What went wrong, and what to do about a port that is taken. */
    public static String reason(Throwable cause) {
        String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return cause.toString();
        }
        return message.endsWith("Address already in use")
                ? message + "; end the process that has the port, or choose another one (0 for any free one)"
                : message;
    }
}
