package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.vertxaccess.VertxLifetime;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The Vert.x context of the application code that called the Vert.x API of this client. The client works on its own
 * event loop, and uses this class to complete the caller's futures and run its handlers on the caller's context. Safe
 * for any thread.
 */
record CallerContext(Context context) {
    static CallerContext of(Vertx vertx) {
        return new CallerContext(vertx.getOrCreateContext());
    }

    /** Returns the exception for an operation on a context that has ended. */
    static SluiceException ended() {
        return new SluiceException(ErrorCode.UNAVAILABLE, "the verticle was undeployed, or Vert.x was closed");
    }

    /**
     * Returns the context from which this one was duplicated, or this context if it is no duplicate. Handlers run
     * there, because a duplicate belongs to one request, and a handler outlives the request in which it was set.
     */
    CallerContext root() {
        return new CallerContext(VertxRuntime.rootOf(context));
    }

    /** Returns a context for one message, which has its own context locals, as on the event bus. */
    CallerContext duplicate() {
        return new CallerContext(VertxRuntime.duplicate(context));
    }

    /** Runs the task at once. The caller must be on this context, or on one with the same root. */
    void dispatch(Runnable task) {
        VertxRuntime.dispatch(context, task);
    }

    /** Starts an operation on this context. Fails if the context has ended. */
    <T> CompletableFuture<T> submit(Supplier<Future<T>> operation) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<T> outcome = begun.thenCompose(now -> operation.get().toCompletionStage());
        if (!run(() -> begun.complete(null))) {
            begun.completeExceptionally(ended());
        }
        return outcome;
    }

    /** Runs the task later, after earlier tasks. Returns false if the context has ended and runs no more tasks. */
    boolean run(Runnable task) {
        try {
            context.runOnContext(nothing -> task.run());
            return true;
        } catch (RejectedExecutionException ended) {
            return false;
        }
    }

    /** Returns a future that completes when the context has run the tasks that are queued now. */
    CompletableFuture<Void> passed() {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        if (!run(() -> passed.complete(null))) {
            passed.complete(null);
        }
        return passed;
    }

    /** Starts an operation, and delivers its outcome on this context. If the operation throws, the future fails. */
    <T> Future<T> call(Supplier<CompletableFuture<T>> operation) {
        Promise<T> promise = VertxRuntime.promise(context);
        CompletableFuture<T> outcome;
        try {
            outcome = operation.get();
        } catch (RuntimeException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        var unused = outcome.whenComplete((value, failure) -> {
            // Always complete in a new task, so that listeners neither run inside the client's code nor overtake
            // earlier ones.
            Runnable complete = () -> promise.complete(value, failure == null ? null : cause(failure));
            if (!run(complete)) {
                complete.run();
            }
        });
        return promise.future();
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Gives the failure to the exception handler of the context or of Vert.x. Without one, Vert.x logs it. */
    void report(Throwable failure) {
        run(() -> VertxRuntime.report(context, failure));
    }

    VertxLifetime lifetime() {
        return VertxLifetime.of(context);
    }

    /**
     * Registers the hooks that close a resource when this context's verticle is undeployed or Vert.x closes, as
     * {@link VertxLifetime#atEnd} does. The context ends only after it has run the tasks that the hooks have queued.
     *
     * @return a task that removes the hooks, or null if the context has ended already
     */
    @Nullable
    Runnable atEnd(Supplier<CompletableFuture<Void>> beforeVerticlesStop, Supplier<CompletableFuture<Void>> hook) {
        return lifetime().atEnd(() -> afterTasks(beforeVerticlesStop.get()), () -> afterTasks(hook.get()));
    }

    private Future<Void> afterTasks(CompletableFuture<Void> closed) {
        return Future.fromCompletionStage(closed.thenCompose(done -> passed()));
    }

    /** Returns a listener that passes each call to the given listener on this context. */
    ClientListener bind(ClientListener listener) {
        return new ClientListener() {
            @Override
            public void onStateChange(ClientState state) {
                run(() -> listener.onStateChange(state));
            }

            @Override
            public void onThrottled(Throttle throttle) {
                run(() -> listener.onThrottled(throttle));
            }

            @Override
            public void onError(Throwable error) {
                run(() -> listener.onError(error));
            }
        };
    }
}
