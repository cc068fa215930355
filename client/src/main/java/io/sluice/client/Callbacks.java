package io.sluice.client;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread pool on which the application's handlers, callbacks and listener run. It has one thread for each publisher
 * or consumer with pending calls, and none while the client is idle.
 */
final class Callbacks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SluiceClient.class);
    private static final int IDLE_S = 10;

    private final ExecutorService threads;
    private final ClientListener listener;
    private final SerialExecutor listenerCalls;

    Callbacks(String clientName, ClientListener listener) {
        AtomicInteger number = new AtomicInteger();
        // The pool is unbounded, because handlers may wait for each other. Each publisher and consumer uses at most one
        // thread.
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_S,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> {
                    Thread thread = new Thread(task, "sluice-" + clientName + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                },
                // Drops the callbacks that come after the close. Every listener has been notified of the end by then.
                new ThreadPoolExecutor.DiscardPolicy());
        this.threads = pool;
        this.listener = listener;
        this.listenerCalls = new SerialExecutor(pool, failure -> LOG.warn("The client's listener failed", failure));
    }

    /** Returns an executor for one publisher or consumer, which runs its tasks one after the other. */
    SerialExecutor serial(boolean onEventLoop) {
        Executor executor = onEventLoop ? Runnable::run : threads;
        return new SerialExecutor(executor, this::error);
    }

    void error(Throwable failure) {
        LOG.debug("Reported to the listener", failure);
        callListener(() -> listener.onError(failure));
    }

    void state(ClientState state) {
        callListener(() -> listener.onStateChange(state));
    }

    void throttled(ClientListener.Throttle throttle) {
        callListener(() -> listener.onThrottled(throttle));
    }

    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private void callListener(Runnable call) {
        // Avoid starting a thread for nothing: after a node's restart, all clients of a process get here at once.
        if (listener != ClientListener.NONE) {
            listenerCalls.execute(call);
        }
    }

    /** Returns whether new tasks are dropped. */
    boolean isClosed() {
        return threads.isShutdown();
    }

    /** Drops further tasks. The tasks that were submitted before still run. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
