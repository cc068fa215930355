package io.sluice.benchmark.chaos;

import io.sluice.client.SluiceException;
import java.io.IOException;
import java.time.Duration;

/** Repeats a step that a run depends on: a stall, an election or a node that lags may fail any single attempt. */
final class Insistence {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int PAUSE_MS = 300;

    private Insistence() {}

    /** Must be safe to repeat. */
    interface Attempt<T> {
        T make() throws IOException;
    }

    static <T> T on(Attempt<T> attempt) throws IOException {
        return on(attempt, PATIENCE);
    }

    /** @throws IOException with the last failure, if no attempt succeeds in time */
    static <T> T on(Attempt<T> attempt, Duration patience) throws IOException {
        long deadlineNs = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                return attempt.make();
            } catch (IOException | SluiceException failure) {
                if (System.nanoTime() >= deadlineNs) {
                    throw new IOException("after " + patience.toSeconds() + " s: " + failure.getMessage(), failure);
                }
            }
            pause();
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
