package io.sluice.tenantmanager.transfer;

import io.sluice.tenantmanager.control.command.ControlResult;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Blocking helpers for the thread of an export or import: they wait for futures, and retry refused attempts. */
public final class Waits {
    private static final long TIMEOUT_S = 60;
    private static final long PAUSE_MS = 200;

    private Waits() {}

    interface Attempt<T> {
        T run() throws IOException;
    }

    /**
     * Waits for a future, and converts a failure or a timeout into {@link TransferRefused}.
     *
     * @param whom the name of the other party, for the error text
     */
    public static <T> T on(String whom, Future<T> future) throws IOException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw TransferRefused.unavailable(whom + ": " + future.cause().getMessage() + "; try again");
        } catch (TimeoutException e) {
            throw TransferRefused.unavailable(whom + " did not respond within " + TIMEOUT_S + " s: try again");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    /**
     * Retries the attempt while it is refused as unavailable, until the timeout. A refusal for lack of memory is thrown
     * at once, because the caller waits for memory in the {@link TransferQueue}.
     */
    static <T> T retrying(long timeoutMs, Attempt<T> attempt) throws IOException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            try {
                return attempt.run();
            } catch (TransferRefused e) {
                if (e.lacksMemory()
                        || e.refused().reason() != ControlResult.Reason.UNAVAILABLE
                        || System.nanoTime() - endNs > 0) {
                    throw e;
                }
                pause(PAUSE_MS);
            }
        }
    }

    static void pause(long ms) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    /** Waits for the control shard's result, and throws {@link TransferRefused} if that is a refusal. */
    static ControlResult.Done done(Future<ControlResult> proposed) throws IOException {
        ControlResult result = on("the control shard", proposed);
        if (result instanceof ControlResult.Refused refused) {
            throw new TransferRefused(refused);
        }
        return (ControlResult.Done) result;
    }
}
