package io.sluice.systemtests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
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
            throw new AssertionError(otherwise.get(), e);
        }
    }

    /** A node answers 503 while a log elects its leader, and its callers are to ask again. */
    private static boolean holdsNow(Callable<Boolean> condition) throws Exception {
        try {
            return condition.call();
        } catch (IOException refused) {
            if (String.valueOf(refused.getMessage()).contains(": 503 ")) {
                return false;
            }
            throw refused;
        }
    }

    /** Repeats a request while the node answers 503, and returns its result. Any other refusal fails the test. */
    static <T> T answered(Callable<T> request) {
        List<T> result = new ArrayList<>();
        holds(() -> result.add(request.call()), () -> "the node refuses the request, or stays unavailable");
        return result.get(0);
    }

    /** Repeats the attempt while it throws, and returns its result. */
    static <T> T succeeds(Callable<T> attempt) {
        List<T> result = new ArrayList<>();
        AtomicReference<Throwable> last = new AtomicReference<>();
        holds(
                () -> {
                    try {
                        return result.add(attempt.call());
                    } catch (IOException | RuntimeException | AssertionError e) {
                        last.set(e);
                        return false;
                    }
                },
                () -> String.valueOf(last.get()));
        return result.get(0);
    }
}
