package io.sluice.client;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one after the other, in order, on the threads of another executor. If a task throws, the exception is
 * reported and the next task runs. Safe for any thread.
 */
final class SerialExecutor implements Executor {
    private final Executor threads;
    private final Consumer<Throwable> errors;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean running;
    /** The thread that is running this executor's tasks, or null. */
    private volatile @Nullable Thread runner;

    SerialExecutor(Executor threads, Consumer<Throwable> errors) {
        this.threads = threads;
        this.errors = errors;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (tasks) {
            tasks.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        threads.execute(this::drain);
    }

    /** Returns whether the caller is a task of this executor. */
    boolean isCurrent() {
        return runner == Thread.currentThread();
    }

    private void drain() {
        runner = Thread.currentThread();
        while (true) {
            Runnable task;
            synchronized (tasks) {
                task = tasks.poll();
                if (task == null) {
                    runner = null;
                    running = false;
                    return;
                }
            }
            runCaught(task);
        }
    }

    @SuppressWarnings("CatchAndPrintStackTrace")
    private void runCaught(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            errors.accept(e);
        }
    }
}
