package io.sluice.client;

import java.util.function.DoubleSupplier;

/**
 * Computes the delays between retries. The delay doubles up to a limit. Each result is a random value in the upper half
 * of that delay, so that many clients do not retry at once.
 */
final class JitteredBackoff {
    private final long minMs;
    private final long maxMs;
    private final DoubleSupplier random;
    private long nextMs;

    /** @param random supplies numbers from 0 to 1 */
    JitteredBackoff(long minMs, long maxMs, DoubleSupplier random) {
        this.minMs = minMs;
        this.maxMs = maxMs;
        this.random = random;
        this.nextMs = minMs;
    }

    long nextMs() {
        long ms = nextMs;
        nextMs = Math.min(maxMs, 2 * ms);
        return Math.max(1, Math.round(ms * (0.5 + 0.5 * random.getAsDouble())));
    }

    void reset() {
        nextMs = minMs;
    }
}
