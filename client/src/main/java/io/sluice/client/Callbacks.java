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
 * The threads on which the application's code runs: as many as there are publishers and consumers with something to
 * tell, none when idle.
 */
final class Callbacks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SluiceClient.class);
    private static final int IDLE_S = 10;

    private final ExecutorService threads;
    private final ClientListener listener;
    private final SerialExecutor listenerCalls;

    Callbacks(String clientName, ClientListener listener) {
        AtomicInteger number = new AtomicInteger();
        // Without a bound: handlers may wait for each other, and each publisher and consumer takes one thread at most.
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
                // Drops callbacks after the client was closed: every listener was told of the end before.
                new ThreadPoolExecutor.DiscardPolicy());
        this.threads = pool;
        this.listener = listener;
        this.listenerCalls = new SerialExecutor(pool, failure -> LOG.warn("The client's listener failed", failure));
    }

    /** An executor for one publisher or consumer: its tasks run one after the other. */
    SerialExecutor serial(boolean onEventLoop) {
        Executor executor = onEventLoop ? Runnable::run : threads;
        return new SerialExecutor(executor, this::error);
    }

    void error(Throwable failure) {
        LOG.debug("Reported to the listener", failure);
        tell(() -> listener.onError(failure));
    }

    void state(ClientState state) {
        tell(() -> listener.onStateChange(state));
    }

    void throttled(ClientListener.Throttle throttle) {
        tell(() -> listener.onThrottled(throttle));
    }

    private void tell(Runnable call) {
        // A call starts a thread, and a restart of a node makes all clients of a process call at once.
        if (listener != ClientListener.NONE) {
            listenerCalls.execute(call);
        }
    }

    /** Whether nothing that is handed in will run any more. */
    boolean isClosed() {
        return threads.isShutdown();
    }

    /** What was handed in still runs. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
