package io.sluice.app.start;

import io.vertx.core.Future;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the parts of a node while it starts or stops, and says why one did not.
 *
 * <p>A step may take any time while the process {@linkplain StartProgress works}. Samples are counted instead of time,
 * so a period in which the process is frozen counts as one sample.
 */
public final class StartStep {
    private static final Logger LOG = LoggerFactory.getLogger(StartStep.class);
    private static final long SAMPLE_MS = 1_000;
    /** A step fails after so many samples in a row without progress. */
    private static final int MAX_IDLE_SAMPLES = 60;

    /** Beside running shards, only so many samples can count as progress. */
    private static final int MAX_SAMPLES_BESIDE_SHARDS = 900;

    private static final long LOG_EVERY_NS = TimeUnit.SECONDS.toNanos(10);

    private StartStep() {}

    /**
     * Waits for the result while the process makes progress.
     *
     * @param step what fails, as its message begins
     * @throws IOException with the cause's message
     */
    public static <T> T await(String step, Future<T> future) throws IOException {
        return await(step, future, new StartProgress()::hasAdvanced, SAMPLE_MS, MAX_IDLE_SAMPLES);
    }

    /** As {@link #await}, while the shards run. Their work looks like progress, so it counts only for some time. */
    public static <T> T awaitBesideShards(String step, Future<T> future) throws IOException {
        BooleanSupplier advanced = limit(new StartProgress()::hasAdvanced, MAX_SAMPLES_BESIDE_SHARDS);
        return await(step, future, advanced, SAMPLE_MS, MAX_IDLE_SAMPLES);
    }

    /** Waits for a step of the shutdown for a fixed time, since not every supervisor kills a node that hangs. */
    public static <T> T awaitClose(String step, Future<T> future) throws IOException {
        return await(step, future, () -> false, SAMPLE_MS, MAX_IDLE_SAMPLES);
    }

    static BooleanSupplier limit(BooleanSupplier advanced, int maxSamples) {
        AtomicInteger samples = new AtomicInteger();
        return () -> samples.incrementAndGet() <= maxSamples && advanced.getAsBoolean();
    }

    /** As {@link #await}, for a step that waits for other nodes and logs that by itself. */
    public static <T> T awaitWithoutLimit(String step, Future<T> future) throws IOException {
        return await(step, future, new StartProgress()::hasAdvanced, SAMPLE_MS, Integer.MAX_VALUE);
    }

    static <T> T await(String step, Future<T> future, BooleanSupplier advanced, long sampleMs, int maxIdleSamples)
            throws IOException {
        CompletableFuture<T> result = future.toCompletionStage().toCompletableFuture();
        long beganNs = System.nanoTime();
        long loggedNs = beganNs;
        int idleSamples = 0;
        while (true) {
            try {
                return result.get(sampleMs, TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                throw new IOException(step + " failed: " + reason(cause(e)), cause(e));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(step + " was interrupted", e);
            } catch (TimeoutException e) {
                idleSamples = advanced.getAsBoolean() ? 0 : idleSamples + 1;
                if (idleSamples >= maxIdleSamples) {
                    throw new IOException(
                            step + " made no progress for " + maxIdleSamples * sampleMs / 1_000
                                    + " s: check the disk and the network before the node's next start",
                            e);
                }
            }
            if (idleSamples == 0 && System.nanoTime() - loggedNs >= LOG_EVERY_NS) {
                loggedNs = System.nanoTime();
                // The launcher of local nodes looks for "still working".
                LOG.info("still working after {} s: {}", TimeUnit.NANOSECONDS.toSeconds(loggedNs - beganNs), step);
            }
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
                ? message + "; stop the process that uses the port, or choose another port (0 for any free port)"
                : message;
    }
}
