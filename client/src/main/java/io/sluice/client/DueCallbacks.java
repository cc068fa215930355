package io.sluice.client;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Publish callbacks that have the same outcome. They are collected under the publisher's lock, and run outside it. */
final class DueCallbacks implements Runnable {
    private PublishCallback[] callbacks = new PublishCallback[64];
    private long[] sequences = new long[64];
    private int count;
    private final @Nullable PublishRejectedException rejection;

    /** @param rejection the outcome of all these messages, or null if they are confirmed */
    DueCallbacks(@Nullable PublishRejectedException rejection) {
        this.rejection = rejection;
    }

    void add(PublishCallback callback, long sequence) {
        if (count == callbacks.length) {
            callbacks = Arrays.copyOf(callbacks, 2 * count);
            sequences = Arrays.copyOf(sequences, 2 * count);
        }
        callbacks[count] = callback;
        sequences[count++] = sequence;
    }

    int count() {
        return count;
    }

    /** Runs every callback, even if some throw. The last exception is rethrown afterwards. */
    @Override
    public void run() {
        Throwable thrown = null;
        for (int i = 0; i < count; i++) {
            try {
                callbacks[i].onOutcome(sequences[i], rejection);
            } catch (RuntimeException | Error e) {
                thrown = e;
            }
        }
        if (thrown instanceof Error error) {
            throw error;
        } else if (thrown instanceof RuntimeException exception) {
            throw exception;
        }
    }
}
