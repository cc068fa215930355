package io.sluice.testsupport;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a state that has no signal, by polling it in the caller's thread.
 *
 * <p>The methods differ in the failures after which they try again. All of them try again while a node is unavailable,
 * since a node answers so during an election, and expects its callers to retry. Any other failure is rethrown at once:
 * a checked exception as the cause of an {@link AssertionError}. When the deadline passes or the thread is interrupted,
 * an {@link AssertionError} shows the last result.
 *
 * <p>Safe for any thread.
 */
public final class Eventually {
    /** Long enough for a loaded machine. A test should pass a deadline only if that deadline is what it asserts. */
    public static final Duration DEADLINE = Duration.ofSeconds(Long.getLong("sluice.test.waitSeconds", 90));

    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Most conditions ask a node, which needs the CPU for the work that is awaited. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private Eventually() {}

    /** Code with assertions. */
    @FunctionalInterface
    public interface Assertions {
        void run() throws Exception;
    }

    /** Repeats the assertions until they pass. Prefer this method, since its failure shows the last actual value. */
    public static void passes(Assertions assertions) {
        despite(AssertionError.class::isInstance, () -> {
            assertions.run();
            return true;
        });
    }

    /** Waits until the condition is true. */
    public static void holds(Callable<Boolean> condition) {
        holds(condition, () -> "the condition is false");
    }

    /** Waits until the condition is true. A failure names it as {@code what}. */
    public static void holds(String what, Callable<Boolean> condition) {
        holds(condition, () -> "still waiting for: " + what);
    }

    /** Waits until the condition is true. A failure has the message that {@code otherwise} then returns. */
    public static void holds(Callable<Boolean> condition, Supplier<String> otherwise) {
        poll(DEADLINE, condition, Boolean.TRUE::equals, failure -> false).orFail(otherwise);
    }

    /** Returns whether the condition became true in time, for a caller that has its own way to report the contrary. */
    public static boolean holdsWithin(Duration deadline, Callable<Boolean> condition) {
        return poll(deadline, condition, Boolean.TRUE::equals, failure -> false).isAccepted;
    }

    /** Returns the first result that is neither null nor false. Tries again after any exception. */
    public static <T> T gets(Callable<T> question) {
        return gets(DEADLINE, question);
    }

    /** Like {@link #gets(Callable)}, with another deadline. */
    public static <T> T gets(Duration deadline, Callable<T> question) {
        return poll(deadline, question, result -> result != null && !result.equals(false), Exception.class::isInstance)
                .orFail();
    }

    /** Returns the result of a request, which is repeated only while a node is unavailable. */
    public static <T> T answered(Callable<T> request) {
        return despite(failure -> false, request);
    }

    /** Returns the result of an attempt, which is repeated after any exception or failed assertion. */
    public static <T> T succeeds(Callable<T> attempt) {
        return despite(failure -> true, attempt);
    }

    /** Returns the result of an attempt, which is repeated after the failures that the predicate accepts. */
    public static <T> T despite(Predicate<Throwable> isTemporary, Callable<T> attempt) {
        return poll(DEADLINE, attempt, result -> true, isTemporary).orFail();
    }

    private static <T> Outcome<T> poll(
            Duration deadline, Callable<T> attempt, Predicate<T> isAwaited, Predicate<Throwable> isTemporary) {
        long startNs = System.nanoTime();
        while (true) {
            long attemptStartNs = System.nanoTime();
            T result = null;
            Throwable failure = null;
            try {
                result = attempt.call();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failure = e;
            } catch (Exception | AssertionError e) {
                failure = requireTemporary(e, isTemporary);
            }
            boolean isAccepted = failure == null && isAwaited.test(result);
            long waitedNs = System.nanoTime() - startNs;
            long leftNs = deadline.toNanos() - waitedNs;
            if (isAccepted || leftNs <= 0 || Thread.currentThread().isInterrupted()) {
                return new Outcome<>(isAccepted, result, failure, waitedNs);
            }
            // The pauses grow, so that short waits end soon and long ones poll seldom. Costly attempts are rarer too.
            long pauseNs = MIN_PAUSE_NS + waitedNs / 2 + 3 * (System.nanoTime() - attemptStartNs);
            LockSupport.parkNanos(Math.min(leftNs, Math.min(MAX_PAUSE_NS, pauseNs)));
        }
    }

    private static Throwable requireTemporary(Throwable failure, Predicate<Throwable> isTemporary) {
        if (isUnavailable(failure) || isTemporary.test(failure)) {
            return failure;
        } else if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        throw failure instanceof AssertionError failed ? failed : new AssertionError(failure.toString(), failure);
    }

    /** Knows the client's exception and the test kit's status 503 by their texts, since this module sees neither. */
    private static boolean isUnavailable(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof IOException
                ? message.contains(": 503 ")
                : failure instanceof RuntimeException && message.startsWith("UNAVAILABLE: ");
    }

    /** The last attempt of a wait. */
    private record Outcome<T>(
            boolean isAccepted,
            @Nullable T result,
            @Nullable Throwable failure,
            long waitedNs) {
        T orFail() {
            return orFail(() -> failure == null ? "the last result was " + result : "the last attempt failed");
        }

        // The result is null only if the caller's attempt may return null.
        @SuppressWarnings("NullAway")
        T orFail(Supplier<String> otherwise) {
            if (isAccepted) {
                return result;
            }
            String end = Thread.currentThread().isInterrupted() ? "interrupted" : "gave up";
            String message = end + " after " + TimeUnit.NANOSECONDS.toMillis(waitedNs) + " ms: " + otherwise.get();
            throw new AssertionError(failure == null ? message : message + ": " + failure, failure);
        }
    }
}
