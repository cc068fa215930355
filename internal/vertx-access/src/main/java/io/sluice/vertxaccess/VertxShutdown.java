package io.sluice.vertxaccess;

import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.shareddata.Shareable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs hooks before and after the verticles of a closing Vert.x are undeployed.
 *
 * <p>Vert.x waits for all its close hooks before it undeploys, and has no later hook. So this one undeploys the
 * verticles itself. A Vert.x has one instance, since undeploying twice at once fails. Safe for any thread.
 */
final class VertxShutdown implements Closeable, Shareable {
    private static final String MAP = "__sluice";
    /** A verticle's {@code stop} may wait for something that only the later hooks end. */
    private static final long STOP_WAIT_MS = 10_000;

    final CloseFuture beforeVerticles = new CloseFuture();
    final CloseFuture afterVerticles = new CloseFuture();
    private final VertxInternal vertx;

    private VertxShutdown(VertxInternal vertx) {
        this.vertx = vertx;
    }

    static VertxShutdown of(VertxInternal vertx) {
        // Verticles with class loaders of their own may each have a copy of this class.
        String key = "shutdown-" + System.identityHashCode(VertxShutdown.class);
        return vertx.sharedData().<String, VertxShutdown>getLocalMap(MAP).computeIfAbsent(key, absent -> hooked(vertx));
    }

    private static VertxShutdown hooked(VertxInternal vertx) {
        VertxShutdown shutdown = new VertxShutdown(vertx);
        if (!vertx.closeFuture().add(shutdown)) {
            shutdown.beforeVerticles.close();
            shutdown.afterVerticles.close();
        }
        return shutdown;
    }

    @Override
    public void close(Completable<Void> done) {
        beforeVerticles.close().transform(ready -> undeployAndClose()).onComplete(done);
    }

    private Future<Void> undeployAndClose() {
        Future<Void> undeployed = vertx.deploymentManager().undeployAll();
        // No timer of Vert.x, which cancels its timers when it closes.
        CompletableFuture<Void> waited =
                new CompletableFuture<Void>().completeOnTimeout(null, STOP_WAIT_MS, TimeUnit.MILLISECONDS);
        undeployed.onComplete(stopped -> waited.complete(null));
        return Future.fromCompletionStage(waited)
                .compose(over -> afterVerticles.close())
                .eventually(() -> undeployed);
    }
}
