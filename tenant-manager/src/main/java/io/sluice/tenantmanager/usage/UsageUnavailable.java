package io.sluice.tenantmanager.usage;

import io.vertx.core.Future;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when usage records cannot be read or written now, for example because a shard has no leader. The message says
 * why, and may be shown to a tenant.
 */
public final class UsageUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final long TIMEOUT_SECONDS = 30;

    UsageUnavailable(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Waits for the result, and throws this exception with the message after a failure or a timeout. */
    static <T> T unless(Future<T> result, String message) {
        try {
            return result.toCompletionStage().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new UsageUnavailable(message, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UsageUnavailable(message, e);
        }
    }
}
