package io.sluice.vertxaccess;

import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The life of a verticle instance, or of Vert.x itself for a context outside verticles. Contexts that end together have
 * equal lifetimes. Safe for any thread.
 */
public final class VertxLifetime {
    private final CloseFuture end;
    /** Null for a verticle. */
    private final @Nullable CloseFuture beforeVerticles;

    private VertxLifetime(CloseFuture end, @Nullable CloseFuture beforeVerticles) {
        this.end = end;
        this.beforeVerticles = beforeVerticles;
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    public static VertxLifetime of(Context context) {
        ContextInternal internal = (ContextInternal) context;
        if (internal.closeFuture() != internal.owner().closeFuture()) {
            return new VertxLifetime(internal.closeFuture(), null);
        }
        VertxShutdown shutdown = VertxShutdown.of(internal.owner());
        return new VertxLifetime(shutdown.afterVerticles, shutdown.beforeVerticles);
    }

    /**
     * Has Vert.x call the hook at the end, and wait for its future. Vert.x calls all hooks at once, in any order.
     * Its own life ends after that of its verticles, or 10 s after they began to stop.
     *
     * @param beforeVerticlesStop called when Vert.x begins to close, and awaited before its verticles stop; never in
     *     the life of a verticle, or if Vert.x is closing already
     * @return removes both hooks; null if the end has begun already
     */
    public @Nullable Runnable atEnd(Supplier<Future<Void>> beforeVerticlesStop, Supplier<Future<Void>> hook) {
        Runnable removeHook = add(end, hook);
        Runnable removeEarly =
                removeHook == null || beforeVerticles == null ? null : add(beforeVerticles, beforeVerticlesStop);
        if (removeHook == null || removeEarly == null) {
            return removeHook;
        }
        return () -> {
            removeEarly.run();
            removeHook.run();
        };
    }

    private static @Nullable Runnable add(CloseFuture hooks, Supplier<Future<Void>> hook) {
        Closeable closeable = done -> hook.get().onComplete(done);
        return hooks.add(closeable) ? () -> hooks.remove(closeable) : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    public boolean equals(@Nullable Object other) {
        return other instanceof VertxLifetime lifetime && lifetime.end == end;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(end);
    }
}
