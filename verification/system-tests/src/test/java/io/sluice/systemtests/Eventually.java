package io.sluice.systemtests;

import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for what must come to hold, however slow the machine is. */
final class Eventually {
    private static final long PATIENCE_MS = 90_000;
    private static final long FIRST_PAUSE_MS = 20;
    /** Most conditions ask a node, which needs the CPU for what is awaited. */
    private static final long LONGEST_PAUSE_MS = 250;

    private Eventually() {}

    static void holds(Callable<Boolean> condition, Supplier<String> otherwise) {
        long endNs = System.nanoTime() + PATIENCE_MS * 1_000_000;
        long pauseMs = FIRST_PAUSE_MS;
        try {
            while (!holdsNow(condition)) {
                if (System.nanoTime() - endNs > 0) {
                    throw new AssertionError(otherwise.get());
                }
                Thread.sleep(pauseMs);
                pauseMs = Math.min(LONGEST_PAUSE_MS, pauseMs + pauseMs / 4);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted: " + otherwise.get(), e);
        } catch (Exception e) {
            throw new AssertionError(otherwise.get() + ": " + e, e);
        }
    }

    /** A node answers 503 while a log elects its leader, and its callers are to ask again. */
    private static boolean holdsNow(Callable<Boolean> condition) throws Exception {
        try {
            return condition.call();
        } catch (IOException refused) {
            if (isUnavailable(refused)) {
                return false;
            }
            throw refused;
        }
    }

    private static boolean isUnavailable(Throwable failure) {
        return failure instanceof SluiceException refused
                ? refused.code() == ErrorCode.UNAVAILABLE
                : failure instanceof IOException
                        && String.valueOf(failure.getMessage()).contains(": 503 ");
    }

    /** Repeats a request while the answer is 503 or UNAVAILABLE. Any other refusal fails the test. */
    static <T> T answered(Callable<T> request) {
        return repeat(request, Eventually::isUnavailable);
    }

    /** Repeats the attempt after any refusal or failed assertion. */
    static <T> T succeeds(Callable<T> attempt) {
        return repeat(attempt, failure -> true);
    }

    private static <T> T repeat(Callable<T> attempt, Predicate<Throwable> isTemporary) {
        List<T> result = new ArrayList<>();
        AtomicReference<String> last = new AtomicReference<>("the first attempt failed");
        holds(
                () -> {
                    try {
                        return result.add(attempt.call());
                    } catch (IOException | RuntimeException | AssertionError e) {
                        if (!isTemporary.test(e)) {
                            throw e;
                        }
                        last.set(e.toString());
                        return false;
                    }
                },
                last::get);
        return result.get(0);
    }
}
