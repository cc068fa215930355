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

    private VertxLifetime(CloseFuture end) {
        this.end = end;
    }

    public static VertxLifetime of(Context context) {
        return new VertxLifetime(((ContextInternal) context).closeFuture());
    }

    /**
     * Has Vert.x call the hook at the end, and wait for its future. Vert.x calls all hooks at once, in any order.
     *
     * @return removes the hook; null if the end has begun already
     */
    public @Nullable Runnable atEnd(Supplier<Future<Void>> hook) {
        Closeable closeable = done -> hook.get().onComplete(done);
        return end.add(closeable) ? () -> end.remove(closeable) : null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VertxLifetime lifetime && lifetime.end == end;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(end);
    }
}
