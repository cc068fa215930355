package io.sluice.log.raft;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks the calls that are running, so that the health check can detect one that hangs. Safe for any thread. */
final class RunningCalls {
    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    interface Call<T, E extends Exception> {
        T call() throws E;
    }

    interface Action<E extends Exception> {
        void run() throws E;
    }

    private static final class Running {
        private final long beganNs = System.nanoTime();
    }

    <T, E extends Exception> T call(Call<T, E> call) throws E {
        Running one = new Running();
        running.add(one);
        try {
            return call.call();
        } finally {
            running.remove(one);
        }
    }

    <E extends Exception> void run(Action<E> action) throws E {
        call(() -> {
            action.run();
            return true;
        });
    }

    /** Returns the age of the oldest running call, or 0 if there is none. */
    long oldestMs() {
        long nowNs = System.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(
                running.stream().mapToLong(one -> nowNs - one.beganNs).reduce(0, Math::max));
    }
}
