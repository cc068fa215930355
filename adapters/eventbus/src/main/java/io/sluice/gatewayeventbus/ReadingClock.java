package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Time that passes only while the node reads a client's frames. Every deadline for a reply of the client runs on it,
 * since the reply may be among the frames that wait.
 */
final class ReadingClock implements Timers {
    private final Timers timers;

    /** Timers that have fired while the clock was stopped. */
    private final List<Runnable> parked = new ArrayList<>(0);

    private boolean running = true;
    private long stoppedAtNs;
    private long skippedNs;

    ReadingClock(Timers timers) {
        this.timers = timers;
    }

    /** Starts or stops the clock. It runs no task during the call. */
    void run(boolean on) {
        if (on == running) {
            return;
        }
        running = on;
        if (on) {
            skippedNs += timers.nowNs() - stoppedAtNs;
            parked.forEach(timer -> timers.after(0, timer));
            parked.clear();
        } else {
            stoppedAtNs = timers.nowNs();
        }
    }

    @Override
    public long nowNs() {
        return (running ? timers.nowNs() : stoppedAtNs) - skippedNs;
    }

    @Override
    public void after(long delayMs, Runnable task) {
        long dueNs = nowNs() + TimeUnit.MILLISECONDS.toNanos(delayMs);
        timers.after(delayMs, () -> runIfDue(dueNs, task));
    }

    private void runIfDue(long dueNs, Runnable task) {
        long leftNs = dueNs - nowNs();
        if (leftNs <= 0) {
            task.run();
        } else if (running) {
            timers.after(Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNs)), () -> runIfDue(dueNs, task));
        } else {
            parked.add(() -> runIfDue(dueNs, task));
        }
    }
}
