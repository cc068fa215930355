package io.sluice.vertxaccess;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.tracing.VertxTracer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reaches the contexts, event loops and cluster manager of a Vert.x instance. Safe for any thread. */
public final class VertxRuntime {
    private VertxRuntime() {}

    /** A context whose blocking tasks do not wait behind those of the caller's context. */
    public static Context newEventLoopContext(Vertx vertx) {
        return ((VertxInternal) vertx).createEventLoopContext();
    }

    /** A context whose sockets Vert.x does not close by itself, so that their owner can use them while it closes. */
    public static Context newDetachedContext(Vertx vertx) {
        return ((VertxInternal) vertx)
                .contextBuilder()
                .withCloseFuture(new CloseFuture())
                .build();
    }

    /** The context itself, or the one from which Vert.x derived it for a single request or message. */
    public static Context rootOf(Context context) {
        return ((ContextInternal) context).unwrap();
    }

    /** A context for a single message: it has the threads and the life of the given one, but locals of its own. */
    public static Context duplicate(Context context) {
        return ((ContextInternal) context).duplicate();
    }

    /** As {@link #duplicate}, but the new context starts with a copy of the locals of the given duplicate. */
    public static Context duplicateWithLocals(Context duplicate) {
        return ((ContextInternal) duplicate).duplicate(true);
    }

    /** Returns the tracer of the context's Vert.x, or null if it has none. */
    @SuppressWarnings("unchecked") // A tracer only gets back the objects that it has returned.
    public static @Nullable VertxTracer<Object, Object> tracer(Context context) {
        return ((ContextInternal) context).tracer();
    }

    /** Runs the task at once, with that context as the current one. The caller must be on the context's thread. */
    public static void dispatch(Context context, Runnable task) {
        ((ContextInternal) context).dispatch(task);
    }

    /** A promise whose listeners run on the context. */
    public static <T> Promise<T> promise(Context context) {
        return ((ContextInternal) context).promise();
    }

    /** Gives the failure to the exception handler of the context or of Vert.x. Without one, Vert.x logs it. */
    public static void report(Context context, Throwable failure) {
        ((ContextInternal) context).reportException(failure);
    }

    /** A context that runs its tasks in order on worker threads. */
    public static Context newWorkerContext(Vertx vertx) {
        return ((VertxInternal) vertx).createWorkerContext();
    }

    public static Context contextOf(HttpServerRequest request) {
        return ((HttpServerRequestInternal) request).context();
    }

    /** Whether the calling thread is the context's event loop. */
    public static boolean isOnEventLoop(Context context) {
        return ((ContextInternal) context).nettyEventLoop().inEventLoop();
    }

    /** Runs the task on the context's event loop, after that has read from its sockets once more. */
    public static void afterReading(Context context, Runnable task) {
        ContextInternal internal = (ContextInternal) context;
        var unused = internal.nettyEventLoop().schedule(() -> internal.dispatch(task), 0, TimeUnit.NANOSECONDS);
    }

    /** @param vertx must be clustered */
    public static ClusterManager clusterManager(Vertx vertx) {
        return ((VertxInternal) vertx).clusterManager();
    }
}
